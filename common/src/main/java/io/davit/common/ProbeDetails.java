package io.davit.common;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The data that a probe returns in addition to success or failure. The agent creates these records,
 * and the controller reads them. A number is 0 if the host does not report it.
 */
public sealed interface ProbeDetails {

    ProbeDetails NONE = new None();

    /** No details. */
    record None() implements ProbeDetails {}

    /**
     * The metrics of an etcd member.
     *
     * @param dbSizeQuotaBytes the size at which the member rejects writes
     */
    record EtcdNumbers(
            boolean hasLeader,
            boolean isLeader,
            boolean isLearner,
            long dbSizeBytes,
            long dbSizeInUseBytes,
            long dbSizeQuotaBytes)
            implements ProbeDetails {}

    /**
     * The etcd member that a host reaches at its own endpoint. Ids are hex.
     *
     * @param servedRead the member answered a linearizable read during the probe
     * @param members this member's copy of the member list
     * @param downgradeTo minor version to which a downgrade is enabled, "3.5"; else empty
     */
    record EtcdMember(
            String memberId,
            String leaderId,
            boolean isLearner,
            long raftIndex,
            long dbSizeBytes,
            boolean servedRead,
            List<ListedMember> members,
            String downgradeTo)
            implements ProbeDetails {
        public EtcdMember {
            members = List.copyOf(members);
        }
    }

    /**
     * The database of an etcd member. The last four components come from the member's status, and
     * are empty while it does not report one, as during a defragmentation.
     *
     * @param defragmentations the number of defragmentations that this etcd process has finished
     * @param alarms the active alarms of the whole cluster
     */
    record EtcdStorage(
            EtcdNumbers numbers,
            boolean defragmenting,
            long defragmentations,
            long diskFreeBytes,
            String memberId,
            String version,
            long revision,
            List<String> alarms)
            implements ProbeDetails {
        public EtcdStorage {
            alarms = List.copyOf(alarms);
        }
    }

    /**
     * An entry of etcd's member list.
     *
     * @param name the member's HostId; empty if the member has never started
     */
    record ListedMember(String id, String name, boolean isLearner) {}

    /** The API servers behind a load balancer. */
    record Backend(List<Server> servers) implements ProbeDetails {
        public Backend {
            servers = List.copyOf(servers);
        }
    }

    /**
     * A server as HAProxy sees it.
     *
     * @param up the server receives connections
     * @param status "UP", "DOWN", "DRAIN", "MAINT"; "UP 1/2" while it changes
     * @param check the result of the last check: "L7OK/200", "L4CON"; empty before the first
     */
    record Server(String name, boolean up, String status, String check) {}

    /**
     * The address that the load balancers share.
     *
     * @param held the address is assigned to an interface of this host
     */
    record VirtualIp(String address, boolean held) implements ProbeDetails {}

    /** A node in the Kubernetes API, with its condition Ready. */
    record Node(String uid, String kubeletVersion, NodeReady ready) implements ProbeDetails {}

    /**
     * A node's condition Ready, as Kubernetes has it.
     *
     * @param status "True", "False", "Unknown"
     */
    record NodeReady(String status, String reason, String message) {

        public boolean isTrue() {
            return status.equals("True");
        }
    }

    /** The Ready condition of the first {@link NodeState#UNPAGED_LIMIT} nodes, by name. */
    record NodeConditions(SortedMap<String, NodeReady> ready) implements ProbeDetails {
        public NodeConditions {
            ready = Collections.unmodifiableSortedMap(new TreeMap<>(ready));
        }
    }

    /** One page of a list. */
    sealed interface Page extends ProbeDetails {

        /** Returns the argument "page" that requests the next page; empty on the last page. */
        String nextPage();
    }

    /** Nodes, with the fields that Davit changes. */
    record NodeStates(List<NodeState> nodes, String nextPage) implements Page {
        public NodeStates {
            nodes = List.copyOf(nodes);
        }
    }

    /** The cluster's PersistentVolumes of type local or hostPath. */
    record PersistentVolumes(List<PersistentVolume> volumes, String nextPage) implements Page {
        public PersistentVolumes {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * A PersistentVolume that is a directory on a host.
     *
     * @param node empty if its affinity does not name exactly one node
     * @param claim "shop/data-db-0"; empty if it was never claimed
     * @param capacity "10Gi"
     * @param ephemeral a Pod owns the claim, so Kubernetes deletes the claim with the Pod
     */
    record PersistentVolume(
            String name,
            String path,
            String node,
            String claim,
            String reclaimPolicy,
            String capacity,
            boolean ephemeral) {}

    /** The user data that an agent found on its host's disk. */
    record LocalData(List<LocalPath> paths, String nextPage) implements Page {
        public LocalData {
            paths = List.copyOf(paths);
        }
    }

    /**
     * A file or directory with user data.
     *
     * @param sizeIsPartial the agent could not count every file
     */
    record LocalPath(String path, Kind kind, long sizeBytes, boolean sizeIsPartial) {

        /** The effect of removing the role on this path. */
        public enum Kind {
            /** Kept, unless the step erases volumes. */
            VOLUME,
            /** Deleted with the service's own files. */
            ADDED_FILE,
            /** Never touched. */
            EXTERNAL
        }
    }

    /** The workloads in kube-system that are not fully available. */
    record Workloads(List<Workload> lacking) implements ProbeDetails {
        public Workloads {
            lacking = List.copyOf(lacking);
        }
    }

    /**
     * A Deployment, DaemonSet or Job.
     *
     * @param why the status of one of its Pods: "ImagePullBackOff: IMAGE"
     * @param lasting for how long that Pod has not been ready
     */
    record Workload(String name, int available, int wanted, String why, Duration lasting) {}

    /** Deprecated API versions that clients have requested from a server. */
    record RequestedApis(List<RequestedApi> apis) implements ProbeDetails {
        public RequestedApis {
            apis = List.copyOf(apis);
        }
    }

    /**
     * A deprecated API version of one resource.
     *
     * @param groupVersion "flowcontrol.apiserver.k8s.io/v1beta3"; of the core group "v1"
     * @param resource "flowschemas"
     * @param removedRelease the first Kubernetes release without it, "1.32"
     */
    record RequestedApi(String groupVersion, String resource, String removedRelease) {}

    /** Admission webhooks that have no ready endpoint, or endpoints on only one node. */
    record Webhooks(List<Webhook> webhooks) implements ProbeDetails {
        public Webhooks {
            webhooks = List.copyOf(webhooks);
        }
    }

    /**
     * A webhook whose failure makes the API server reject matching requests.
     *
     * @param configuration "validatingwebhookconfiguration/policies", as kubectl takes it
     * @param service "policies/webhook"
     * @param onlyNode the node with all ready endpoints; empty if there is no ready endpoint
     * @param askedAboutSystemPods the webhook matches new Pods in kube-system
     */
    record Webhook(
            String configuration,
            String name,
            String service,
            String onlyNode,
            boolean askedAboutSystemPods) {}

    /** The Helm charts packaged with K3s that are installed in the cluster. */
    record PackagedCharts(List<PackagedChart> charts) implements ProbeDetails {
        public PackagedCharts {
            charts = List.copyOf(charts);
        }
    }

    /**
     * A packaged Helm chart.
     *
     * @param ownValues the cluster overrides values of the chart
     */
    record PackagedChart(String name, boolean ownValues) {}

    /** The Pods that would block a drain of a node now. */
    record HeldPods(List<HeldPod> pods) implements ProbeDetails {
        public HeldPods {
            pods = List.copyOf(pods);
        }
    }

    /**
     * A Pod that cannot or should not be evicted now.
     *
     * @param pod "shop/db-0"
     * @param budget the PodDisruptionBudget that allows no eviction; empty if no controller would
     *     re-create the Pod
     * @param wanted how many healthy Pods the budget requires
     * @param pods how many Pods the budget selects
     */
    record HeldPod(String pod, String budget, int wanted, int pods) {}

    /** The last lines of a service, oldest first. */
    record LogLines(List<String> lines) implements ProbeDetails {
        public LogLines {
            lines = List.copyOf(lines);
        }
    }

    /** Returns whether the host has the virtual IP. */
    default boolean holdsVirtualIp() {
        return this instanceof VirtualIp virtual && virtual.held();
    }
}
