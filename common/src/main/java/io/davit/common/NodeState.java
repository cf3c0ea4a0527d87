package io.davit.common;

/**
 * A Kubernetes node, as a server tells it.
 *
 * @param name also the spec host's name
 * @param uid of the Node object; another object of the same name has another one
 * @param unschedulable it is cordoned, by whomever
 * @param cordonedBy the cluster that Davit cordoned it for; empty: it was not Davit
 * @param labelsAndTaints digest of the labels and taints that Davit keeps there ({@link
 *     LabelsAndTaints#digest}), or {@link LabelsAndTaints#DIFFERENT}
 * @param ready the status of its condition Ready: "True", "False", or "Unknown" where its kubelet
 *     is silent; empty where an older agent does not say
 * @param kubeletVersion "v1.34.1+k3s1"; empty where an older agent does not say
 */
public record NodeState(
        String name,
        String uid,
        boolean unschedulable,
        String cordonedBy,
        String labelsAndTaints,
        String ready,
        String kubeletVersion) {

    /** The number of nodes at which an agent stops a list that is not paged. */
    public static final int UNPAGED_LIMIT = 1_000;
}
