package io.davit.controller.cluster.accepted;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.ConflictException;
import io.davit.controller.state.store.Reads.Row;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.StateStore;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Operations and how far their steps came. A change of an operation's state is a change like any
 * other, with an audit row, and gives the cluster free when it ends; the steps are a protocol for
 * people, written beside it without one.
 */
public final class StoredOperations implements OperationStore {

    public static final Table<OperationRecord> OPERATIONS =
            new Table<>("operation", OperationRecord.class);
    private static final Table<StepRecord> STEPS = new Table<>("operation-step", StepRecord.class);

    private static final int RECENT = 200;

    private final Changes changes;
    private final StateStore store;
    private final Records records;

    /**
     * Step id → its place in the plan, of operations that were written since this controller
     * started.
     */
    private final Map<String, Map<String, String>> places = new ConcurrentHashMap<>();

    /** By cluster, the id: one that was paused for days is not among the newest any more. */
    private final Map<String, String> lastSaved = new ConcurrentHashMap<>();

    public StoredOperations(Changes changes, StateStore store) {
        this.changes = changes;
        this.store = store;
        this.records = new Records(store);
    }

    @Override
    public void save(OperationRecord operation) {
        changes.make(
                audit(operation),
                transaction -> {
                    transaction.put(OPERATIONS, operation.id(), operation);
                    if (operation.cluster().isEmpty()) {
                        return operation;
                    }
                    var there = transaction.find(ClusterDocument.TABLE, operation.cluster());
                    if (there.isEmpty() && operation.state().ended()) {
                        return operation; // it was the cluster's last
                    }
                    var cluster = ClusterDocument.require(transaction, operation.cluster());
                    var next = held(cluster, operation);
                    if (!next.equals(cluster)) {
                        transaction.put(ClusterDocument.TABLE, cluster.name(), next);
                    }
                    return operation;
                });
        lastSaved.put(operation.cluster(), operation.id());
        if (operation.state().ended()) {
            places.remove(operation.id());
        }
    }

    /** Agent upgrades have their own names in the audit log. */
    private static Change audit(OperationRecord operation) {
        boolean agents = operation.approval().intent() instanceof Intent.UpgradeAgents;
        String kind = agents ? "agent-upgrade" : "operation";
        String state = operation.state().name();
        String method = kind + "." + (agents ? state.toLowerCase(Locale.ROOT) : state);
        return new Change(Actor.controller(), method, kind + "/" + operation.id(), "");
    }

    /** The cluster is an operation's while it runs, and kept for it while it is paused. */
    private static ClusterDocument held(ClusterDocument cluster, OperationRecord operation) {
        var next = cluster.withPaused(operation.id(), operation.state() == OperationState.PAUSED);
        boolean holds = cluster.runningOperation().equals(Optional.of(operation.id()));
        if (operation.state().ended()) {
            return holds ? next.withRunning(Optional.empty()) : next;
        }
        if (!holds && cluster.runningOperation().isPresent()) {
            throw new IllegalStateException(
                    "cannot run operation %s: operation %s is already running on this cluster"
                            .formatted(operation.id(), cluster.runningOperation().get()));
        }
        return next.withRunning(Optional.of(operation.id()));
    }

    @Override
    public void saveSteps(String operationId, List<StepRecord> steps) {
        write(transaction -> putSteps(transaction, operationId, steps));
        places.remove(operationId);
    }

    /** Replaces the steps of an operation. */
    public static void putSteps(
            Transaction transaction, String operationId, List<StepRecord> steps) {
        transaction.below(STEPS, operationId).forEach(row -> transaction.remove(STEPS, row.id()));
        for (int i = 0; i < steps.size(); i++) {
            transaction.put(STEPS, operationId + "/" + String.format("%05d", i), steps.get(i));
        }
    }

    @Override
    public void saveStep(String operationId, StepRecord step) {
        String place = places.computeIfAbsent(operationId, this::placesOf).get(step.step().id());
        if (place == null) {
            throw new IllegalStateException(
                    "cannot save step %s: operation %s has no such step"
                            .formatted(step.step().id(), operationId));
        }
        write(transaction -> transaction.put(STEPS, place, step));
    }

    private Map<String, String> placesOf(String operationId) {
        var placed = new HashMap<String, String>();
        records.below(STEPS, operationId)
                .forEach(row -> placed.put(row.value().step().id(), row.id()));
        return Map.copyOf(placed);
    }

    private void write(Consumer<Transaction> work) {
        for (int attempt = 1; ; attempt++) {
            var transaction = new Transaction(store);
            work.accept(transaction);
            try {
                transaction.commit();
                return;
            } catch (ConflictException e) {
                if (attempt == 16) {
                    throw new IllegalStateException(
                            "cannot save the steps of an operation: 16 attempts conflicted with"
                                    + " concurrent updates",
                            e);
                }
            }
        }
    }

    @Override
    public Optional<OperationRecord> find(String operationId) {
        return records.find(OPERATIONS, operationId);
    }

    @Override
    public List<StepRecord> steps(String operationId) {
        return records.below(STEPS, operationId).stream().map(Row::value).toList();
    }

    /** The one that was at work on a cluster last, or is; empty where that was long ago. */
    public Optional<OperationRecord> newest(String cluster) {
        return newest(cluster, _ -> true);
    }

    /** The same among some. */
    public Optional<OperationRecord> newest(String cluster, Predicate<OperationRecord> among) {
        return Stream.concat(
                        records.newest(OPERATIONS, RECENT).stream().map(Row::value),
                        Optional.ofNullable(lastSaved.get(cluster)).flatMap(this::find).stream())
                .filter(operation -> operation.cluster().equals(cluster))
                .filter(among)
                .max(
                        Comparator.comparing(OperationRecord::lastAtWork)
                                .thenComparing(OperationRecord::startedAt));
    }

    @Override
    public List<OperationRecord> all() {
        return records.all(OPERATIONS).reversed().stream().map(Row::value).toList();
    }
}
