/**
 * How Davit's own authorities are replaced: the steps, who has followed, and who would be cut off.
 * What authorities are and sign is in {@code pki}; those of clusters have nothing to do with it.
 */
@NullMarked
package io.davit.controller.fleet.trust;

import org.jspecify.annotations.NullMarked;
