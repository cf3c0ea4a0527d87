/**
 * Exchanges a join token for a certificate, and renews that certificate. The token is sent only to
 * a controller whose CA matches it.
 */
@NullMarked
package io.davit.agent.enroll;

import org.jspecify.annotations.NullMarked;
