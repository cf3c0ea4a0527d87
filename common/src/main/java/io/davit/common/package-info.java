/**
 * Code that the controller and the agent share: identities, secrets, digests, atomic files, the
 * state lock and the etcd quorum guard. Contains only small value types and functions, and no
 * third-party type appears in its API.
 */
@NullMarked
package io.davit.common;

import org.jspecify.annotations.NullMarked;
