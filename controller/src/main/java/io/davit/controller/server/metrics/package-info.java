/**
 * The Prometheus metrics and service discovery. A scrape reads only the controller's memory and
 * state, and never contacts a host.
 */
@NullMarked
package io.davit.controller.server.metrics;

import org.jspecify.annotations.NullMarked;
