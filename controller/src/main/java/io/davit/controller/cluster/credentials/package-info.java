/**
 * Creates and stores a cluster's CAs, tokens and passwords, encrypted and by version, and issues
 * its certificates.
 */
@NullMarked
package io.davit.controller.cluster.credentials;

import org.jspecify.annotations.NullMarked;
