package io.davit.controller.server.api;

import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.ClusterReadings;
import io.davit.controller.cluster.status.Health;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.PoolSpec;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.security.access.Answers;
import io.davit.proto.operator.v1.ClusterStatus;
import io.davit.proto.operator.v1.Finding;
import io.davit.proto.operator.v1.NearestExpiry;
import io.davit.proto.operator.v1.OldestReport;
import io.davit.proto.operator.v1.PoolStatus;
import io.davit.proto.operator.v1.VirtualIpStatus;
import java.util.List;
import java.util.Optional;

/** A cluster's health in one message: per host and role, and what may still fail. */
public final class StatusMessages {

    private StatusMessages() {}

    /** The whole of it. */
    public static ClusterStatus cluster(ClusterReadings readings) {
        var cluster = readings.cluster();
        var spec = cluster.spec().cluster();
        var condition = ClusterCondition.of(readings);
        var tolerance = condition.faultTolerance();
        var message =
                ClusterStatus.newBuilder()
                        .setName(spec.name())
                        .setGeneration(cluster.spec().generation())
                        .setHealth(condition.health().text())
                        .setEtcdState(etcdState(cluster.record().etcd()))
                        .setFaultTolerance(tolerance.text())
                        .setMayLoseEtcdMembers(tolerance.spareEtcdMembers())
                        .setMayLoseServers(tolerance.spareServers())
                        .addEndpoints(readings.endpoint())
                        .setRunningOperation(readings.running().orElse(""))
                        .setProgress(readings.progress())
                        .setK3SVersion(spec.k3sVersion().toString())
                        .setEtcdVersion(spec.etcdVersion().toString())
                        .addAllFindings(
                                condition.problems().stream()
                                        .map(StatusMessages::finding)
                                        .toList());
        message.getFindingsList().forEach(finding -> message.addProblems(finding.getError()));
        spec.endpoint()
                .virtualIp()
                .ifPresent(address ->
                        message.setVirtualIp(
                                VirtualIpStatus.newBuilder()
                                        .setAddress(address)
                                        .addAllHolders(readings.virtualIpHolders())));
        condition
                .nearestExpiry()
                .ifPresent(nearest ->
                        message.setNearestExpiry(
                                NearestExpiry.newBuilder()
                                        .setHost(nearest.host())
                                        .setRole(nearest.certificate().role())
                                        .setSlot(nearest.certificate().slot())
                                        .setNotAfter(
                                                Answers.timestamp(
                                                        nearest.certificate().notAfter()))));
        condition
                .oldestReport()
                .ifPresent(oldest ->
                        message.setOldestReport(
                                OldestReport.newBuilder()
                                        .setHost(oldest.host())
                                        .setAge(HostMessages.duration(oldest.age()))));
        spec.pools().forEach(pool -> message.addPools(pool(pool, readings)));
        var hosts = new HostMessages(readings);
        spec.hosts().forEach(host -> message.addHosts(hosts.host(host)));
        if (condition.health() == Health.WAITING_FOR_CNI) {
            message.addAllNextSteps(nextSteps(spec));
        }
        return message.build();
    }

    /** Of what is wrong beside the roles, with what a person can do. */
    static Finding finding(io.davit.controller.cluster.status.Finding found) {
        return Finding.newBuilder()
                .setHost(found.host())
                .setError(found.text())
                .setCause(found.cause())
                .setRemedy(found.remedy())
                .setSeverity(found.severity().text())
                .build();
    }

    private static PoolStatus pool(PoolSpec pool, ClusterReadings readings) {
        var cluster = readings.cluster();
        var members =
                cluster.spec().cluster().hosts().stream()
                        .filter(host -> host.pool().equals(Optional.of(pool.name())))
                        .count();
        var leaving =
                cluster.bindings().leaving(cluster.spec().cluster()).stream()
                        .filter(name -> name.matches(pool.name() + "-[0-9a-f]{8}"))
                        .count();
        return PoolStatus.newBuilder()
                .setName(pool.name())
                .setMembers((int) (members + leaving))
                .setLeaving((int) leaving)
                .setMax(pool.max())
                .build();
    }

    private static List<String> nextSteps(ClusterSpec spec) {
        return List.of(
                "davit kubeconfig %s --merge --use".formatted(spec.name()),
                "install a CNI plugin for the Pod network %s, for example: cilium install --set ipam.operator.clusterPoolIPv4PodCIDRList=%s"
                        .formatted(
                                String.join(", ", spec.network().clusterCidrs()),
                                spec.network().clusterCidrs().getFirst()),
                "`davit status %s` reports healthy when the nodes are Ready"
                        .formatted(spec.name()));
    }

    private static String etcdState(EtcdState state) {
        return switch (state) {
            case EtcdState.None _ -> "not begun";
            case EtcdState.Bootstrapping _ -> "starting for the first time";
            case EtcdState.Bootstrapped _ -> "established";
        };
    }
}
