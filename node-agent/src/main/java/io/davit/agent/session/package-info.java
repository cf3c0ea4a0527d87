/**
 * Keeps the connection to the controller, and passes requests to the step engine. Running steps
 * continue if the connection is lost.
 */
@NullMarked
package io.davit.agent.session;

import org.jspecify.annotations.NullMarked;
