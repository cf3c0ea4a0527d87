/**
 * The flow that every changing command shares: show the plan, ask for approval, start the operation
 * and follow it.
 */
@NullMarked
package io.davit.cli.change;

import org.jspecify.annotations.NullMarked;
