package io.davit.controller.server.api;

import io.davit.common.NodeState;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.NodeReady;
import java.util.Map;
import java.util.TreeMap;

/** What watched probes tell, as names and values: {@code davit status -o json} has them so. */
final class ProbeText {

    private ProbeText() {}

    static Map<String, String> of(ProbeDetails details) {
        return switch (details) {
            case ProbeDetails.EtcdNumbers numbers ->
                    Map.of(
                            "has-leader", "" + numbers.hasLeader(),
                            "leader", "" + numbers.isLeader(),
                            "learner", "" + numbers.isLearner(),
                            "db-bytes", "" + numbers.dbSizeBytes(),
                            "db-in-use-bytes", "" + numbers.dbSizeInUseBytes(),
                            "db-quota-bytes", "" + numbers.dbSizeQuotaBytes());
            case ProbeDetails.Backend backend -> {
                var servers = new TreeMap<String, String>();
                backend.servers()
                        .forEach(it ->
                                servers.put(it.name(), (it.status() + " " + it.check()).strip()));
                yield servers;
            }
            case ProbeDetails.VirtualIp virtual ->
                    Map.of("address", virtual.address(), "held", "" + virtual.held());
            case ProbeDetails.Node node ->
                    Map.of(
                            "uid", node.uid(),
                            "kubelet-version", node.kubeletVersion(),
                            "ready", node.ready().status(),
                            "reason", node.ready().reason(),
                            "message", node.ready().message());
            case ProbeDetails.NodeConditions nodes -> {
                var conditions = new TreeMap<String, String>();
                nodes.ready().forEach((name, ready) -> conditions.put(name, words(ready)));
                if (conditions.size() >= NodeState.UNPAGED_LIMIT) {
                    conditions.put(
                            "(limit)",
                            "only the first %d nodes are listed"
                                    .formatted(NodeState.UNPAGED_LIMIT));
                }
                yield conditions;
            }
            case ProbeDetails.Workloads workloads -> {
                var lacking = new TreeMap<String, String>();
                workloads
                        .lacking()
                        .forEach(it ->
                                lacking.put(
                                        it.name(),
                                        "%d of %d: %s"
                                                .formatted(it.available(), it.wanted(), it.why())));
                yield lacking;
            }
            // nobody watches these: they are asked for one purpose
            case ProbeDetails.EtcdMember _,
                    ProbeDetails.EtcdStorage _,
                    ProbeDetails.Page _,
                    ProbeDetails.RequestedApis _,
                    ProbeDetails.Webhooks _,
                    ProbeDetails.PackagedCharts _,
                    ProbeDetails.HeldPods _,
                    ProbeDetails.LogLines _ ->
                    Map.of();
            case ProbeDetails.None _ -> Map.of();
        };
    }

    private static String words(NodeReady ready) {
        return ready.isTrue()
                ? "Ready"
                : "%s: %s"
                        .formatted(
                                (ready.status() + " " + ready.reason()).strip(), ready.message());
    }
}
