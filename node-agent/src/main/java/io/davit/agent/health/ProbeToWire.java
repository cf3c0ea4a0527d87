package io.davit.agent.health;

import io.davit.agent.system.Printable;
import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.EtcdMember;
import io.davit.proto.agent.v1.EtcdNumbers;
import io.davit.proto.agent.v1.EtcdStorage;
import io.davit.proto.agent.v1.LocalPathKind;
import io.davit.proto.agent.v1.NodeCondition;

/**
 * Converts probe results to messages. Text from peers is shortened, and its control characters are
 * escaped.
 */
public final class ProbeToWire {

    private static final int LONGEST_TEXT = 300;

    private ProbeToWire() {}

    /** Converts a reading that the controller requested. */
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
            case ProbeDetails.EtcdNumbers it -> numbers(it, message.getEtcdNumbersBuilder());
            case ProbeDetails.EtcdStorage it -> storage(it, message.getEtcdStorageBuilder());
            case ProbeDetails.EtcdMember it -> member(it, message.getEtcdMemberBuilder());
            case ProbeDetails.VirtualIp it ->
                    message.getVirtualIpBuilder().setAddress(text(it.address())).setHeld(it.held());
            case ProbeDetails.Node it ->
                    message.getNodeBuilder()
                            .setUid(text(it.uid()))
                            .setKubeletVersion(text(it.kubeletVersion()))
                            .setReady(condition(it.ready()));
            case ProbeDetails.NodeConditions nodes -> {
                var list = message.getNodeConditionsBuilder();
                nodes.ready().forEach((name, it) -> list.putReady(text(name), condition(it)));
            }
            case ProbeDetails.Backend backend -> {
                var list = message.getBackendBuilder();
                for (var it : backend.servers()) {
                    list.addServersBuilder()
                            .setName(text(it.name()))
                            .setUp(it.up())
                            .setStatus(text(it.status()))
                            .setCheck(text(it.check()));
                }
            }
            case ProbeDetails.NodeStates page -> {
                var list = message.getNodeStatesBuilder().setNextPage(page.nextPage());
                for (var it : page.nodes()) {
                    list.addNodesBuilder()
                            .setName(text(it.name()))
                            .setUid(text(it.uid()))
                            .setUnschedulable(it.unschedulable())
                            .setCordonedBy(text(it.cordonedBy()))
                            .setLabelsAndTaints(text(it.labelsAndTaints()))
                            .setReady(text(it.ready()))
                            .setKubeletVersion(text(it.kubeletVersion()));
                }
            }
            case ProbeDetails.Workloads workloads -> {
                var list = message.getWorkloadsBuilder();
                for (var it : workloads.lacking()) {
                    list.addLackingBuilder()
                            .setName(text(it.name()))
                            .setAvailable(it.available())
                            .setWanted(it.wanted())
                            .setWhy(text(it.why()))
                            .setSeconds(
                                    (int) Math.min(it.lasting().toSeconds(), Integer.MAX_VALUE));
                }
            }
            case ProbeDetails.RequestedApis requested -> {
                var list = message.getRequestedApisBuilder();
                for (var it : requested.apis()) {
                    list.addApisBuilder()
                            .setGroupVersion(text(it.groupVersion()))
                            .setResource(text(it.resource()))
                            .setRemovedRelease(text(it.removedRelease()));
                }
            }
            case ProbeDetails.Webhooks webhooks -> {
                var list = message.getWebhooksBuilder();
                for (var it : webhooks.webhooks()) {
                    list.addWebhooksBuilder()
                            .setConfiguration(text(it.configuration()))
                            .setName(text(it.name()))
                            .setService(text(it.service()))
                            .setOnlyNode(text(it.onlyNode()))
                            .setAskedAboutSystemPods(it.askedAboutSystemPods());
                }
            }
            case ProbeDetails.PackagedCharts charts -> {
                var list = message.getPackagedChartsBuilder();
                for (var it : charts.charts()) {
                    list.addChartsBuilder().setName(text(it.name())).setOwnValues(it.ownValues());
                }
            }
            case ProbeDetails.HeldPods held -> {
                var list = message.getHeldPodsBuilder();
                for (var it : held.pods()) {
                    list.addPodsBuilder()
                            .setPod(text(it.pod()))
                            .setBudget(text(it.budget()))
                            .setWanted(it.wanted())
                            .setPods(it.pods());
                }
            }
            case ProbeDetails.PersistentVolumes page -> {
                var list = message.getPersistentVolumesBuilder().setNextPage(page.nextPage());
                for (var it : page.volumes()) {
                    list.addVolumesBuilder()
                            .setName(text(it.name()))
                            .setPath(text(it.path()))
                            .setNode(text(it.node()))
                            .setClaim(text(it.claim()))
                            .setReclaimPolicy(text(it.reclaimPolicy()))
                            .setCapacity(text(it.capacity()))
                            .setEphemeral(it.ephemeral());
                }
            }
            case ProbeDetails.LocalData page -> {
                var list = message.getLocalDataBuilder().setNextPage(page.nextPage());
                for (var it : page.paths()) {
                    list.addPathsBuilder()
                            .setPath(text(it.path()))
                            .setSizeBytes(it.sizeBytes())
                            .setSizeIsPartial(it.sizeIsPartial())
                            .setKind(kind(it.kind()));
                }
            }
            case ProbeDetails.LogLines log ->
                    message.getLogLinesBuilder()
                            .addAllLines(log.lines().stream().map(ProbeToWire::text).toList());
        }
        return message.build();
    }

    private static void numbers(ProbeDetails.EtcdNumbers it, EtcdNumbers.Builder message) {
        message.setHasLeader(it.hasLeader())
                .setIsLeader(it.isLeader())
                .setIsLearner(it.isLearner())
                .setDbSizeBytes(it.dbSizeBytes())
                .setDbSizeInUseBytes(it.dbSizeInUseBytes())
                .setDbSizeQuotaBytes(it.dbSizeQuotaBytes());
    }

    private static void storage(ProbeDetails.EtcdStorage storage, EtcdStorage.Builder message) {
        numbers(storage.numbers(), message.getNumbersBuilder());
        message.setDefragmenting(storage.defragmenting())
                .setDefragmentations(storage.defragmentations())
                .setDiskFreeBytes(storage.diskFreeBytes())
                .setMemberId(text(storage.memberId()))
                .setVersion(text(storage.version()))
                .setRevision(storage.revision())
                .addAllAlarms(storage.alarms());
    }

    private static void member(ProbeDetails.EtcdMember member, EtcdMember.Builder message) {
        message.setMemberId(text(member.memberId()))
                .setLeaderId(text(member.leaderId()))
                .setIsLearner(member.isLearner())
                .setRaftIndex(member.raftIndex())
                .setDbSizeBytes(member.dbSizeBytes())
                .setDowngradeTo(member.downgradeTo())
                .setServedRead(member.servedRead());
        for (var it : member.members()) {
            message.addMembersBuilder()
                    .setId(text(it.id()))
                    .setName(text(it.name()))
                    .setIsLearner(it.isLearner());
        }
    }

    private static NodeCondition condition(ProbeDetails.NodeReady ready) {
        return NodeCondition.newBuilder()
                .setStatus(text(ready.status()))
                .setReason(text(ready.reason()))
                .setMessage(text(ready.message()))
                .build();
    }

    private static LocalPathKind kind(ProbeDetails.LocalPath.Kind kind) {
        return switch (kind) {
            case VOLUME -> LocalPathKind.LOCAL_PATH_KIND_VOLUME;
            case ADDED_FILE -> LocalPathKind.LOCAL_PATH_KIND_ADDED_FILE;
            case EXTERNAL -> LocalPathKind.LOCAL_PATH_KIND_EXTERNAL;
        };
    }

    private static String text(String foreign) {
        return Printable.line(foreign, LONGEST_TEXT);
    }
}
