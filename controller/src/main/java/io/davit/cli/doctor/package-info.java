/**
 * Read-only checks of an operator's machine and of the controller's machine. Machines are read
 * through small interfaces, so that tests can simulate faults.
 */
@NullMarked
package io.davit.cli.doctor;

import org.jspecify.annotations.NullMarked;
