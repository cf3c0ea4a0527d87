/**
 * The entry point of the {@code davit} command: the list of commands, aliases, global options and
 * argument errors. The commands are in the subpackages. They call the controller and print its
 * answers, and make no decisions about clusters.
 */
@NullMarked
package io.davit.cli;

import org.jspecify.annotations.NullMarked;
