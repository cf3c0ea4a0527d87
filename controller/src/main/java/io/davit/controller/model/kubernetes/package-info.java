/** Built-in facts about Kubernetes, such as the flags and feature gates of its components. */
@NullMarked
package io.davit.controller.model.kubernetes;

import org.jspecify.annotations.NullMarked;
