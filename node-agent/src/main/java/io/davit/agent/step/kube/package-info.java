/**
 * Steps' calls to the Kubernetes API and the K3s datastore: cordon, drain, labels, check Jobs and
 * bootstrap data.
 */
@NullMarked
package io.davit.agent.step.kube;

import org.jspecify.annotations.NullMarked;
