/**
 * Converts the controller state of earlier releases to today's format. Migrations work on JSON
 * trees and use none of the controller's records, so that they stay valid when those change.
 */
@NullMarked
package io.davit.controller.state.migration;

import org.jspecify.annotations.NullMarked;
