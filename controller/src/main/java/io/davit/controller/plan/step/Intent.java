package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.common.Kind;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The kind of an operation, with the parameters that the planner needs. It is stored with the
 * operation, so every planning round has the same goal, also after a controller restart.
 */
public sealed interface Intent {

    /** Returns the names of the only hosts that may get steps, or an empty set for all hosts. */
    default Set<String> onlyHosts() {
        return Set.of();
    }

    /** Returns false if the operation only reads, and so does not supersede earlier operations. */
    default boolean changesCluster() {
        return true;
    }

    /** Returns true if the controller starts such operations on its own, and retries them. */
    default boolean startsAutomatically() {
        return false;
    }

    /** Returns true if the operation succeeds only when the whole cluster is healthy. */
    default boolean endsHealthy() {
        return false;
    }

    /** Brings the whole cluster to its spec. */
    @Kind("Apply")
    record Apply() implements Intent {

        @Override
        public boolean endsHealthy() {
            return true;
        }
    }

    /** Undoes drift and starts stopped services, without an operator and without a new spec. */
    @Kind("Heal")
    record Heal() implements Intent {

        @Override
        public boolean startsAutomatically() {
            return true;
        }
    }

    /** Joins, removes or replaces these workers, and leaves all other hosts unchanged. */
    @Kind("ChangeWorkers")
    record ChangeWorkers(Set<String> onlyHosts) implements Intent {

        public ChangeWorkers {
            onlyHosts = Collections.unmodifiableSortedSet(new TreeSet<>(onlyHosts));
        }

        @Override
        public boolean startsAutomatically() {
            return true;
        }
    }

    /** Uninstalls the whole cluster, and keeps or destroys its data. */
    @Kind("TakeDown")
    record TakeDown(AgentWork.Disposal data) implements Intent {}

    /** Renews the certificates that expire soon, where no service has to restart. */
    @Kind("RenewCertificates")
    record RenewCertificates() implements Intent {

        @Override
        public boolean startsAutomatically() {
            return true;
        }
    }

    /**
     * Reboots hosts.
     *
     * @param boots each host's current boot ID by host name, so that the host reboots only once;
     *     the ID is empty if the host is offline
     */
    @Kind("Reboot")
    record Reboot(Map<String, String> boots) implements Intent {

        public Reboot {
            boots = Collections.unmodifiableSortedMap(new TreeMap<>(boots));
        }
    }

    /**
     * Upgrades agents across clusters and unassigned hosts. The operation has no cluster.
     *
     * @param again also install a build that a host has rolled back before
     * @param health the name of each cluster's {@code Health} at the start
     * @param cancelled an operator has cancelled the upgrade, and only started hosts finish
     */
    @Kind("UpgradeAgents")
    record UpgradeAgents(
            String version, boolean again, Map<String, String> health, boolean cancelled)
            implements Intent {

        public UpgradeAgents {
            health = Collections.unmodifiableSortedMap(new TreeMap<>(health));
        }
    }

    /** Rebuilds or restarts roles of one host, and restarts nothing on other hosts. */
    @Kind("Repair")
    record Repair(String host, HostId hostId, List<RoleRepair> roles) implements Intent {

        public Repair {
            roles = List.copyOf(roles);
        }
    }

    /**
     * Takes an etcd snapshot.
     *
     * @param name the name of the snapshot, which is also the ID of the operation
     * @param host the name of the etcd member that provides it
     */
    @Kind("Snapshot")
    record Snapshot(String name, String host) implements Intent {

        @Override
        public boolean changesCluster() {
            return false;
        }

        @Override
        public boolean startsAutomatically() {
            return true;
        }
    }

    /**
     * Compacts etcd, defragments members one at a time, and clears the NOSPACE alarm.
     *
     * @param revision the revision to compact to, or 0 to keep the history
     * @param defragmentations the members to defragment by host name, each with its current count
     *     of defragmentations, so that the member is defragmented only once
     */
    @Kind("DefragmentEtcd")
    record DefragmentEtcd(
            long revision, Map<String, Long> defragmentations, boolean startsAutomatically)
            implements Intent {

        public DefragmentEtcd {
            defragmentations = Collections.unmodifiableSortedMap(new TreeMap<>(defragmentations));
        }

        /** No Kubernetes object and no file of the spec changes. */
        @Override
        public boolean changesCluster() {
            return false;
        }
    }

    /**
     * Replaces the cluster's data with an etcd snapshot.
     *
     * @param name the name of the snapshot
     * @param sha256 the digest of the snapshot file, in lower-case hex
     * @param revisions the increase of etcd's revision, to exceed all that clients have seen
     * @param after the value of {@link ClusterRecord#restored} after the restore
     * @param joined the value of {@link ClusterRecord#joined} when the snapshot was taken
     * @param off the offline servers and workers that the operator confirmed as powered off
     */
    @Kind("Restore")
    record Restore(
            String name,
            Instant takenAt,
            String sha256,
            long sizeBytes,
            long revisions,
            Restored after,
            Map<String, HostId> joined,
            Set<String> off)
            implements Intent {

        public Restore {
            joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
            off = Collections.unmodifiableSortedSet(new TreeSet<>(off));
        }

        /** Returns whether the cluster has already switched to the snapshot's data. */
        public boolean isDone(ClusterRecord record) {
            return record.restored().times() >= after.times();
        }
    }
}
