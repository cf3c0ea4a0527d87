package io.davit.controller.state.migration;

import static io.davit.controller.state.migration.JsonEdits.child;
import static io.davit.controller.state.migration.JsonEdits.take;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts format 4 to format 5, in which an agent upgrade is an operation with a step per host.
 */
final class ToFormat5 implements Migration {

    private static final String OPERATION =
            """
            {"cluster": "", "generation": 0, "round": 0, "outsideEnvelope": [], "next": [],
             "envelope": {"generation": 0, "bindings": {}, "effects": [], "destructiveIds": []},
             "approval": {"intent": {"kind": "UpgradeAgents"}, "allowDowntime": false,
               "forceDrain": false, "eraseVolumes": false, "unreachableHosts": [],
               "leastVersions": {"agentToken": 0, "serverCredentials": 0}}}
            """;
    private static final String STEP =
            """
            {"remedy": "", "step": {"host": "", "hostId": null, "role": "agent",
              "work": {"kind": "UpgradeAgent"}, "reason": {"why": "ASKED", "note": ""},
              "dependsOn": [], "effect": "NONE", "downtime": "", "deadline": "PT45M",
              "knownAfter": [], "faultTolerance": ""}}
            """;
    private static final Map<String, String> STEP_STATES =
            Map.of(
                    "SENT", "RUNNING",
                    "DONE", "CHANGED",
                    "RETURNED", "FAILED",
                    "REFUSED", "BLOCKED",
                    "LOST", "UNKNOWN",
                    "AWAY", "LEFT_OUT");

    @Override
    public void apply(Documents state) {
        move(state, "agent-upgrade-host", "operation-step", (_, host) -> toStep(host));
        move(state, "agent-upgrade", "operation", ToFormat5::toOperation);
    }

    /** Converts and moves each document. An ID that an operation already has gets a prefix. */
    private static void move(
            Documents state, String from, String to, BiConsumer<String, ObjectNode> convert) {
        state.forEach(
                from,
                (id, content) -> {
                    boolean taken =
                            state.find("operation", id.replaceFirst("/.*", "")).isPresent()
                                    || state.find(to, id).isPresent();
                    String free = taken ? "agents-" + id : id;
                    convert.accept(free, content);
                    state.put(to, free, content);
                    state.remove(from, id);
                });
    }

    private static void toOperation(String id, ObjectNode upgrade) {
        upgrade.put("id", id).setAll(JsonMapper.shared().readTree(OPERATION).asObject());
        boolean cancelling = upgrade.path("state").asString().equals("CANCELLING");
        var intent = child(child(upgrade, "approval"), "intent").put("cancelled", cancelling);
        List.of("version", "again", "health").forEach(it -> intent.set(it, take(upgrade, it)));
        if (cancelling) {
            upgrade.put("state", "RUNNING");
        }
    }

    private static void toStep(ObjectNode host) {
        host.setAll(JsonMapper.shared().readTree(STEP).asObject());
        var step = child(host, "step").put("id", "agent/" + host.path("position").asInt());
        var work = child(step, "work");
        List.of("hostId", "name", "cluster", "position", "batch", "target")
                .forEach(it -> work.set(it, take(host, it)));
        child(work, "target").remove(List.of("arch", "builtIn"));
        work.putObject("from")
                .set("version", take(host, "fromVersion"))
                .set("build", take(host, "fromBuild"))
                .set("healthyProbes", take(host, "healthyProbes"))
                .set("epoch", take(host, "epoch"));
        String state = host.path("state").asString();
        host.put("state", STEP_STATES.getOrDefault(state, state));
    }
}
