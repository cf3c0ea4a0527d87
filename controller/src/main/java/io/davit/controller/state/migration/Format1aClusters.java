package io.davit.controller.state.migration;

import static io.davit.controller.state.migration.JsonEdits.child;
import static io.davit.controller.state.migration.JsonEdits.each;
import static io.davit.controller.state.migration.JsonEdits.rename;
import static io.davit.controller.state.migration.JsonEdits.take;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts the clusters, operations and steps of form 1a to form 1b. */
final class Format1aClusters {

    private static final Map<String, String> ETCD_KINDS =
            Map.of("Begun", "Bootstrapping", "Done", "Bootstrapped");

    private static final Map<String, String> FIRST_SERVER_KINDS =
            Map.of("Chosen", "Starting", "Done", "Started");

    private static final Map<String, String> WORK_KINDS =
            Map.of(
                    "MarkEtcdBegun", "MarkEtcdBootstrapping",
                    "MarkEtcdDone", "MarkEtcdBootstrapped",
                    "MarkFirstServer", "MarkFirstServerStarting",
                    "MarkFirstServerDone", "MarkFirstServerStarted");

    private Format1aClusters() {}

    static void cluster(ObjectNode cluster) {
        cluster.putNull("pausedOperation");
        ObjectNode record = child(cluster, "record");
        record.putObject("restored").put("times", 0).put("revision", 0).put("serverToken", 0);
        renameKind(child(record, "firstServer"), FIRST_SERVER_KINDS);
        ObjectNode etcd = child(record, "etcd");
        addDataDirectories(etcd);
        if (renameKind(etcd, ETCD_KINDS).equals("Bootstrapped")) {
            etcd.putNull("change");
        }
    }

    static void operation(ObjectNode operation) {
        rename(operation, Map.of("consent", "approval"));
        ObjectNode approval = child(operation, "approval");
        rename(
                approval,
                Map.of(
                        "downtime", "allowDowntime",
                        "unreachable", "unreachableHosts",
                        "only", "onlyHosts"));
        approval.putObject("leastVersions")
                .put("agentToken", take(approval, "agentToken").asInt())
                .put("serverCredentials", 0);
        approval.put("certificatesOnly", false).putNull("restore").putNull("reboot");
        operation.putArray("next");
        each(operation, "outsideEnvelope", Format1aClusters::step);
    }

    static void step(ObjectNode step) {
        ObjectNode work = child(step, "work");
        switch (renameKind(work, WORK_KINDS)) {
            case "EnsureService" -> work.put("wholeCluster", false);
            case "MarkEtcdBootstrapping" -> addDataDirectories(work);
            case "RotateAgentToken" -> rename(work, Map.of("without", "excludedHosts"));
            default -> {}
        }
    }

    /**
     * Returns the host id for each {@code ROLE/NAME} that was in the cluster when a snapshot was
     * taken. Form 1a has the hosts in the operation that took the snapshot, and their roles, which
     * could not change, in the cluster. A host that has left since counts as a worker, so that a
     * restore deletes its Node.
     */
    static ObjectNode joinedAt(Documents state, ObjectNode snapshot) {
        String cluster = snapshot.path("cluster").asString();
        Collection<String> joinedNow =
                state.find("cluster", cluster)
                        .or(() -> state.find("cluster-ended", cluster))
                        .map(it -> it.at("/record/joined").propertyNames())
                        .orElse(List.of());
        JsonNode hostsThen =
                state.find("operation", snapshot.path("name").asString())
                        .map(it -> it.at("/envelope/bindings"))
                        .orElse(snapshot.objectNode());
        ObjectNode joined = snapshot.objectNode();
        for (var host : hostsThen.properties()) {
            String suffix = "/" + host.getKey();
            List<String> keys = joinedNow.stream().filter(it -> it.endsWith(suffix)).toList();
            for (String key : keys.isEmpty() ? List.of("worker" + suffix) : keys) {
                joined.set(key, host.getValue());
            }
        }
        return joined;
    }

    /** Release 6719f907 derived a member's data directory; later releases store it. */
    private static void addDataDirectories(ObjectNode etcd) {
        each(
                etcd,
                "members",
                member ->
                        member.put(
                                "dataDirectory",
                                etcd.path("incarnation").asString()
                                        + "-"
                                        + member.path("hostId").asString()));
    }

    /** Returns the new kind. */
    private static String renameKind(ObjectNode choice, Map<String, String> kinds) {
        String old = choice.path("kind").asString();
        String kind = kinds.getOrDefault(old, old);
        choice.put("kind", kind);
        return kind;
    }
}
