/**
 * The agent's command line, configuration, logging and wiring. No other package depends on this
 * one.
 */
@NullMarked
package io.davit.agent.main;

import org.jspecify.annotations.NullMarked;
