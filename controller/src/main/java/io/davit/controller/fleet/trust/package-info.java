/** Rotates Davit's own CAs, and tracks which hosts and operators have the new certificates. */
@NullMarked
package io.davit.controller.fleet.trust;

import org.jspecify.annotations.NullMarked;
