/** Plans the Helm charts and manifests of a spec, which a server's agent applies. */
@NullMarked
package io.davit.controller.plan.addon;

import org.jspecify.annotations.NullMarked;
