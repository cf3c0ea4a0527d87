/** One class for each kind of step. Each class can check, apply and verify its step. */
@NullMarked
package io.davit.agent.step.kind;

import org.jspecify.annotations.NullMarked;
