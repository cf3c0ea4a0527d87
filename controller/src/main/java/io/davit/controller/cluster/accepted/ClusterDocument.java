package io.davit.controller.cluster.accepted;

import io.davit.common.HostId;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A cluster as it is stored.
 *
 * @param specYaml the accepted spec, as it was given
 * @param bindings spec host name → HostId
 * @param record the marks that make a bootstrap happen once; its generation is that of the accepted
 *     spec
 * @param runningOperation the one operation that may act on it now
 * @param pausedOperation one that goes on later, and until then is the only one that may change it
 */
public record ClusterDocument(
        String name,
        String specYaml,
        Map<String, HostId> bindings,
        ClusterRecord record,
        Optional<String> runningOperation,
        Optional<String> pausedOperation) {

    /** By name. */
    public static final Table<ClusterDocument> TABLE =
            new Table<>("cluster", ClusterDocument.class);

    /** Clusters that were taken down, as "NAME.OPERATION". */
    static final Table<ClusterDocument> ENDED = new Table<>("cluster-ended", ClusterDocument.class);

    /** Every accepted spec, by cluster and generation; never changed. */
    static final Table<SpecDocument> SPECS = new Table<>("cluster-spec", SpecDocument.class);

    public ClusterDocument {
        bindings = Collections.unmodifiableSortedMap(new TreeMap<>(bindings));
    }

    /**
     * For a change of it.
     *
     * @throws IllegalStateException if there is no such cluster
     */
    public static ClusterDocument require(Transaction transaction, String cluster) {
        return transaction
                .find(TABLE, cluster)
                .orElseThrow(() ->
                        new IllegalStateException(
                                "cannot change cluster %s: there is no such cluster"
                                        .formatted(cluster)));
    }

    /** An accepted spec. */
    record SpecDocument(String specYaml, String acceptedBy) {}

    /** With another accepted spec, as its next generation. */
    ClusterDocument withSpec(String yaml) {
        return new ClusterDocument(
                name,
                yaml,
                bindings,
                record.withGeneration(record.generation() + 1),
                runningOperation,
                pausedOperation);
    }

    /** The id of an accepted spec. */
    static String specId(String cluster, long generation) {
        return cluster + "/" + String.format("%08d", generation);
    }

    ClusterDocument withRecord(ClusterRecord next) {
        return new ClusterDocument(
                name, specYaml, bindings, next, runningOperation, pausedOperation);
    }

    ClusterDocument without(String host) {
        var left = new TreeMap<>(bindings);
        left.remove(host);
        return new ClusterDocument(
                name, specYaml, left, record.withoutHost(host), runningOperation, pausedOperation);
    }

    ClusterDocument withRunning(Optional<String> operation) {
        return new ClusterDocument(name, specYaml, bindings, record, operation, pausedOperation);
    }

    /** An operation is paused, or is so no more. */
    ClusterDocument withPaused(String operation, boolean paused) {
        return new ClusterDocument(
                name,
                specYaml,
                bindings,
                record,
                runningOperation,
                paused
                        ? Optional.of(operation)
                        : pausedOperation.filter(it -> !it.equals(operation)));
    }
}
