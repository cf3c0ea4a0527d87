package io.davit.controller.state.migration;

import static io.davit.controller.state.migration.JsonEdits.child;
import static io.davit.controller.state.migration.JsonEdits.rename;
import static io.davit.controller.state.migration.JsonEdits.take;

import io.davit.common.Digests;
import io.davit.common.Pem;
import java.security.cert.CertificateEncodingException;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the state of release 6719f907 to that of release 147a85a3.
 *
 * <p>Audit rows and sealed secrets stay valid: a row's MAC covers its values and not their names,
 * and a secret is bound to its key, which does not change.
 */
final class Format1aTo1b {

    private static final Map<String, String> RENAMED_TABLES =
            Map.of(
                    "reign", "epoch",
                    "agent-token", "k3s-agent-token",
                    "agents-upgrade", "agent-upgrade",
                    "agents-upgrade-host", "agent-upgrade-host",
                    "imported", "imported-release",
                    "published", "published-files",
                    "version-choice", "chosen-version");

    /** By the new name of the table: old field name to new field name. */
    private static final Map<String, Map<String, String>> RENAMED_FIELDS =
            Map.ofEntries(
                    Map.entry("agent-package", Map.of("own", "builtIn")),
                    Map.entry(
                            "agent-upgrade-host",
                            Map.of(
                                    "shown",
                                    "name",
                                    "place",
                                    "position",
                                    "probes",
                                    "healthyProbes")),
                    Map.entry("artifact-change", Map.of("what", "change", "by", "operator")),
                    Map.entry(
                            "audit",
                            Map.of(
                                    "seq", "sequence",
                                    "ts", "at",
                                    "ip", "address",
                                    "argsDigest", "argumentsSha256",
                                    "prev", "previousMac")),
                    Map.entry("audit-head", Map.of("seq", "sequence")),
                    Map.entry(
                            "chosen-version",
                            Map.of("beside", "k3sVersion", "note", "reason", "at", "chosenAt")),
                    Map.entry(
                            "cluster-material",
                            Map.of("at", "createdAt", "openValues", "publicValues")),
                    Map.entry("cluster-spec", Map.of("yaml", "specYaml")),
                    Map.entry("epoch", Map.of("epoch", "number")),
                    Map.entry(
                            "imported-release",
                            Map.of("bundle", "bundleSha256", "at", "importedAt")),
                    Map.entry("k3s-agent-token", Map.of("without", "excludedHosts")),
                    Map.entry("known-versions", Map.of("place", "source", "at", "askedAt")),
                    Map.entry("operation-decision", Map.of("what", "decision", "by", "operator")),
                    Map.entry("operator", Map.of("serials", "certificateSerials")),
                    Map.entry("pool-member", Map.of("host", "hostId")),
                    Map.entry("token-rate", Map.of("left", "joinsLeft")));

    private static final List<String> TABLES_WITH_HOST_IDS =
            List.of("cluster", "cluster-ended", "operation", "operation-step", "pool-member");

    /** Indexed by the "badness" of a cluster in form 1a. */
    private static final List<String> HEALTH = List.of("HEALTHY", "DEGRADED", "DOWN");

    private Format1aTo1b() {}

    static void convert(Documents state) {
        RENAMED_TABLES.forEach(state::renameTable);
        RENAMED_FIELDS.forEach((table, names) -> state.update(table, it -> rename(it, names)));
        TABLES_WITH_HOST_IDS.forEach(table -> state.update(table, Format1aTo1b::unwrapHostIds));
        state.update("agent-upgrade", Format1aTo1b::agentUpgrade);
        state.update(
                "agent-upgrade-host", it -> rename(child(it, "target"), Map.of("own", "builtIn")));
        // An empty list gives the operator rights in all clusters, which every operator had.
        state.update("operator", it -> it.putArray("clusters"));
        state.update("cluster", Format1aClusters::cluster);
        state.update("cluster-ended", Format1aClusters::cluster);
        state.update("operation", Format1aClusters::operation);
        state.update("operation-step", it -> Format1aClusters.step(child(it, "step")));
        certificates(state);
        state.update("etcd-snapshot", it -> snapshot(state, it));
    }

    /** Replaces each {@code {"value": ID}}, at any depth, with the id. */
    private static JsonNode unwrapHostIds(JsonNode node) {
        if (node.size() == 1 && node.path("value").isString()) {
            return node.path("value");
        }
        if (node instanceof ObjectNode object) {
            object.properties().forEach(it -> it.setValue(unwrapHostIds(it.getValue())));
        } else if (node instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, unwrapHostIds(array.path(i)));
            }
        }
        return node;
    }

    private static void agentUpgrade(ObjectNode upgrade) {
        ObjectNode health = upgrade.putObject("health");
        take(upgrade, "badness")
                .properties()
                .forEach(it -> health.put(it.getKey(), HEALTH.get(it.getValue().asInt())));
    }

    /**
     * Form 1a has no digests of certificates. It stores the certificates of hosts, so their digests
     * can be computed. The others get an empty digest.
     */
    private static void certificates(Documents state) {
        state.update("certificate", it -> it.put("sha256", "").put("trust", 1));
        state.forEach(
                "host",
                (_, host) -> {
                    if (host.path("certificatePem").isString()) {
                        addDigest(state, host.path("certificatePem").asString());
                    }
                });
    }

    private static void addDigest(Documents state, String chainPem) {
        var leaf = Pem.certificates(chainPem).getFirst();
        String serial = leaf.getSerialNumber().toString(16);
        try {
            String digest = Digests.sha256Hex(leaf.getEncoded());
            state.find("certificate", serial)
                    .ifPresent(it -> state.put("certificate", serial, it.put("sha256", digest)));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode certificate " + serial, e);
        }
    }

    /** Release 6719f907 could neither import a snapshot nor rotate the server token. */
    private static void snapshot(Documents state, ObjectNode snapshot) {
        snapshot.put("imported", false);
        child(snapshot, "origin")
                .put("serverToken", 1)
                .set("joined", Format1aClusters.joinedAt(state, snapshot));
    }
}
