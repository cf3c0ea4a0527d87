package io.davit.agent.health;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a probe tells beyond whether it is ok. */
public sealed interface ProbeDetails {

    ProbeDetails NONE = new None();

    /** Nothing. */
    record None() implements ProbeDetails {}

    /**
     * What an etcd member's metrics say; 0 where they do not.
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
            implements ProbeDetails {

        @Override
        public ProbeDetails notable() {
            return new EtcdNumbers(hasLeader, isLeader, isLearner, 0, 0, 0);
        }
    }

    /**
     * The etcd member on this host.
     *
     * @param servedRead it answered a linearizable read just now
     * @param members the member list, as it has it
     */
    record EtcdMember(Etcd.Status status, boolean servedRead, List<Etcd.Member> members)
            implements ProbeDetails {
        public EtcdMember {
            members = List.copyOf(members);
        }
    }

    /** The servers of HAProxy's backend. */
    record Backend(List<Haproxy.Server> servers) implements ProbeDetails {
        public Backend {
            servers = List.copyOf(servers);
        }

        @Override
        public ProbeDetails notable() {
            return new Backend(
                    servers.stream()
                            .map(it -> new Haproxy.Server(it.name(), it.status(), it.check(), 0))
                            .toList());
        }
    }

    /**
     * The address that keepalived keeps.
     *
     * @param held this host has it on an interface
     */
    record VirtualIp(String address, boolean held) implements ProbeDetails {}

    /** A node in the Kubernetes API, with its condition Ready. */
    record Node(String uid, String kubeletVersion, NodeCondition ready) implements ProbeDetails {}

    /**
     * A node's condition, as Kubernetes has it.
     *
     * @param status "True", "False", "Unknown"
     */
    record NodeCondition(String status, String reason, String message) {

        boolean isTrue() {
            return status.equals("True");
        }
    }

    /** The Ready condition of the first 1,000 nodes, by name. */
    record NodeConditions(SortedMap<String, NodeCondition> ready) implements ProbeDetails {
        public NodeConditions {
            ready = Collections.unmodifiableSortedMap(new TreeMap<>(ready));
        }
    }

    /**
     * One page of nodes.
     *
     * @param nextPage the token of the next page; empty on the last page
     */
    record NodeStates(List<NodeState> nodes, String nextPage) implements ProbeDetails {
        public NodeStates {
            nodes = List.copyOf(nodes);
        }
    }

    /**
     * What Davit changes of a node.
     *
     * @param unschedulable it is cordoned, by whomever
     * @param cordonedBy the cluster that Davit did it for; empty where it was not Davit
     * @param labelsAndTaints the digest of Davit's labels and taints, or {@link
     *     io.davit.common.LabelsAndTaints#DIFFERENT}
     * @param ready the status of its condition Ready
     * @param kubeletVersion "v1.34.1+k3s1"
     */
    record NodeState(
            String name,
            String uid,
            boolean unschedulable,
            String cordonedBy,
            String labelsAndTaints,
            String ready,
            String kubeletVersion) {}

    /** What the cluster runs for itself, and lacks. */
    record Workloads(List<Workload> lacking) implements ProbeDetails {
        public Workloads {
            lacking = List.copyOf(lacking);
        }
    }

    /**
     * A Deployment, DaemonSet or Job of kube-system.
     *
     * @param why what one of its Pods says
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

    /** One page of the PersistentVolumes of type local or hostPath. */
    record PersistentVolumes(List<PersistentVolume> volumes, String nextPage)
            implements ProbeDetails {
        public PersistentVolumes {
            volumes = List.copyOf(volumes);
        }
    }

    /**
     * A PersistentVolume that is a directory on a host.
     *
     * @param node empty if its affinity does not name exactly one node
     * @param claim "shop/data-db-0"; empty if it was never claimed
     * @param ephemeral a Pod owns the claim
     */
    record PersistentVolume(
            String name,
            String path,
            String node,
            String claim,
            String reclaimPolicy,
            String capacity,
            boolean ephemeral) {}

    /** One page of the user data on this host. */
    record LocalData(List<LocalPath> paths, String nextPage) implements ProbeDetails {
        public LocalData {
            paths = List.copyOf(paths);
        }
    }

    /**
     * A file or directory with user data.
     *
     * @param sizeIsPartial not every file was counted
     */
    record LocalPath(String path, Kind kind, long sizeBytes, boolean sizeIsPartial) {

        /** The list of {@link io.davit.agent.profile.UserData} in which it was found. */
        public enum Kind {
            VOLUME,
            ADDED_FILE,
            EXTERNAL
        }
    }

    /** The last lines of a service, oldest first. */
    record LogLines(List<String> lines) implements ProbeDetails {
        public LogLines {
            lines = List.copyOf(lines);
        }
    }

    /** What is worth a report at once when it differs: not sizes and counts, which always do. */
    default ProbeDetails notable() {
        return this;
    }
}
