package io.davit.controller.server.api;

import io.davit.common.Names;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.DefragmentEtcd;
import io.davit.controller.engine.observe.DatabaseReadings;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.observed.EtcdDatabases;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.DefragmentEtcdRequest;
import io.davit.proto.operator.v1.EtcdClusterStatus;
import io.davit.proto.operator.v1.EtcdMaintenanceGrpc;
import io.davit.proto.operator.v1.EtcdMemberStatus;
import io.davit.proto.operator.v1.EtcdStatusRequest;
import io.davit.proto.operator.v1.EtcdStatusResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Reports the state of etcd's databases, and starts their defragmentation. */
public final class EtcdMaintenanceService extends EtcdMaintenanceGrpc.EtcdMaintenanceImplBase {

    private final ClusterLifecycle lifecycle;
    private final AcceptedClusters clusters;
    private final DatabaseReadings databases;

    public EtcdMaintenanceService(
            ClusterLifecycle lifecycle, AcceptedClusters clusters, DatabaseReadings databases) {
        this.lifecycle = lifecycle;
        this.clusters = clusters;
        this.databases = databases;
    }

    @Override
    public void status(EtcdStatusRequest request, StreamObserver<EtcdStatusResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var answer = EtcdStatusResponse.newBuilder();
                    for (AcceptedCluster cluster : select(request.getCluster())) {
                        var members = membersAndLearner(cluster.record().etcd());
                        var etcd = databases.read(members);
                        answer.addClusters(message(cluster.record().cluster(), etcd));
                    }
                    return answer.build();
                });
    }

    @Override
    public void defragment(DefragmentEtcdRequest request, StreamObserver<ChangeResponse> observer) {
        var actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    var selected = select(request.getCluster());
                    if (selected.size() != 1) {
                        throw Answers.refusal(
                                Status.INVALID_ARGUMENT,
                                "cannot defragment etcd: expected exactly one cluster, but found "
                                        + selected.size(),
                                "specify the cluster: davit etcd defrag CLUSTER");
                    }
                    var defragment =
                            DefragmentEtcd.all(
                                    selected.getFirst().record().cluster(),
                                    request.getAllowDowntime(),
                                    request.getKeepHistory());
                    return PlanMessages.answer(lifecycle.run(actor, defragment), "");
                });
    }

    /** Returns the named cluster, or all that the caller may see if the name is empty. */
    private List<AcceptedCluster> select(String name) {
        var peer = Peer.current();
        if (name.isEmpty()) {
            return clusters.all().stream().filter(it -> peer.sees(it.record().cluster())).toList();
        }
        peer.requireCluster(name);
        if (!Names.isLabel(name) || clusters.find(name).isEmpty()) {
            throw Answers.refusal(
                    Status.NOT_FOUND,
                    "cannot find cluster " + Names.printable(name),
                    "run `davit clusters` to list the clusters");
        }
        return List.of(clusters.load(name));
    }

    private static List<EtcdState.Member> membersAndLearner(EtcdState etcd) {
        var members = new ArrayList<>(etcd.members());
        if (etcd instanceof EtcdState.Bootstrapped started) {
            started.change()
                    .map(EtcdState.Change::member)
                    .filter(it -> !members.contains(it))
                    .ifPresent(members::add);
        }
        return members;
    }

    static EtcdClusterStatus message(String cluster, EtcdDatabases etcd) {
        return EtcdClusterStatus.newBuilder()
                .setCluster(cluster)
                .addAllAlarms(new TreeSet<>(etcd.alarms()))
                .addAllMembers(
                        etcd.members().stream().map(EtcdMaintenanceService::message).toList())
                .build();
    }

    private static EtcdMemberStatus message(EtcdDatabases.Member member) {
        var message =
                EtcdMemberStatus.newBuilder()
                        .setHost(member.host())
                        .setError(member.error())
                        .setState(
                                switch (member.state()) {
                                    case SERVING -> "serving";
                                    case DEFRAGMENTING -> "defragmenting";
                                    case NOT_SERVING -> "not serving";
                                    case DOWN, OFFLINE -> "unreachable";
                                    case AGENT_TOO_OLD -> "unknown";
                                });
        member.storage()
                .ifPresent(it ->
                        message.setMemberId(it.memberId())
                                .setLeader(it.numbers().isLeader())
                                .setLearner(it.numbers().isLearner())
                                .setVersion(it.version())
                                .setSizeBytes(it.numbers().dbSizeBytes())
                                .setSizeInUseBytes(it.numbers().dbSizeInUseBytes())
                                .setQuotaBytes(it.numbers().dbSizeQuotaBytes())
                                .setDiskFreeBytes(it.diskFreeBytes()));
        return message.build();
    }
}
