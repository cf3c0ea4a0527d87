/** Commands for K3s and etcd versions, cached downloads and air-gap bundles. */
@NullMarked
package io.davit.cli.artifact;

import org.jspecify.annotations.NullMarked;
