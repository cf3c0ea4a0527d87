/** Facts about Kubernetes that are compiled in. */
@NullMarked
package io.davit.controller.model.kubernetes;

import org.jspecify.annotations.NullMarked;
