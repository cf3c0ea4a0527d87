/**
 * What a cluster's own keys are for: its authorities, tokens and passwords, made once, kept sealed,
 * given out by version, and what they sign. The controller's own hierarchy is in {@code pki}; who
 * may ask is decided elsewhere.
 */
@NullMarked
package io.davit.controller.cluster.credentials;

import org.jspecify.annotations.NullMarked;
