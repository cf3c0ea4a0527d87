/**
 * Reads the configuration, creates the controller's objects in start order, and manages the
 * process.
 */
@NullMarked
package io.davit.controller.server.startup;

import org.jspecify.annotations.NullMarked;
