/**
 * Certificate authorities and the certificates that they issue. Names, key usage and lifetimes are
 * set here; only the public key is taken from a request.
 */
@NullMarked
package io.davit.controller.security.pki;

import org.jspecify.annotations.NullMarked;
