package io.davit.controller.cluster.accepted;

import io.davit.common.HostId;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.PoolJoin;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.enroll.Pools;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ClusterSpec.PoolSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Accepts what is asked of a cluster, in one transaction for each kind of request: what is wanted
 * from now on, the operation that is to bring it about, and the audit row, or nothing of it.
 *
 * <p>It guarantees that a cluster has at most one operation, and that what was planned is still so.
 */
public final class Acceptance {

    /** Repeated requests with the same key get the operation that the first one started. */
    private static final Table<RequestDocument> REQUESTS =
            new Table<>("apply-request", RequestDocument.class);

    static final String CHANGED = "another operation changed the cluster after this plan was made";

    private final Changes changes;
    private final Records records;

    public Acceptance(Changes changes, Records records) {
        this.changes = changes;
        this.records = records;
    }

    record RequestDocument(String operationId) {}

    /** What came of it. */
    public sealed interface Answer {}

    /** It is accepted, and the operation may start. */
    public record Accepted() implements Answer {}

    /** The same request was accepted before. */
    public record AlreadyAccepted(String operationId) implements Answer {}

    /** Another operation acts on this cluster. */
    public record Busy(String operationId) implements Answer {}

    /** The cluster, or members of its pools, changed since the plan was made. */
    public record Moved(String how) implements Answer {}

    /** A host of the plan was bound to another place meanwhile. */
    public record HostTaken(String host, HostId id, String cluster) implements Answer {}

    /** The operation that an earlier request with this key started; an empty key has none. */
    public Optional<String> earlier(String requestKey) {
        return requestKey.isEmpty()
                ? Optional.empty()
                : records.find(REQUESTS, requestKey).map(RequestDocument::operationId);
    }

    /**
     * Accepts a spec as its generation, with these bindings.
     *
     * @param requestKey of the caller; empty for none
     * @param seen the cluster that the plan was made from; empty: there was none
     */
    public Answer apply(
            Actor actor,
            String requestKey,
            Optional<AcceptedCluster> seen,
            byte[] yaml,
            ValidSpec spec,
            Bindings bindings,
            OperationRecord operation) {
        String text = new String(yaml, StandardCharsets.UTF_8);
        return accept(
                new Change(
                        actor,
                        "davit.operator.v1.Clusters/Apply",
                        "cluster/" + spec.cluster().name(),
                        text),
                requestKey,
                seen,
                text,
                spec,
                bindings,
                operation,
                Optional.empty());
    }

    /** Accepts that a spare machine takes a host's place: where the host is, and what it was. */
    public Answer stepIn(
            Optional<AcceptedCluster> seen,
            byte[] yaml,
            String host,
            ValidSpec spec,
            Bindings bindings,
            OperationRecord operation) {
        String cluster = spec.cluster().name();
        var standIn =
                new StandIn(
                        host,
                        spec.cluster().host(host).orElseThrow().address(),
                        seen.orElseThrow().spec().cluster().host(host).orElseThrow().address(),
                        operation.startedAt());
        return accept(
                new Change(
                        Actor.controller(),
                        "cluster.step-in",
                        "cluster/" + cluster,
                        standIn.text() + ", previously at " + standIn.formerly()),
                "",
                seen,
                new String(yaml, StandardCharsets.UTF_8),
                spec,
                bindings,
                operation,
                Optional.of(standIn));
    }

    /** Accepts that a cluster as it was accepted gets the data of a snapshot, on these machines. */
    public Answer restore(
            Actor actor,
            Optional<AcceptedCluster> seen,
            String yaml,
            ValidSpec spec,
            Bindings bindings,
            OperationRecord operation) {
        return accept(
                new Change(
                        actor,
                        "davit.operator.v1.EtcdSnapshots/Restore",
                        "cluster/" + spec.cluster().name(),
                        operation.approval().intent().toString()),
                "",
                seen,
                yaml,
                spec,
                bindings,
                operation,
                Optional.empty());
    }

    private Answer accept(
            Change change,
            String requestKey,
            Optional<AcceptedCluster> seen,
            String text,
            ValidSpec spec,
            Bindings bindings,
            OperationRecord operation,
            Optional<StandIn> standIn) {
        String cluster = spec.cluster().name();
        return changes.make(
                change,
                transaction -> {
                    var against = against(transaction, requestKey, seen, spec, bindings);
                    if (against.isPresent()) {
                        return against.get();
                    }
                    var replaced = replaced(transaction, cluster, bindings);
                    replaced.keySet()
                            .forEach(name -> oweRotation(transaction, seen.orElseThrow(), name));
                    replaced.forEach((name, host) ->
                            Retirement.begin(
                                    transaction,
                                    host,
                                    new HostBinding(cluster, name),
                                    spec.cluster()
                                            .host(name)
                                            .filter(HostSpec::isOnlyWorker)
                                            .isPresent()));
                    bindings.byName()
                            .forEach((name, host) -> bind(transaction, cluster, name, host));
                    putCluster(transaction, text, spec, bindings, replaced, operation);
                    transaction.put(
                            ClusterDocument.SPECS,
                            ClusterDocument.specId(cluster, spec.generation()),
                            new ClusterDocument.SpecDocument(text, change.actor().name()));
                    transaction.put(StoredOperations.OPERATIONS, operation.id(), operation);
                    acceptHosts(
                            transaction,
                            cluster,
                            spec.cluster().hosts().stream()
                                    .flatMap(host -> bindings.host(host.name()).stream()));
                    standIn.ifPresent(
                            it -> transaction.put(StandIn.TABLE, cluster + "/" + it.host(), it));
                    VersionDocuments.accept(transaction, spec.cluster());
                    Pools.accept(
                            transaction,
                            cluster,
                            spec.cluster().pools().stream()
                                    .collect(Collectors.toMap(PoolSpec::name, PoolSpec::max)));
                    if (!requestKey.isEmpty()) {
                        transaction.put(REQUESTS, requestKey, new RequestDocument(operation.id()));
                    }
                    return new Accepted();
                });
    }

    /** Why a spec is not accepted, or not again. */
    private static Optional<Answer> against(
            Transaction transaction,
            String requestKey,
            Optional<AcceptedCluster> seen,
            ValidSpec spec,
            Bindings bindings) {
        if (!requestKey.isEmpty()) {
            var earlier = transaction.find(REQUESTS, requestKey);
            if (earlier.isPresent()) {
                return Optional.of(new AlreadyAccepted(earlier.get().operationId()));
            }
        }
        String cluster = spec.cluster().name();
        var before = transaction.find(ClusterDocument.TABLE, cluster);
        var running = before.flatMap(it -> it.runningOperation().or(it::pausedOperation));
        if (running.isPresent()) {
            return Optional.of(new Busy(running.get()));
        }
        if (isMoved(transaction, before, seen)) {
            return Optional.of(new Moved(CHANGED));
        }
        var moved = StoredPoolMembers.moved(transaction, spec.cluster());
        if (moved.isPresent()) {
            return Optional.of(new Moved(moved.get()));
        }
        return bindings.byName().entrySet().stream()
                .flatMap(binding -> taken(transaction, cluster, binding).stream())
                .findFirst();
    }

    /** Another spec was accepted, or hosts were bound or freed. */
    private static boolean isMoved(
            Transaction transaction,
            Optional<ClusterDocument> now,
            Optional<AcceptedCluster> seen) {
        if (now.isEmpty() || seen.isEmpty()) {
            return now.isPresent() || seen.isPresent();
        }
        var bound =
                StoredPoolMembers.without(
                        transaction, now.get().name(), seen.get().bindings().byName());
        return now.get().record().generation() != seen.get().record().generation()
                || !now.get().bindings().equals(bound);
    }

    private static Optional<Answer> taken(
            Transaction transaction, String cluster, Map.Entry<String, HostId> binding) {
        return transaction
                .find(HostBinding.TABLE, binding.getValue().value())
                .filter(place -> !place.equals(new HostBinding(cluster, binding.getKey())))
                .map(place -> new HostTaken(binding.getKey(), binding.getValue(), place.cluster()));
    }

    private static void bind(Transaction transaction, String cluster, String name, HostId host) {
        if (transaction.find(HostBinding.TABLE, host.value()).isEmpty()) {
            transaction.put(HostBinding.TABLE, host.value(), new HostBinding(cluster, name));
        }
    }

    /** These get what the cluster's hosts know; one that was evicted keeps its place without. */
    private static void acceptHosts(Transaction transaction, String cluster, Stream<HostId> hosts) {
        ClusterMaterial.accept(
                transaction,
                cluster,
                hosts.filter(host -> !isEvicted(transaction, host)).collect(Collectors.toSet()));
    }

    /** Where the machine that loses this place was evicted, and knows anything. */
    private static void oweRotation(Transaction transaction, AcceptedCluster before, String name) {
        HostId machine = before.bindings().host(name).orElseThrow();
        var roles = before.bindings().roles().getOrDefault(name, List.of());
        boolean server = roles.stream().anyMatch(Role::knowsServerCredentials);
        if (isEvicted(transaction, machine) && (server || roles.contains(Role.WORKER))) {
            ClusterMaterial.owe(transaction, before.record().cluster(), machine, server);
        }
    }

    private static boolean isEvicted(Transaction transaction, HostId host) {
        return transaction
                .find(HostRecord.TABLE, host.value())
                .filter(record -> record.state() == HostState.BANNED)
                .isPresent();
    }

    /** The machines that lose their places to others, by name. */
    private static Map<String, HostId> replaced(
            Transaction transaction, String cluster, Bindings next) {
        var replaced = new TreeMap<String, HostId>();
        transaction
                .find(ClusterDocument.TABLE, cluster)
                .ifPresent(before -> replaced.putAll(before.bindings()));
        replaced.entrySet()
                .removeIf(
                        old -> next.host(old.getKey()).filter(old.getValue()::equals).isPresent());
        return replaced;
    }

    private static void putCluster(
            Transaction transaction,
            String yaml,
            ValidSpec spec,
            Bindings bindings,
            Map<String, HostId> replaced,
            OperationRecord operation) {
        String name = spec.cluster().name();
        var record =
                transaction
                        .find(ClusterDocument.TABLE, name)
                        .map(ClusterDocument::record)
                        .orElseGet(() -> ClusterRecord.fresh(name, spec.generation()))
                        .withGeneration(spec.generation())
                        .replacing(replaced, spec.cluster())
                        .losing(bindings.without(replaced.keySet()), spec.cluster());
        transaction.put(
                ClusterDocument.TABLE,
                name,
                new ClusterDocument(
                        name,
                        yaml,
                        StoredPoolMembers.without(transaction, name, bindings.byName()),
                        record,
                        Optional.of(operation.id()),
                        Optional.empty()));
    }

    /** Accepts that a cluster is taken down. */
    public Answer takeDown(Actor actor, OperationRecord operation) {
        String cluster = operation.cluster();
        return changes.make(
                new Change(
                        actor,
                        "davit.operator.v1.Clusters/Remove",
                        "cluster/" + cluster,
                        operation.approval().toString()),
                transaction -> {
                    var moved =
                            StoredPoolMembers.moved(
                                    transaction, cluster, operation.envelope().bindings().keySet());
                    if (moved.isPresent()) {
                        return new Moved(moved.get());
                    }
                    var answer = begin(transaction, operation);
                    if (answer instanceof Accepted) {
                        Pools.close(transaction, cluster);
                    }
                    return answer;
                });
    }

    /** Accepts that members of pools leave; they are told to in the same moment. */
    public Answer removeHosts(Actor actor, OperationRecord operation, Set<String> names) {
        return changes.make(
                new Change(
                        actor,
                        "davit.operator.v1.Clusters/RemoveHosts",
                        "cluster/" + operation.cluster(),
                        String.join(" ", names) + " " + operation.approval()),
                transaction -> {
                    var answer = begin(transaction, operation);
                    if (answer instanceof Accepted) {
                        for (var member : PoolMember.of(transaction, operation.cluster())) {
                            if (names.contains(member.name())) {
                                transaction.put(PoolMember.TABLE, member.id(), member.goes());
                                transaction.remove(PoolJoin.TABLE, member.id());
                            }
                        }
                    }
                    return answer;
                });
    }

    /** Accepts that members of pools join; an attempt is counted for each. */
    public Answer joinPool(OperationRecord operation, Instant now) {
        return changes.make(
                new Change(
                        Actor.controller(),
                        "cluster.join",
                        "cluster/" + operation.cluster(),
                        String.join(" ", operation.approval().onlyHosts())),
                transaction -> {
                    var answer = begin(transaction, operation);
                    if (answer instanceof Accepted) {
                        for (var row : transaction.below(PoolJoin.TABLE, operation.cluster())) {
                            if (operation.approval().onlyHosts().contains(row.value().name())) {
                                transaction.put(
                                        PoolJoin.TABLE,
                                        row.id(),
                                        row.value().attempted(operation.id(), now));
                            }
                        }
                        acceptHosts(
                                transaction,
                                operation.cluster(),
                                PoolMember.of(transaction, operation.cluster()).stream()
                                        .filter(member ->
                                                operation
                                                        .approval()
                                                        .onlyHosts()
                                                        .contains(member.name()))
                                        .map(PoolMember::hostId));
                    }
                    return answer;
                });
    }

    /** Accepts an operation that changes neither the spec nor the bindings. */
    public Answer begin(Change change, OperationRecord operation) {
        return changes.make(change, transaction -> begin(transaction, operation));
    }

    /** Gives an accepted cluster to an operation, unless another one has it. */
    private static Answer begin(Transaction transaction, OperationRecord operation) {
        var now = ClusterDocument.require(transaction, operation.cluster());
        if (now.runningOperation().isPresent()) {
            return new Busy(now.runningOperation().get());
        }
        transaction.put(
                ClusterDocument.TABLE, now.name(), now.withRunning(Optional.of(operation.id())));
        transaction.put(StoredOperations.OPERATIONS, operation.id(), operation);
        return new Accepted();
    }
}
