/** Plans the rotation of K3s tokens and etcd CAs, and the renewal of certificates. */
@NullMarked
package io.davit.controller.plan.rotation;

import org.jspecify.annotations.NullMarked;
