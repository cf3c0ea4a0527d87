package io.davit.controller.cluster.status;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.Node;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.controller.cluster.status.RoleHealth.State;
import io.davit.controller.model.spec.Role;
import java.util.List;

/**
 * What a node's {@code Ready} condition says of the role whose node it is. Without a CNI its
 * kubelet puts it as {@code status False, reason KubeletNotReady, message "container runtime
 * network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin returns
 * error: cni plugin not initialized"} (seen with k3s and {@code flannel-backend: none}); a node
 * that is not ready for another reason says so there instead, or says more than this.
 */
final class NodeCondition {

    private static final List<String> NO_CNI =
            List.of(
                    "NetworkPluginNotReady",
                    "cni plugin not initialized",
                    "cni config uninitialized");

    private NodeCondition() {}

    /**
     * How a role does whose node this is.
     *
     * @param ok the probe's own verdict
     * @param error why it is not ok
     * @param details of the same reading
     * @param cniIsOurs k3s brings the network; then a node without one is not waiting, but late
     */
    static RoleHealth health(
            Role role, boolean ok, String error, ProbeDetails details, boolean cniIsOurs) {
        if (ok) {
            String version = details instanceof Node node ? node.kubeletVersion() : "";
            return RoleHealth.ok(role, ("node Ready " + version).strip());
        }
        return !cniIsOurs && details instanceof Node node && waitsForCni(node.ready())
                ? new RoleHealth(role, State.WAITING_FOR_CNI, "", node.ready().message())
                : RoleHealth.notOk(role, error);
    }

    /** A CNI is what it lacks. */
    private static boolean waitsForCni(NodeReady ready) {
        return ready.status().equals("False")
                && ready.reason().equals("KubeletNotReady")
                && NO_CNI.stream().anyMatch(ready.message()::contains);
    }
}
