package io.davit.agent.health;

import io.davit.agent.system.KubeNode;
import io.davit.common.LabelsAndTaints;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Lists the cluster's nodes. */
final class NodeLists {

    private static final String PATH = "/api/v1/nodes";

    /** A node that runs many images has about 20 KiB, and an API response may have 8 MiB. */
    private static final int PAGE_SIZE = 100;

    /** Pages that fit into one message to the controller. */
    private static final int PAGES_PER_MESSAGE = 10;

    private NodeLists() {}

    /** Returns one page. The controller requests page after page until it has all nodes. */
    static ProbeDetails page(ApiReader api, String page)
            throws ProbeFailedException, IOException, InterruptedException {
        var nodes = new ArrayList<NodeState>();
        String next = api.page(PATH, List.of(), PAGE_SIZE, page, node -> nodes.add(state(node)));
        return new ProbeDetails.NodeStates(nodes, next);
    }

    /** Returns all nodes or fails: an older controller treats an unlisted node as absent. */
    static ProbeDetails all(ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        var nodes = new ArrayList<NodeState>();
        if (!visitFirst(api, node -> nodes.add(state(node)))) {
            throw new ProbeFailedException(
                    "the cluster has more than %d nodes, the limit of one reply; upgrade the Davit controller"
                            .formatted(PAGE_SIZE * PAGES_PER_MESSAGE));
        }
        return new ProbeDetails.NodeStates(nodes, "");
    }

    /**
     * Returns the Ready condition of the first 1,000 nodes for the health report. No plan uses it,
     * and the controller shows the limit when the list is full.
     */
    static ProbeDetails conditions(ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        var ready = new TreeMap<String, ProbeDetails.NodeReady>();
        visitFirst(api, node -> ready.put(name(node), K3sProbes.ready(node)));
        return new ProbeDetails.NodeConditions(ready);
    }

    /** Visits the nodes that fit into one message, and returns whether these were all. */
    private static boolean visitFirst(ApiReader api, ApiReader.Visitor visitor)
            throws ProbeFailedException, IOException, InterruptedException {
        String next = "";
        for (int page = 0; page < PAGES_PER_MESSAGE; page++) {
            next = api.page(PATH, List.of(), PAGE_SIZE, next, visitor);
            if (next.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static String name(JsonNode node) {
        return node.path("metadata").path("name").asString("");
    }

    private static NodeState state(JsonNode node) {
        var owned = KubeNode.owned(node);
        return new NodeState(
                name(node),
                node.path("metadata").path("uid").asString(""),
                node.path("spec").path("unschedulable").asBoolean(false),
                KubeNode.cordonedBy(node),
                KubeNode.keeps(node, owned) ? owned.digest() : LabelsAndTaints.DIFFERENT,
                KubeNode.ready(node),
                KubeNode.kubeletVersion(node));
    }
}
