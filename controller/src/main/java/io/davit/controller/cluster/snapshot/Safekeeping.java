package io.davit.controller.cluster.snapshot;

import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * How safe a cluster's snapshots are beside being held: whether they are in a second place as well,
 * and whether the newest could be restored when that was tried.
 */
public final class Safekeeping {

    /** By cluster. */
    private static final Table<Copied> COPIED = new Table<>("etcd-snapshot-copied", Copied.class);

    /** By cluster. */
    private static final Table<Tried> TRIED = new Table<>("etcd-snapshot-tried", Tried.class);

    private final Changes changes;
    private final Reads reads;

    /** By cluster, names of snapshots; found out anew after a start. */
    private final Map<String, Set<String>> copies = new ConcurrentHashMap<>();

    /** By cluster; found out anew after a start. */
    private final Map<String, String> copyProblems = new ConcurrentHashMap<>();

    public Safekeeping(Changes changes, Reads reads) {
        this.changes = changes;
        this.reads = reads;
    }

    /** The newest snapshot that is in the second place. */
    public record Copied(String name, Instant takenAt) {}

    /**
     * The last trial restore.
     *
     * @param name of the snapshot
     * @param problem why it could not be restored; empty: it could
     * @param lastSuccess when one could last
     */
    public record Tried(String name, Instant at, String problem, Optional<Instant> lastSuccess) {}

    /**
     * What is wrong with it now.
     *
     * @param copying why snapshots cannot be copied; empty: they can, or are not to be
     * @param trial the last trial, if it failed
     */
    public record Problems(Optional<String> copying, Optional<Tried> trial) {

        /** Nothing is. */
        public static final Problems NONE = new Problems(Optional.empty(), Optional.empty());
    }

    /** The newest that was copied, if any was. */
    public Optional<Copied> copied(String cluster) {
        return reads.find(COPIED, cluster);
    }

    /** Why its snapshots cannot be copied now; empty where they can, or are not to be. */
    public Optional<String> copyProblem(String cluster) {
        return Optional.ofNullable(copyProblems.get(cluster));
    }

    /** The last trial, if there was one. */
    public Optional<Tried> tried(String cluster) {
        return reads.find(TRIED, cluster);
    }

    /** Notes whether snapshots can be copied. */
    public void copyProblem(String cluster, Optional<String> why) {
        why.ifPresentOrElse(
                it -> copyProblems.put(cluster, it), () -> copyProblems.remove(cluster));
    }

    /** Whether it was seen in the second place since the controller's start. */
    public boolean isCopied(Snapshot snapshot) {
        return copies.getOrDefault(snapshot.cluster(), Set.of()).contains(snapshot.name());
    }

    /**
     * Notes what is in the second place.
     *
     * @param there of those that are held, the newest first
     */
    public void copied(String cluster, List<Snapshot> there) {
        copies.put(cluster, there.stream().map(Snapshot::name).collect(Collectors.toSet()));
        var next = there.stream().findFirst().map(it -> new Copied(it.name(), it.takenAt()));
        if (next.equals(copied(cluster))) {
            return;
        }
        changes.make(
                change("etcd.snapshot-copied", cluster, next.map(Copied::name).orElse("none")),
                transaction -> {
                    transaction.remove(COPIED, cluster);
                    next.filter(_ -> Snapshots.hasAny(transaction, cluster))
                            .ifPresent(it -> transaction.put(COPIED, cluster, it));
                    return next;
                });
    }

    /**
     * Notes a trial restore.
     *
     * @param problem empty: it went well
     */
    public void tried(Snapshot snapshot, Instant at, String problem) {
        String cluster = snapshot.cluster();
        changes.make(
                change("etcd.snapshot-tried", cluster, snapshot.name() + " " + problem),
                transaction -> {
                    var lastSuccess =
                            problem.isEmpty()
                                    ? Optional.of(at)
                                    : transaction.find(TRIED, cluster).flatMap(Tried::lastSuccess);
                    var tried = new Tried(snapshot.name(), at, problem, lastSuccess);
                    if (Snapshots.hasAny(transaction, cluster)) {
                        transaction.put(TRIED, cluster, tried);
                    }
                    return tried;
                });
    }

    private static Change change(String method, String cluster, String what) {
        return new Change(Actor.controller(), method, "cluster/" + cluster, what);
    }

    /** A cluster ends. */
    static void end(Transaction transaction, String cluster) {
        transaction.remove(COPIED, cluster);
        transaction.remove(TRIED, cluster);
    }
}
