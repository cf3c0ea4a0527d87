package io.davit.controller.fleet.session;

import io.davit.common.Names;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.ListedMember;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.common.ProbeDetails.Server;
import io.davit.proto.agent.v1.EtcdMember;
import io.davit.proto.agent.v1.EtcdNumbers;
import io.davit.proto.agent.v1.EtcdStorage;
import io.davit.proto.agent.v1.Node;
import io.davit.proto.agent.v1.NodeCondition;
import io.davit.proto.agent.v1.NodeConditions;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What probes tell, as our own types, bounded and printable whatever a host sends: what is out of
 * bounds counts as not said, and the rest stays.
 */
final class ProbeFromWire {

    private static final int MOST_ENTRIES = 1_000;
    private static final long LARGEST_NUMBER = 1_000_000_000_000_000_000L;

    private ProbeFromWire() {}

    /** A reading with too many entries fails, because a plan must not rest on part of a list. */
    static ProbeReading reading(io.davit.proto.agent.v1.ProbeReading message) {
        long entries = ForeignMessage.elements(message.getDetails());
        if (entries > MOST_ENTRIES) {
            return new ProbeReading(
                    message.getRole(),
                    message.getProbe(),
                    false,
                    "the reply has %d entries; the limit is %d".formatted(entries, MOST_ENTRIES),
                    ProbeDetails.NONE);
        }
        return new ProbeReading(
                message.getRole(),
                message.getProbe(),
                message.getOk(),
                message.getError(),
                details(
                        FirstReleaseAgents.details(
                                message.getProbe(),
                                message.getDetails(),
                                message.getTextDetailsMap())));
    }

    static ProbeDetails details(io.davit.proto.agent.v1.ProbeDetails message) {
        return switch (message.getKindCase()) {
            case ETCD_NUMBERS -> numbers(message.getEtcdNumbers());
            case ETCD_MEMBER -> member(message.getEtcdMember());
            case ETCD_STORAGE -> storage(message.getEtcdStorage());
            case BACKEND ->
                    new ProbeDetails.Backend(
                            entries(
                                    message.getBackend().getServersList(),
                                    it ->
                                            new Server(
                                                    Names.printable(it.getName()),
                                                    it.getUp(),
                                                    it.getStatus(),
                                                    it.getCheck()),
                                    it -> !it.name().isEmpty()));
            case VIRTUAL_IP ->
                    new ProbeDetails.VirtualIp(
                            Names.printable(message.getVirtualIp().getAddress()),
                            message.getVirtualIp().getHeld());
            case NODE -> node(message.getNode());
            case NODE_CONDITIONS -> conditions(message.getNodeConditions());
            case NODE_STATES ->
                    new ProbeDetails.NodeStates(
                            entries(
                                    message.getNodeStates().getNodesList(),
                                    it ->
                                            new NodeState(
                                                    Names.printable(it.getName()),
                                                    Names.printable(it.getUid()),
                                                    it.getUnschedulable(),
                                                    Names.printable(it.getCordonedBy()),
                                                    Names.printable(it.getLabelsAndTaints()),
                                                    Names.printable(it.getReady()),
                                                    Names.printable(it.getKubeletVersion())),
                                    it -> !it.name().isEmpty() && !it.uid().isEmpty()),
                            message.getNodeStates().getNextPage());
            case WORKLOADS ->
                    new ProbeDetails.Workloads(
                            entries(
                                    message.getWorkloads().getLackingList(),
                                    it ->
                                            new ProbeDetails.Workload(
                                                    Names.printable(it.getName()),
                                                    Math.max(0, it.getAvailable()),
                                                    Math.max(0, it.getWanted()),
                                                    it.getWhy(),
                                                    Duration.ofSeconds(
                                                            Math.max(0, it.getSeconds()))),
                                    it -> !it.name().isEmpty()));
            case REQUESTED_APIS -> ClusterFromWire.requestedApis(message.getRequestedApis());
            case WEBHOOKS -> ClusterFromWire.webhooks(message.getWebhooks());
            case PACKAGED_CHARTS -> ClusterFromWire.packagedCharts(message.getPackagedCharts());
            case HELD_PODS -> ClusterFromWire.heldPods(message.getHeldPods());
            case PERSISTENT_VOLUMES ->
                    VolumesFromWire.persistentVolumes(message.getPersistentVolumes());
            case LOCAL_DATA -> VolumesFromWire.localData(message.getLocalData());
            case LOG_LINES ->
                    new ProbeDetails.LogLines(FromWire.lines(message.getLogLines().getLinesList()));
            case KIND_NOT_SET -> ProbeDetails.NONE;
        };
    }

    private static ProbeDetails.EtcdNumbers numbers(EtcdNumbers message) {
        return new ProbeDetails.EtcdNumbers(
                message.getHasLeader(),
                message.getIsLeader(),
                message.getIsLearner(),
                number(message.getDbSizeBytes()),
                number(message.getDbSizeInUseBytes()),
                number(message.getDbSizeQuotaBytes()));
    }

    private static ProbeDetails storage(EtcdStorage message) {
        return new ProbeDetails.EtcdStorage(
                numbers(message.getNumbers()),
                message.getDefragmenting(),
                number(message.getDefragmentations()),
                number(message.getDiskFreeBytes()),
                Names.printable(message.getMemberId()),
                Names.printable(message.getVersion()),
                number(message.getRevision()),
                entries(message.getAlarmsList(), Names::printable, it -> !it.isEmpty()));
    }

    private static ProbeDetails member(EtcdMember message) {
        return new ProbeDetails.EtcdMember(
                Names.printable(message.getMemberId()),
                Names.printable(message.getLeaderId()),
                message.getIsLearner(),
                number(message.getRaftIndex()),
                number(message.getDbSizeBytes()),
                message.getServedRead(),
                entries(
                        message.getMembersList(),
                        it ->
                                new ListedMember(
                                        Names.printable(it.getId()),
                                        Names.printable(it.getName()),
                                        it.getIsLearner()),
                        it -> !it.id().isEmpty()),
                Names.printable(message.getDowngradeTo()));
    }

    private static ProbeDetails node(Node message) {
        return new ProbeDetails.Node(
                Names.printable(message.getUid()),
                Names.printable(message.getKubeletVersion()),
                ready(message.getReady()));
    }

    private static NodeReady ready(NodeCondition message) {
        return new NodeReady(message.getStatus(), message.getReason(), message.getMessage());
    }

    private static ProbeDetails conditions(NodeConditions message) {
        var nodes = new TreeMap<String, NodeReady>();
        message.getReadyMap().entrySet().stream()
                .limit(MOST_ENTRIES)
                .forEach(it -> nodes.put(Names.printable(it.getKey()), ready(it.getValue())));
        return new ProbeDetails.NodeConditions(nodes);
    }

    static <M, T> List<T> entries(List<M> messages, Function<M, T> read, Predicate<T> named) {
        return messages.stream().limit(MOST_ENTRIES).map(read).filter(named).toList();
    }

    /** Unsigned on the wire: what is too large comes as a negative one. */
    private static long number(long said) {
        return said < 0 || said >= LARGEST_NUMBER ? 0 : said;
    }
}
