/** Downloads K3s and etcd, verifies their checksums, and stores the files that hosts fetch. */
@NullMarked
package io.davit.controller.artifact.cache;

import org.jspecify.annotations.NullMarked;
