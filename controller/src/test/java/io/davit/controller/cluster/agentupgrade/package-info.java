@NullMarked
package io.davit.controller.cluster.agentupgrade;

import org.jspecify.annotations.NullMarked;
