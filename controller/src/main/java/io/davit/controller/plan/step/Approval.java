package io.davit.controller.plan.step;

import io.davit.common.HostId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a person asked for beyond the spec, and accepted.
 *
 * @param allowDowntime a service which stands alone may be away meanwhile
 * @param forceDrain Pods that cannot be evicted may be deleted
 * @param eraseVolumes local volumes are erased on the nodes that are removed; a take-down that
 *     destroys data implies it
 * @param unreachableHosts names of hosts that may be given up although nobody can reach them
 * @param takeDown the whole cluster ends, and this happens to its data; empty: it is kept as its
 *     spec says
 * @param onlyHosts names of the hosts that may be touched: members of pools that join or leave, a
 *     worker whose place a spare machine takes by itself; empty: all
 * @param leastVersions of the cluster's credentials
 * @param snapshot nothing is done but this; empty: none is taken
 * @param certificatesOnly nothing is done but to renew certificates that end soon, for which no
 *     service restarts
 * @param restore the cluster's data become those of a snapshot; empty: they stay
 * @param reboot nothing is done but that these hosts boot anew; empty: none does
 */
public record Approval(
        boolean allowDowntime,
        boolean forceDrain,
        boolean eraseVolumes,
        Set<String> unreachableHosts,
        Optional<AgentWork.Disposal> takeDown,
        Set<String> onlyHosts,
        LeastVersions leastVersions,
        Optional<Snapshot> snapshot,
        boolean certificatesOnly,
        Optional<Restore> restore,
        Optional<Reboot> reboot) {

    /**
     * Hosts that are to boot anew.
     *
     * @param boots name of a host → id of the boot that ends, so that it happens once; empty where
     *     the host is away
     */
    public record Reboot(Map<String, String> boots) {

        public Reboot {
            boots = Collections.unmodifiableSortedMap(new TreeMap<>(boots));
        }
    }

    /**
     * One of etcd's data.
     *
     * @param name that it gets
     * @param host spec name of the host that it is taken from
     */
    public record Snapshot(String name, String host) {}

    /**
     * A snapshot whose data the cluster is to have, and what is known of them.
     *
     * @param name its own
     * @param takenAt what was written later is lost
     * @param sha256 of the file, lower-case hex
     * @param revisions by how many etcd's newest revision is raised, so that it is above all that
     *     clients have seen
     * @param after as the cluster's record has it once that is done
     * @param joined as {@link ClusterRecord#joined} was when it was taken: the nodes that the data
     *     know
     * @param off names of servers and workers that are away and switched off, as a person says
     */
    public record Restore(
            String name,
            Instant takenAt,
            String sha256,
            long sizeBytes,
            long revisions,
            Restored after,
            Map<String, HostId> joined,
            Set<String> off) {

        public Restore {
            joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
            off = Collections.unmodifiableSortedSet(new TreeSet<>(off));
        }

        /** Its data count. */
        public boolean isDone(ClusterRecord record) {
            return record.restored().times() >= after.times();
        }
    }

    public Approval {
        eraseVolumes |= takeDown.filter(AgentWork.Disposal.DESTROY::equals).isPresent();
        unreachableHosts = Collections.unmodifiableSortedSet(new TreeSet<>(unreachableHosts));
        onlyHosts = Collections.unmodifiableSortedSet(new TreeSet<>(onlyHosts));
    }

    /** To the whole spec, or to the end of the cluster. */
    public Approval(
            boolean allowDowntime,
            boolean forceDrain,
            Set<String> unreachableHosts,
            Optional<AgentWork.Disposal> takeDown) {
        this(
                allowDowntime,
                forceDrain,
                false,
                unreachableHosts,
                takeDown,
                Set.of(),
                LeastVersions.ANY,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty());
    }

    /** Nothing beyond the spec, but perhaps downtime. */
    public static Approval of(boolean allowDowntime) {
        return new Approval(allowDowntime, false, Set.of(), Optional.empty());
    }

    /** To the end of the cluster. */
    public static Approval toTakeDown(AgentWork.Disposal data, Set<String> unreachableHosts) {
        return new Approval(true, false, unreachableHosts, Optional.of(data));
    }

    /** To the joining of these members of pools, and to nothing else. */
    public static Approval toJoin(Set<String> names) {
        return of(false).only(names);
    }

    /** To a spare machine in the place of this worker, and to nothing else. */
    public static Approval toStepIn(String name) {
        return of(false).only(Set.of(name));
    }

    /**
     * To the removal of these members of pools, and to nothing else; where one is given up, to the
     * whole accepted spec, since every server and worker gets another agent token.
     */
    public static Approval toRemove(
            Set<String> names,
            boolean allowDowntime,
            boolean forceDrain,
            Set<String> unreachableHosts) {
        return new Approval(allowDowntime, forceDrain, unreachableHosts, Optional.empty())
                .only(unreachableHosts.isEmpty() ? names : Set.of());
    }

    /** To a snapshot, and to nothing else. */
    public static Approval toSnapshot(String name, String host) {
        return of(false)
                .only(Set.of(host))
                .changed(
                        LeastVersions.ANY,
                        Optional.of(new Snapshot(name, host)),
                        false,
                        Optional.empty());
    }

    /** To the renewal of certificates that end soon, and to nothing else. */
    public static Approval toRenewCertificates() {
        return of(false).changed(LeastVersions.ANY, Optional.empty(), true, Optional.empty());
    }

    /** To the return of a snapshot's data, for which everything stops. */
    public static Approval toRestore(Restore snapshot) {
        return of(true).changed(LeastVersions.ANY, Optional.empty(), false, Optional.of(snapshot));
    }

    /** To the reboot of these hosts, and to nothing else. */
    public static Approval toReboot(Reboot hosts, boolean allowDowntime, boolean forceDrain) {
        return new Approval(
                allowDowntime,
                forceDrain,
                false,
                Set.of(),
                Optional.empty(),
                Set.of(),
                LeastVersions.ANY,
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.of(hosts));
    }

    /** And to other credentials of the cluster than there are. */
    public Approval with(LeastVersions versions) {
        return changed(versions, snapshot, certificatesOnly, restore);
    }

    /** Returns a copy that erases, or keeps, the local volumes of the nodes that are removed. */
    public Approval erasingVolumes(boolean erase) {
        return new Approval(
                allowDowntime,
                forceDrain,
                erase,
                unreachableHosts,
                takeDown,
                onlyHosts,
                leastVersions,
                snapshot,
                certificatesOnly,
                restore,
                reboot);
    }

    /** Returns whether the roles' data stays on the hosts, as in a take-down with --keep-data. */
    public boolean keepsData() {
        return takeDown.filter(AgentWork.Disposal.KEEP::equals).isPresent();
    }

    public Approval only(Set<String> hosts) {
        return new Approval(
                allowDowntime,
                forceDrain,
                eraseVolumes,
                unreachableHosts,
                takeDown,
                hosts,
                leastVersions,
                snapshot,
                certificatesOnly,
                restore,
                reboot);
    }

    private Approval changed(
            LeastVersions versions,
            Optional<Snapshot> taken,
            boolean onlyCertificates,
            Optional<Restore> restored) {
        return new Approval(
                allowDowntime,
                forceDrain,
                eraseVolumes,
                unreachableHosts,
                takeDown,
                onlyHosts,
                versions,
                taken,
                onlyCertificates,
                restored,
                reboot);
    }

    public boolean touches(String host) {
        return onlyHosts.isEmpty() || onlyHosts.contains(host);
    }
}
