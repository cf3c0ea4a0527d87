/**
 * K3s and etcd versions: their syntax, order and compatibility. Pure values; {@code
 * artifact.releases} finds out which versions exist.
 */
@NullMarked
package io.davit.controller.model.version;

import org.jspecify.annotations.NullMarked;
