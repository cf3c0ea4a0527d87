package io.davit.controller.plan.context;

/** The IDs of steps that one part of the planner adds and other parts depend on. */
public final class StepIds {

    /** Creates a cluster's CAs, keys and passwords. */
    public static final String MATERIAL = "cluster/material";

    /** Creates the next server token and etcd CAs. */
    public static final String SERVER_CREDENTIALS = "cluster/server-credentials";

    private StepIds() {}

    /** Returns the ID of the step in which a host probes the ports of its peers. */
    public static String reachPeers(String host) {
        return host + "/host/reach";
    }

    /** Returns the ID of the step that releases a host from its cluster. */
    public static String unbind(String host) {
        return host + "/host/unbind";
    }

    /** Returns the ID of the step that deletes a host's Node object. */
    public static String deleteNode(String host) {
        return host + "/node/delete";
    }
}
