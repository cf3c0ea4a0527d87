package io.davit.controller.cluster.accepted;

import io.davit.common.HostId;
import io.davit.controller.cluster.credentials.ClusterMaterial;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.enroll.Pools;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ControllerWork.Parting;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Reads.Row;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Transaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The clusters that were accepted: spec, bindings, marks. The members of pools, which no spec
 * names, are put together with them here. What is accepted, and when, is {@link Acceptance}'s.
 */
public final class AcceptedClusters implements ClusterStore {

    private final Changes changes;
    private final Records records;
    private final SpecCache specs;
    private final ClusterEnd endings;

    /**
     * @param endings what ends with a cluster and is not kept here: its secrets
     */
    public AcceptedClusters(
            Changes changes, Records records, SpecReader reader, ClusterEnd endings) {
        this.endings = endings;
        this.changes = changes;
        this.records = records;
        this.specs = new SpecCache(reader);
    }

    @Override
    public Optional<AcceptedCluster> find(String cluster) {
        return records.find(ClusterDocument.TABLE, cluster).map(this::accepted);
    }

    /** The accepted spec of a cluster, as it was given. */
    public Optional<String> specYaml(String cluster) {
        return records.find(ClusterDocument.TABLE, cluster).map(ClusterDocument::specYaml);
    }

    /** What rules that are newer than an accepted spec say of it; empty for an unknown cluster. */
    public List<Problem> problems(String cluster) {
        return specYaml(cluster).map(yaml -> read(cluster, yaml).problems()).orElse(List.of());
    }

    /** Spare machines that stepped in by themselves, and that the cluster's file may not name. */
    public List<StandIn> standIns(String cluster) {
        return StandIn.of(records, cluster);
    }

    /** A file names all of them but these, or has other plans for their places. */
    public void forgetStandIns(Actor actor, String cluster, List<StandIn> kept) {
        var over = new ArrayList<>(standIns(cluster));
        over.removeAll(kept);
        if (!over.isEmpty()) {
            changes.make(
                    new Change(actor, "cluster.file", "cluster/" + cluster, over.toString()),
                    transaction -> {
                        over.forEach(
                                it -> transaction.remove(StandIn.TABLE, cluster + "/" + it.host()));
                        return over;
                    });
        }
    }

    /** All accepted clusters, by name. */
    public List<AcceptedCluster> all() {
        return records.all(ClusterDocument.TABLE).stream()
                .map(row -> accepted(row.value()))
                .toList();
    }

    /** Reports the name of each cluster, now and whenever it is accepted, changed or removed. */
    public void watch(Consumer<String> listener) {
        changes.watch(ClusterDocument.TABLE, listener);
    }

    /** Those whose name is among these. */
    public List<AcceptedCluster> all(Predicate<String> names) {
        return all().stream().filter(it -> names.test(it.spec().cluster().name())).toList();
    }

    /** The operation that acts on this cluster now. */
    public Optional<String> running(String cluster) {
        return records.find(ClusterDocument.TABLE, cluster)
                .flatMap(ClusterDocument::runningOperation);
    }

    /** The operation that goes on later, and until then is the only one to change this cluster. */
    public Optional<OperationRecord> paused(String cluster) {
        return records.find(ClusterDocument.TABLE, cluster)
                .flatMap(ClusterDocument::pausedOperation)
                .flatMap(id -> records.find(StoredOperations.OPERATIONS, id));
    }

    @Override
    public AcceptedCluster load(String cluster) {
        return find(cluster)
                .orElseThrow(() ->
                        new IllegalStateException(
                                "cannot load cluster %s: there is no such cluster"
                                        .formatted(cluster)));
    }

    @Override
    public void update(String cluster, UnaryOperator<ClusterRecord> change) {
        changes.make(
                new Change(Actor.controller(), "cluster.record", "cluster/" + cluster, ""),
                transaction -> {
                    var now = ClusterDocument.require(transaction, cluster);
                    var next = change.apply(now.record());
                    if (!next.equals(now.record())) {
                        transaction.put(ClusterDocument.TABLE, cluster, now.withRecord(next));
                    }
                    return next;
                });
    }

    @Override
    public AcceptedCluster next(OperationRecord operation) {
        return accepted(
                records.find(ClusterDocument.TABLE, operation.cluster())
                        .orElseThrow()
                        .withSpec(operation.next().getFirst().yaml()));
    }

    @Override
    public void goOn(OperationRecord operation, OperationRecord goesOn) {
        var next = operation.next().getFirst();
        var spec = next(operation).spec().cluster();
        changes.make(
                new Change(
                        Actor.controller(),
                        "cluster.next-version",
                        "cluster/" + operation.cluster(),
                        "%s %s %s".formatted(operation.id(), operation.operator(), next)),
                transaction -> {
                    var now = ClusterDocument.require(transaction, operation.cluster());
                    if (!now.runningOperation().equals(Optional.of(operation.id()))
                            || now.record().generation() != operation.generation()) {
                        throw new IllegalStateException(
                                "cannot continue operation %s: another operation has taken over cluster %s"
                                        .formatted(operation.id(), now.name()));
                    }
                    transaction.put(ClusterDocument.TABLE, now.name(), now.withSpec(next.yaml()));
                    transaction.put(
                            ClusterDocument.SPECS,
                            ClusterDocument.specId(now.name(), goesOn.generation()),
                            new ClusterDocument.SpecDocument(next.yaml(), operation.operator()));
                    VersionDocuments.accept(transaction, spec);
                    transaction.put(StoredOperations.OPERATIONS, goesOn.id(), goesOn);
                    return goesOn;
                });
    }

    @Override
    public void unbind(String cluster, String host, HostId id, Parting parting) {
        changes.make(
                new Change(
                        Actor.controller(),
                        parting == Parting.FREE ? "cluster.unbind" : "cluster.retire",
                        "cluster/" + cluster,
                        host + " " + id + " " + parting),
                transaction -> {
                    var now = ClusterDocument.require(transaction, cluster);
                    if (id.equals(now.bindings().get(host))
                            || StoredPoolMembers.end(transaction, cluster, host, id)) {
                        transaction.put(ClusterDocument.TABLE, cluster, now.without(host));
                        if (parting == Parting.FREE) {
                            transaction.remove(HostBinding.TABLE, id.value());
                        } else {
                            Retirement.begin(
                                    transaction,
                                    id,
                                    new HostBinding(cluster, host),
                                    parting == Parting.RETIRED_TO_WIPE);
                        }
                    }
                    return now;
                });
    }

    @Override
    public void end(String cluster, Disposal secrets) {
        changes.make(
                new Change(
                        Actor.controller(),
                        "cluster.end",
                        "cluster/" + cluster,
                        secrets.toString()),
                transaction -> {
                    transaction
                            .find(ClusterDocument.TABLE, cluster)
                            .ifPresent(document -> archive(transaction, document, secrets));
                    return cluster;
                });
        endings.ended();
    }

    private void archive(Transaction transaction, ClusterDocument document, Disposal secrets) {
        var bound = new TreeSet<>(document.bindings().keySet());
        PoolMember.of(transaction, document.name()).forEach(member -> bound.add(member.name()));
        if (!bound.isEmpty()) {
            throw new IllegalStateException(
                    "cannot remove cluster "
                            + document.name()
                            + ": these hosts are still bound: "
                            + bound);
        }
        Pools.end(transaction, document.name());
        transaction
                .below(StandIn.TABLE, document.name())
                .forEach(row -> transaction.remove(StandIn.TABLE, row.id()));
        String archived =
                document.name() + "." + document.runningOperation().orElse("without-operation");
        transaction.put(ClusterDocument.ENDED, archived, document);
        transaction.remove(ClusterDocument.TABLE, document.name());
        transaction
                .below(ClusterDocument.SPECS, document.name())
                .forEach(row -> {
                    transaction.put(
                            ClusterDocument.SPECS,
                            archived + row.id().substring(document.name().length()),
                            row.value());
                    transaction.remove(ClusterDocument.SPECS, row.id());
                });
        VersionDocuments.end(transaction, document.name(), archived);
        endings.end(transaction, document.name(), archived, secrets == Disposal.DESTROY);
    }

    private AcceptedCluster accepted(ClusterDocument document) {
        ReadSpec read = read(document.name(), document.specYaml());
        var spec =
                read.spec()
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        "cannot read the accepted spec of cluster %s: %s"
                                                .formatted(document.name(), read.problems())));
        return StoredPoolMembers.join(
                records,
                new AcceptedCluster(
                        spec.withGeneration(document.record().generation()),
                        bindings(document, spec),
                        document.record()));
    }

    /** With the roles of hosts that left the spec, from the last one that had them. */
    private Bindings bindings(ClusterDocument document, ValidSpec spec) {
        var bindings = new Bindings(document.bindings());
        var leaving = new HashSet<>(bindings.leaving(spec.cluster()));
        for (var row :
                leaving.isEmpty()
                        ? List.<Row<ClusterDocument.SpecDocument>>of()
                        : records.below(ClusterDocument.SPECS, document.name()).reversed()) {
            var read = read(document.name(), row.value().specYaml()).spec();
            for (HostSpec host : read.map(it -> it.cluster().hosts()).orElse(List.of())) {
                if (leaving.remove(host.name())) {
                    var id = bindings.host(host.name()).orElseThrow();
                    bindings = bindings.with(host.name(), id, host.roles());
                }
            }
            if (leaving.isEmpty()) {
                break;
            }
        }
        return bindings.givenBy(spec.cluster());
    }

    private ReadSpec read(String cluster, String yaml) {
        return specs.read(yaml, VersionDocuments.accepted(records, cluster));
    }

    /** The credentials that it is to get because evicted machines were replaced, once it is up. */
    public LeastVersions owedVersions(ClusterRecord record) {
        return record.firstServer() instanceof FirstServer.Started
                ? ClusterMaterial.owed(records, record.cluster())
                : LeastVersions.ANY;
    }

    /** The texts of all files that were accepted for it, the newest first. */
    public List<String> specHistory(String cluster) {
        return records.below(ClusterDocument.SPECS, cluster).reversed().stream()
                .map(row -> row.value().specYaml())
                .toList();
    }
}
