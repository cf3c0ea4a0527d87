@NullMarked
package io.davit.controller.cluster.snapshot;

import org.jspecify.annotations.NullMarked;
