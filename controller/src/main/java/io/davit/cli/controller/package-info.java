/** Commands that initialize, run, back up and restore the controller. */
@NullMarked
package io.davit.cli.controller;

import org.jspecify.annotations.NullMarked;
