/**
 * The tamper-evident audit log, and {@code Changes}, which writes a state change and its audit row
 * in one transaction.
 */
@NullMarked
package io.davit.controller.security.audit;

import org.jspecify.annotations.NullMarked;
