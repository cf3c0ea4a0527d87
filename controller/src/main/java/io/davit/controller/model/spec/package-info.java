/**
 * Parses and validates a cluster spec, reports all problems at once, and compares a spec with the
 * accepted one. Pure: uses no file, network or clock.
 */
@NullMarked
package io.davit.controller.model.spec;

import org.jspecify.annotations.NullMarked;
