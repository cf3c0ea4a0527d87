package io.davit.controller.cluster.status;

import io.davit.common.ProbeDetails.Workload;
import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.fleet.health.HostHealth.CertificateLife;
import io.davit.controller.fleet.health.HostHealth.FileSystem;
import io.davit.controller.model.observed.AddressMismatch;
import io.davit.controller.model.version.VersionConcern;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Something that is wrong with a cluster. */
public sealed interface Finding {

    /** The spec host that it is about; empty where it is the cluster as a whole. */
    default String host() {
        return "";
    }

    /** How a cluster does that has nothing else wrong. */
    default Health severity() {
        return Health.DEGRADED;
    }

    /** Returns whether {@code davit status} exits with an error because of this finding. */
    default boolean degrades() {
        return severity().compareTo(Health.DEGRADED) >= 0;
    }

    /** What is wrong, in one line for people. */
    String text();

    /** What other programs said of it; something may be known of that. */
    default String said() {
        return "";
    }

    /** What is behind it; empty where only what is known of {@link #said} tells. */
    default String cause() {
        return "";
    }

    /** What a person can do; empty where only what is known of {@link #said} tells. */
    String remedy();

    /**
     * A role does not do all it is for.
     *
     * @param since when, as the host's own watch has it; empty while that says otherwise
     */
    record RoleNotOk(String host, RoleHealth health, Optional<Instant> since) implements Finding {

        @Override
        public Health severity() {
            return health.state() == RoleHealth.State.WAITING_FOR_CNI
                    ? Health.WAITING_FOR_CNI
                    : Health.DEGRADED;
        }

        @Override
        public String text() {
            return "%s %s: %s".formatted(host, health.role().text(), health.text());
        }

        @Override
        public String said() {
            return health.text();
        }

        @Override
        public String remedy() {
            return "";
        }
    }

    /**
     * The virtual IP is not on exactly one host.
     *
     * @param holders the hosts that have it
     */
    record VirtualIpMisplaced(String address, List<String> holders) implements Finding {

        public VirtualIpMisplaced {
            holders = List.copyOf(holders);
        }

        @Override
        public String text() {
            return holders.isEmpty()
                    ? "no host has the virtual IP " + address
                    : "the virtual IP %s is on %d hosts: %s"
                            .formatted(address, holders.size(), String.join(", ", holders));
        }

        @Override
        public String remedy() {
            return holders.isEmpty()
                    ? "start haproxy and keepalived on the load balancers with `davit apply -f"
                            + " FILE`; if they already run, restart them with `davit repair HOST"
                            + " --role load-balancer`"
                    : "allow VRRP (IP protocol 112) between the load balancers, and check that the"
                            + " address was not added to a host manually";
        }
    }

    /**
     * What the cluster needs to do its work lacks Pods: without CoreDNS no name is resolved.
     *
     * @param workload of kube-system
     */
    record SystemWorkloadLacks(Workload workload) implements Finding {

        @Override
        public String text() {
            return "%s in kube-system has %d of %d Pods: %s"
                    .formatted(
                            workload.name(),
                            workload.available(),
                            workload.wanted(),
                            workload.why());
        }

        @Override
        public String said() {
            return workload.why();
        }

        @Override
        public String remedy() {
            return "run `kubectl -n kube-system get pods` and describe the Pod of %s; if its image cannot"
                            .formatted(workload.name())
                    + " be pulled, give the node access to the registry, or configure a mirror in"
                    + " spec.registries";
        }
    }

    /** A host's agent connects from another address than the spec has. */
    record AddressChanged(String host, AddressMismatch mismatch) implements Finding {
        @Override
        public String text() {
            return host + ": " + mismatch.cause();
        }

        @Override
        public String cause() {
            return "the host's address changed, but the cluster still uses the old one";
        }

        @Override
        public String remedy() {
            return mismatch.remedy();
        }
    }

    /** The Helm release or a workload of an add-on is not ready. */
    record AddonUnhealthy(String name, String why) implements Finding {
        @Override
        public String text() {
            return "add-on %s is unhealthy: %s".formatted(name, why);
        }

        @Override
        public String remedy() {
            return "run `kubectl describe` for the workload and read the logs of its Pods; if the"
                    + " add-on's values are wrong, correct the spec and apply it"
                    + " (docs/addons.md)";
        }
    }

    /** A file system has little room left. */
    record DiskNearlyFull(String host, FileSystem disk) implements Finding {

        @Override
        public String text() {
            return "%s on %s has only %d of %d MiB free"
                    .formatted(
                            disk.directory(), host, disk.freeBytes() >> 20, disk.sizeBytes() >> 20);
        }

        @Override
        public String remedy() {
            return "free up space on the file system, or enlarge it"
                    + " (docs/alerts.md#davitdisknearlyfull)";
        }
    }

    /**
     * A certificate ends soon, or has ended.
     *
     * @param left until it ends; negative if it has
     */
    record CertificateEnds(String host, CertificateLife certificate, Duration left)
            implements Finding {

        /** As the agents name those that k3s has made for itself. */
        private static final String K3S = "k3s";

        @Override
        public String text() {
            return left.isNegative()
                    ? "certificate %s on %s has expired".formatted(certificate.slot(), host)
                    : "certificate %s on %s expires in %d days"
                            .formatted(certificate.slot(), host, left.toDays());
        }

        @Override
        public String remedy() {
            return certificate.slot().equals(K3S)
                    ? "run `davit apply -f FILE`; it restarts K3s on the affected hosts, one server"
                            + " at a time, and K3s renews its certificates when it starts"
                    : "run `davit apply -f FILE` to renew the certificate";
        }
    }

    /**
     * A host's clock is off.
     *
     * @param offset the host's clock minus the controller's
     */
    record ClockOff(String host, Duration offset) implements Finding {

        @Override
        public String text() {
            return "the clock of %s is off by %d s".formatted(host, offset.toSeconds());
        }

        @Override
        public String remedy() {
            return "install and start a time service (chrony or systemd-timesyncd) on the host;"
                    + " check the synchronization with `timedatectl`";
        }
    }

    /**
     * A host, or what all have in common, is not as it was applied.
     *
     * @param differences at least one, in the plan's words
     */
    record NotAsApplied(String host, List<String> differences) implements Finding {

        public NotAsApplied {
            differences = List.copyOf(differences);
        }

        @Override
        public String text() {
            return "%s has drifted from the applied spec: %s%s"
                    .formatted(
                            host.isEmpty() ? "the cluster" : host,
                            differences.getFirst(),
                            differences.size() == 1
                                    ? ""
                                    : ", and %d more".formatted(differences.size() - 1));
        }

        @Override
        public String cause() {
            return "the host was changed outside Davit, or the last operation did not finish";
        }

        @Override
        public String remedy() {
            return "run `davit plan -f FILE` to see the difference and `davit apply -f FILE` to"
                    + " revert the change on the host; to keep the change, add it to the spec";
        }
    }

    /**
     * Somebody goes on with an operation later, and nobody else may change the cluster until then.
     *
     * @param how "paused by anna"
     */
    record OperationPaused(String operation, String how, Instant since) implements Finding {

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return "operation %s: %s (since %s)"
                    .formatted(operation, how, since.truncatedTo(ChronoUnit.SECONDS));
        }

        @Override
        public String remedy() {
            return "run `davit operations resume %s` to continue, or `davit operations cancel %s` to cancel"
                    .formatted(operation, operation);
        }
    }

    /** A version that runs lacks fixes. The cluster is no less healthy for it today. */
    record OldVersion(VersionConcern concern) implements Finding {

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return concern.text();
        }

        @Override
        public String remedy() {
            return concern.remedy();
        }
    }

    /**
     * Hosts run on what has been replaced on their disks. The cluster does its work all the same.
     *
     * @param hosts at least one
     * @param because packages, or other causes in the agents' words
     */
    record RebootNeeded(String cluster, List<String> hosts, List<String> because)
            implements Finding {

        public RebootNeeded {
            hosts = List.copyOf(hosts);
            because = List.copyOf(because);
        }

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return "%s need%s a reboot: %s"
                    .formatted(
                            String.join(", ", hosts),
                            hosts.size() == 1 ? "s" : "",
                            String.join(", ", because));
        }

        @Override
        public String remedy() {
            return "run `davit hosts reboot --needed %s` for a rolling reboot".formatted(cluster);
        }
    }

    /**
     * Others added something to services of a host. It may be meant, and takes nothing from the
     * cluster's health.
     *
     * @param additions at least one, in the agent's words
     */
    record ServicesChangedByOthers(String host, List<String> additions) implements Finding {

        public ServicesChangedByOthers {
            additions = List.copyOf(additions);
        }

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return "systemd units on %s were customized outside Davit: %s"
                    .formatted(host, String.join("; ", additions));
        }

        @Override
        public String remedy() {
            return "if this is intended, no action is needed, and apply keeps the customization;"
                    + " otherwise, run `davit plan -f FILE`: its warnings show what to remove"
                    + " from the host";
        }
    }

    /** Its snapshots lie on the controller's disk alone; the cluster does not suffer from that. */
    record SnapshotsNotCopied(String why) implements Finding {

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return "cannot copy etcd snapshots to the off-site location: " + why;
        }

        @Override
        public String remedy() {
            return "fix the cause on the controller's host; Davit then copies the missing snapshots"
                    + " within minutes (docs/etcd-snapshots.md#off-site-copies)";
        }
    }

    /** A snapshot could not be restored when that was tried; the cluster goes on. */
    record SnapshotNotRestored(Safekeeping.Tried trial) implements Finding {

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return "the test restore of etcd snapshot %s failed: %s"
                    .formatted(trial.name(), trial.problem());
        }

        @Override
        public String remedy() {
            return "take a new snapshot with `davit etcd snapshot`; see"
                    + " docs/alerts.md#davitetcdsnapshotuntried";
        }
    }

    /** A spare machine has taken a lost one's place by itself, and the cluster's file is older. */
    record SteppedIn(StandIn machine) implements Finding {

        @Override
        public String host() {
            return machine.host();
        }

        @Override
        public Health severity() {
            return Health.HEALTHY;
        }

        @Override
        public String text() {
            return machine.text();
        }

        @Override
        public String remedy() {
            return machine.request()
                    + "; until then, Davit does not replace this host automatically again"
                    + " (docs/hosts.md#spares)";
        }
    }
}
