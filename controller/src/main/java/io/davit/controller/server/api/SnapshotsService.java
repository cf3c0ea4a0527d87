package io.davit.controller.server.api;

import io.davit.common.Names;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.RestoreSnapshot;
import io.davit.controller.cluster.change.TakeSnapshot;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.EtcdSnapshotsGrpc;
import io.davit.proto.operator.v1.ListSnapshotsRequest;
import io.davit.proto.operator.v1.ListSnapshotsResponse;
import io.davit.proto.operator.v1.RemoveSnapshotRequest;
import io.davit.proto.operator.v1.RemoveSnapshotResponse;
import io.davit.proto.operator.v1.RestoreSnapshotRequest;
import io.davit.proto.operator.v1.Snapshot;
import io.davit.proto.operator.v1.TakeSnapshotRequest;
import io.davit.proto.operator.v1.TakeSnapshotResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Snapshots of etcd, for operators: everything but what is in them. */
public final class SnapshotsService extends EtcdSnapshotsGrpc.EtcdSnapshotsImplBase {

    private final ClusterLifecycle lifecycle;
    private final StoredOperations operations;
    private final AcceptedClusters clusters;
    private final Snapshots snapshots;
    private final Safekeeping safekeeping;

    public SnapshotsService(
            ClusterLifecycle lifecycle,
            StoredOperations operations,
            AcceptedClusters clusters,
            Snapshots snapshots,
            Safekeeping safekeeping) {
        this.lifecycle = lifecycle;
        this.operations = operations;
        this.clusters = clusters;
        this.snapshots = snapshots;
        this.safekeeping = safekeeping;
    }

    @Override
    public void take(TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> observer) {
        var actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    String cluster = request.getCluster();
                    Peer.current().requireCluster(cluster);
                    if (!Names.isLabel(cluster) || clusters.find(cluster).isEmpty()) {
                        throw Answers.refusal(
                                Status.NOT_FOUND,
                                "cannot take a snapshot of cluster %s: there is no such cluster; run `davit clusters` to list them"
                                        .formatted(Names.printable(cluster)));
                    }
                    var answer = TakeSnapshotResponse.newBuilder();
                    var taking = new TakeSnapshot(cluster);
                    switch (lifecycle.run(actor, taking)) {
                        case ClusterLifecycle.Started(var operation) ->
                                answer.setOperationId(operation).setHost(host(operation));
                        case ClusterLifecycle.Refused refused ->
                                refused.why()
                                        .forEach(why ->
                                                answer.addRefused(PlanMessages.blocker(why)));
                        case ClusterLifecycle.Invalid _,
                                ClusterLifecycle.NothingToDo _,
                                ClusterLifecycle.AsksFirst _ ->
                                throw new IllegalStateException(
                                        "internal error: unexpected result of a snapshot request");
                    }
                    return answer.build();
                });
    }

    /** That the snapshot of this operation comes from. */
    private String host(String operation) {
        return operations
                .find(operation)
                .flatMap(it -> it.approval().as(Intent.Snapshot.class))
                .map(Intent.Snapshot::host)
                .orElseThrow();
    }

    @Override
    public void list(ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var answer = ListSnapshotsResponse.newBuilder();
                    var peer = Peer.current();
                    snapshots.all().stream()
                            .filter(it -> peer.sees(it.cluster()))
                            .filter(it ->
                                    request.getCluster().isEmpty()
                                            || it.cluster().equals(request.getCluster()))
                            .forEach(it -> answer.addSnapshots(view(it)));
                    return answer.build();
                });
    }

    @Override
    public void remove(
            RemoveSnapshotRequest request, StreamObserver<RemoveSnapshotResponse> observer) {
        var actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    var snapshot =
                            snapshots
                                    .find(request.getName())
                                    .orElseThrow(() ->
                                            Answers.refusal(
                                                    Status.NOT_FOUND,
                                                    "cannot remove snapshot %s: there is no such snapshot; run `davit etcd snapshots` to list them"
                                                            .formatted(
                                                                    Names.printable(
                                                                            request.getName()))));
                    var view = view(snapshot);
                    try {
                        snapshots.remove(actor, "davit.operator.v1.EtcdSnapshots/Remove", snapshot);
                    } catch (IOException e) {
                        throw new UncheckedIOException(
                                "cannot remove the file of snapshot " + snapshot.name(), e);
                    }
                    return RemoveSnapshotResponse.newBuilder().setSnapshot(view).build();
                });
    }

    @Override
    public void restore(RestoreSnapshotRequest request, StreamObserver<ChangeResponse> observer) {
        var actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    var restore =
                            new RestoreSnapshot(
                                    clusterOf(request.getName()),
                                    request.getName(),
                                    ClustersService.names(
                                            request.getReplaceList().stream()
                                                    .map(it -> it.split("=", 2)[0])
                                                    .toList()),
                                    addresses(request.getReplaceList()),
                                    ClustersService.names(request.getOffList()),
                                    request.getWithVersions()
                                            ? Optional.of(versionsOf(request.getName()))
                                            : Optional.empty(),
                                    request.getPlanDigest());
                    return PlanMessages.answer(lifecycle.run(actor, restore), "");
                });
    }

    /** Those under which it was taken. */
    private Versions versionsOf(String name) {
        var snapshot = snapshots.find(name).orElseThrow();
        String k3s = snapshot.origin().k3sVersion();
        String etcd = snapshot.content().etcdVersion();
        return K3sVersion.parse(k3s)
                .flatMap(it -> EtcdVersion.parse(etcd).map(member -> new Versions(it, member)))
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.FAILED_PRECONDITION,
                                "cannot restore snapshot %s with its versions (--with-versions): its recorded K3s version \"%s\" or etcd version \"%s\" is not valid"
                                        .formatted(name, k3s, etcd),
                                "omit --with-versions"));
    }

    /** The cluster that a snapshot is of, if there still is such a one. */
    private String clusterOf(String name) {
        var snapshot =
                snapshots
                        .find(name)
                        .orElseThrow(() ->
                                Answers.refusal(
                                        Status.NOT_FOUND,
                                        "cannot restore snapshot %s: there is no such snapshot; run `davit etcd snapshots` to list them"
                                                .formatted(Names.printable(name))));
        String cluster = snapshot.cluster();
        if (clusters.find(cluster).isEmpty()) {
            throw snapshot.imported()
                    ? Answers.refusal(
                            Status.FAILED_PRECONDITION,
                            "cannot restore snapshot %s: cluster %s does not exist yet"
                                    .formatted(name, cluster),
                            "create the cluster first with `davit apply -f FILE`; it reuses the"
                                    + " keys imported with the snapshot")
                    : Answers.refusal(
                            Status.FAILED_PRECONDITION,
                            "cannot restore snapshot %s: cluster %s has been removed"
                                    .formatted(name, cluster),
                            "see docs/etcd-snapshots.md for how to restore it manually");
        }
        return cluster;
    }

    /**
     * Of those that are given as HOST=ADDRESS. They go into the cluster's file, and are judged
     * there.
     */
    private static Map<String, String> addresses(List<String> replaced) {
        var addresses = new HashMap<String, String>();
        for (String given : replaced) {
            String[] parts = given.split("=", 2);
            if (parts.length == 2
                    && (!parts[1].matches("[0-9.]{7,15}")
                            || addresses.put(parts[0], parts[1]) != null)) {
                throw Answers.refusal(
                        Status.INVALID_ARGUMENT,
                        "invalid value \"%s\": expected a host name and one IPv4 address, such as e1=192.0.2.21"
                                .formatted(Names.printable(given)));
            }
        }
        return addresses;
    }

    /** As operators see it. */
    public Snapshot view(io.davit.controller.cluster.snapshot.Snapshot it) {
        var view = Snapshot.newBuilder();
        safekeeping
                .tried(it.cluster())
                .filter(trial -> trial.name().equals(it.name()))
                .ifPresent(trial ->
                        view.setTriedAt(Answers.timestamp(trial.at()))
                                .setTrialProblem(trial.problem()));
        return view.setCopied(safekeeping.isCopied(it))
                .setName(it.name())
                .setCluster(it.cluster())
                .setTakenAt(Answers.timestamp(it.takenAt()))
                .setHost(it.origin().host())
                .setMemberId(it.content().memberId())
                .setEtcdVersion(it.content().etcdVersion())
                .setK3SVersion(it.origin().k3sVersion())
                .setRevision(it.content().revision())
                .setTotalKeys(it.content().totalKeys())
                .setHash((int) it.content().hash())
                .setSizeBytes(it.content().sizeBytes())
                .setSha256(it.content().sha256())
                .setPath(snapshots.file(it.name()).toString())
                .setMissing(!snapshots.present(it))
                .build();
    }
}
