/** Finds out which K3s and etcd versions are available, and caches the answers. */
@NullMarked
package io.davit.controller.artifact.releases;

import org.jspecify.annotations.NullMarked;
