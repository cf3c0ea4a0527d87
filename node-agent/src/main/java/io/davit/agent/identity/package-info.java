/**
 * Stores the host's key, certificate and trusted CAs in one directory that is replaced atomically.
 */
@NullMarked
package io.davit.agent.identity;

import org.jspecify.annotations.NullMarked;
