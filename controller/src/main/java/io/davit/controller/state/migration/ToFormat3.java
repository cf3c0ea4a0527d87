package io.davit.controller.state.migration;

import static io.davit.controller.state.migration.JsonEdits.child;
import static io.davit.controller.state.migration.JsonEdits.take;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts format 2 to format 3, in which an operation stores its kind as an intent. */
final class ToFormat3 implements Migration {

    @Override
    public void apply(Documents state) {
        state.update("operation", it -> replaceModes(child(it, "approval")));
    }

    /**
     * Replaces the six mode fields with an intent, in the order in which the planner tested them.
     */
    private static void replaceModes(ObjectNode approval) {
        JsonNode snapshot = take(approval, "snapshot");
        JsonNode certificatesOnly = take(approval, "certificatesOnly");
        JsonNode takeDown = take(approval, "takeDown");
        JsonNode reboot = take(approval, "reboot");
        JsonNode restore = take(approval, "restore");
        JsonNode onlyHosts = take(approval, "onlyHosts");
        ObjectNode intent = approval.putObject("intent");
        if (!snapshot.isNull()) {
            intent.put("kind", "Snapshot").setAll(snapshot.asObject());
        } else if (certificatesOnly.asBoolean()) {
            intent.put("kind", "RenewCertificates");
        } else if (!takeDown.isNull()) {
            intent.put("kind", "TakeDown").set("data", takeDown);
        } else if (!reboot.isNull()) {
            intent.put("kind", "Reboot").setAll(reboot.asObject());
        } else if (!restore.isNull()) {
            intent.put("kind", "Restore").setAll(restore.asObject());
        } else if (!onlyHosts.isEmpty()) {
            intent.put("kind", "ChangeWorkers").set("onlyHosts", onlyHosts);
        } else {
            intent.put("kind", "Apply");
        }
    }
}
