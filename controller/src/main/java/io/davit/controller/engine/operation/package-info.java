/**
 * The records of an operation and its steps, and the scope of work that an operator has approved.
 */
@NullMarked
package io.davit.controller.engine.operation;

import org.jspecify.annotations.NullMarked;
