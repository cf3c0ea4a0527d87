package io.davit.agent.health;

import io.davit.agent.system.Printable;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.Backend;
import io.davit.proto.agent.v1.BackendServer;
import io.davit.proto.agent.v1.EtcdMember;
import io.davit.proto.agent.v1.EtcdNumbers;
import io.davit.proto.agent.v1.ListedMember;
import io.davit.proto.agent.v1.LogLines;
import io.davit.proto.agent.v1.Node;
import io.davit.proto.agent.v1.NodeCondition;
import io.davit.proto.agent.v1.NodeConditions;
import io.davit.proto.agent.v1.NodeStates;
import io.davit.proto.agent.v1.VirtualIp;
import io.davit.proto.agent.v1.Workload;
import io.davit.proto.agent.v1.Workloads;

/**
 * What probes tell, as messages. What peers say is shown to people: nothing of it is a terminal
 * escape, nothing is endless.
 */
public final class ProbeToWire {

    private static final int LONGEST_TEXT = 300;

    private ProbeToWire() {}

    /** A reading that was asked for. */
    public static io.davit.proto.agent.v1.ProbeReading reading(
            String role, String probe, ProbeReading reading) {
        return io.davit.proto.agent.v1.ProbeReading.newBuilder()
                .setRole(role)
                .setProbe(probe)
                .setOk(reading.ok())
                .setError(reading.error())
                .setDetails(details(reading.details()))
                .build();
    }

    static io.davit.proto.agent.v1.ProbeDetails details(ProbeDetails details) {
        var message = io.davit.proto.agent.v1.ProbeDetails.newBuilder();
        switch (details) {
            case ProbeDetails.None _ -> {}
            case ProbeDetails.EtcdNumbers numbers -> message.setEtcdNumbers(numbers(numbers));
            case ProbeDetails.EtcdMember member -> message.setEtcdMember(member(member));
            case ProbeDetails.Backend backend -> message.setBackend(backend(backend));
            case ProbeDetails.VirtualIp virtual ->
                    message.setVirtualIp(
                            VirtualIp.newBuilder()
                                    .setAddress(text(virtual.address()))
                                    .setHeld(virtual.held()));
            case ProbeDetails.Node node ->
                    message.setNode(
                            Node.newBuilder()
                                    .setUid(text(node.uid()))
                                    .setKubeletVersion(text(node.kubeletVersion()))
                                    .setReady(condition(node.ready())));
            case ProbeDetails.NodeConditions nodes -> message.setNodeConditions(conditions(nodes));
            case ProbeDetails.NodeStates nodes -> message.setNodeStates(states(nodes));
            case ProbeDetails.Workloads workloads ->
                    message.setWorkloads(
                            Workloads.newBuilder()
                                    .addAllLacking(
                                            workloads.lacking().stream()
                                                    .map(ProbeToWire::workload)
                                                    .toList()));
            case ProbeDetails.RequestedApis requested ->
                    message.setRequestedApis(ClusterToWire.requestedApis(requested));
            case ProbeDetails.Webhooks webhooks ->
                    message.setWebhooks(ClusterToWire.webhooks(webhooks));
            case ProbeDetails.PackagedCharts charts ->
                    message.setPackagedCharts(ClusterToWire.packagedCharts(charts));
            case ProbeDetails.HeldPods pods -> message.setHeldPods(ClusterToWire.heldPods(pods));
            case ProbeDetails.PersistentVolumes volumes ->
                    message.setPersistentVolumes(VolumesToWire.persistentVolumes(volumes));
            case ProbeDetails.LocalData data -> message.setLocalData(VolumesToWire.localData(data));
            case ProbeDetails.LogLines log ->
                    message.setLogLines(
                            LogLines.newBuilder()
                                    .addAllLines(
                                            log.lines().stream().map(ProbeToWire::text).toList()));
        }
        return message.build();
    }

    private static EtcdNumbers numbers(ProbeDetails.EtcdNumbers numbers) {
        return EtcdNumbers.newBuilder()
                .setHasLeader(numbers.hasLeader())
                .setIsLeader(numbers.isLeader())
                .setIsLearner(numbers.isLearner())
                .setDbSizeBytes(numbers.dbSizeBytes())
                .setDbSizeInUseBytes(numbers.dbSizeInUseBytes())
                .setDbSizeQuotaBytes(numbers.dbSizeQuotaBytes())
                .build();
    }

    private static EtcdMember member(ProbeDetails.EtcdMember member) {
        var message =
                EtcdMember.newBuilder()
                        .setMemberId(text(member.memberId()))
                        .setLeaderId(text(member.leaderId()))
                        .setIsLearner(member.isLearner())
                        .setRaftIndex(member.raftIndex())
                        .setDbSizeBytes(member.dbSizeBytes())
                        .setDowngradeTo(member.downgradeTo())
                        .setServedRead(member.servedRead());
        for (ProbeDetails.ListedMember listed : member.members()) {
            message.addMembers(
                    ListedMember.newBuilder()
                            .setId(text(listed.id()))
                            .setName(text(listed.name()))
                            .setIsLearner(listed.isLearner()));
        }
        return message.build();
    }

    private static Backend backend(ProbeDetails.Backend backend) {
        var message = Backend.newBuilder();
        for (ProbeDetails.Server server : backend.servers()) {
            message.addServers(
                    BackendServer.newBuilder()
                            .setName(text(server.name()))
                            .setUp(server.up())
                            .setStatus(text(server.status()))
                            .setCheck(text(server.check())));
        }
        return message.build();
    }

    private static NodeCondition condition(ProbeDetails.NodeReady condition) {
        return NodeCondition.newBuilder()
                .setStatus(text(condition.status()))
                .setReason(text(condition.reason()))
                .setMessage(text(condition.message()))
                .build();
    }

    private static NodeConditions conditions(ProbeDetails.NodeConditions nodes) {
        var message = NodeConditions.newBuilder();
        nodes.ready().forEach((name, ready) -> message.putReady(text(name), condition(ready)));
        return message.build();
    }

    private static NodeStates states(ProbeDetails.NodeStates nodes) {
        var message = NodeStates.newBuilder().setNextPage(nodes.nextPage());
        for (NodeState node : nodes.nodes()) {
            message.addNodesBuilder()
                    .setName(text(node.name()))
                    .setUid(text(node.uid()))
                    .setUnschedulable(node.unschedulable())
                    .setCordonedBy(text(node.cordonedBy()))
                    .setLabelsAndTaints(text(node.labelsAndTaints()))
                    .setReady(text(node.ready()))
                    .setKubeletVersion(text(node.kubeletVersion()));
        }
        return message.build();
    }

    private static Workload workload(ProbeDetails.Workload workload) {
        return Workload.newBuilder()
                .setName(text(workload.name()))
                .setAvailable(workload.available())
                .setWanted(workload.wanted())
                .setWhy(text(workload.why()))
                .setSeconds((int) Math.min(workload.lasting().toSeconds(), Integer.MAX_VALUE))
                .build();
    }

    static String text(String foreign) {
        return Printable.line(foreign, LONGEST_TEXT);
    }
}
