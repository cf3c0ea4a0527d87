/**
 * TLS 1.3 channels to the controller, the verification of its certificate, and the backoff between
 * attempts.
 */
@NullMarked
package io.davit.agent.link;

import org.jspecify.annotations.NullMarked;
