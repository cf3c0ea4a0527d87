package io.davit.controller.fleet.health;

import io.davit.controller.model.observed.NodeState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a reading of a probe tells beyond whether it is ok, in the words of whom was asked. Numbers
 * are 0 where a host does not say them.
 */
public sealed interface ProbeDetails {

    ProbeDetails NONE = new None();

    /** Nothing. */
    record None() implements ProbeDetails {}

    /**
     * What an etcd member's metrics say.
     *
     * @param dbSizeQuotaBytes size at which it takes no more writes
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
     * @param servedRead it answered a linearizable read just then
     * @param members the member list, as it has it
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
     * An entry of etcd's member list.
     *
     * @param name its HostId; empty while it never started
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
     * @param up it gets connections
     * @param status "UP", "DOWN", "DRAIN", "MAINT"; "UP 1/2" while it changes
     * @param check how its last check ended: "L7OK/200", "L4CON"; empty before the first
     */
    record Server(String name, boolean up, String status, String check) {}

    /**
     * The address that the load balancers share.
     *
     * @param held the host has it on an interface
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

        /** What the removal of the role does with it. */
        public enum Kind {
            /** Kept, unless the step erases volumes. */
            VOLUME,
            /** Deleted with the service's own files. */
            ADDED_FILE,
            /** Never touched. */
            EXTERNAL
        }
    }

    /** What the cluster runs for itself in kube-system, and lacks. */
    record Workloads(List<Workload> lacking) implements ProbeDetails {
        public Workloads {
            lacking = List.copyOf(lacking);
        }
    }

    /**
     * A Deployment, DaemonSet or Job.
     *
     * @param why what one of its Pods says: "ImagePullBackOff: IMAGE"
     * @param lasting for how long that Pod has not been ready
     */
    record Workload(String name, int available, int wanted, String why, Duration lasting) {}

    /** API versions that Kubernetes is going to drop, and that a server was asked for. */
    record RequestedApis(List<RequestedApi> apis) implements ProbeDetails {
        public RequestedApis {
            apis = List.copyOf(apis);
        }
    }

    /**
     * One of them.
     *
     * @param groupVersion "flowcontrol.apiserver.k8s.io/v1beta3"; of the core group "v1"
     * @param resource "flowschemas"
     * @param removedRelease the first that does not serve it, "1.32"
     */
    record RequestedApi(String groupVersion, String resource, String removedRelease) {}

    /** Admission webhooks that nobody answers, or Pods of one node alone. */
    record Webhooks(List<Webhook> webhooks) implements ProbeDetails {
        public Webhooks {
            webhooks = List.copyOf(webhooks);
        }
    }

    /**
     * One without which the API refuses what it is asked about.
     *
     * @param configuration "validatingwebhookconfiguration/policies", as kubectl takes it
     * @param service "policies/webhook"
     * @param onlyNode whose Pods alone answer; empty: the service has no ready endpoint
     * @param askedAboutSystemPods about new ones, in kube-system
     */
    record Webhook(
            String configuration,
            String name,
            String service,
            String onlyNode,
            boolean askedAboutSystemPods) {}

    /** Helm charts that K3s brings, as far as the cluster has them. */
    record PackagedCharts(List<PackagedChart> charts) implements ProbeDetails {
        public PackagedCharts {
            charts = List.copyOf(charts);
        }
    }

    /**
     * One of them.
     *
     * @param ownValues the cluster gives it some
     */
    record PackagedChart(String name, boolean ownValues) {}

    /** What would hold up whoever drains a node now. */
    record HeldPods(List<HeldPod> pods) implements ProbeDetails {
        public HeldPods {
            pods = List.copyOf(pods);
        }
    }

    /**
     * A Pod that is not evicted now, or should not be.
     *
     * @param pod "shop/db-0"
     * @param budget its PodDisruptionBudget, which lets none go; empty: no controller would start
     *     the Pod anew
     * @param wanted how many healthy Pods the budget wants
     * @param pods how many it is about
     */
    record HeldPod(String pod, String budget, int wanted, int pods) {}

    /** The last lines of a service, oldest first. */
    record LogLines(List<String> lines) implements ProbeDetails {
        public LogLines {
            lines = List.copyOf(lines);
        }
    }

    /** The host has the virtual IP. */
    default boolean holdsVirtualIp() {
        return this instanceof VirtualIp virtual && virtual.held();
    }
}
