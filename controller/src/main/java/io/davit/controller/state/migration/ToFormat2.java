package io.davit.controller.state.migration;

import static io.davit.controller.state.migration.JsonEdits.child;
import static io.davit.controller.state.migration.JsonEdits.each;
import static io.davit.controller.state.migration.JsonEdits.take;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts format 1 to format 2. Format 1 has two forms; 1a is converted to 1b first. */
final class ToFormat2 implements Migration {

    @Override
    public void check(Documents state) {
        Format1.of(state);
    }

    @Override
    public void apply(Documents state) {
        if (Format1.of(state) == Format1.A) {
            Format1aTo1b.convert(state);
        }
        state.update("operation", ToFormat2::addEraseVolumes);
        state.update("operation", it -> replaceModes(child(it, "approval")));
        state.update("operation-step", it -> keepVolumes(child(it, "step")));
    }

    /** Of the operations in format 1, only a take-down with --destroy-data may erase volumes. */
    private static void addEraseVolumes(ObjectNode operation) {
        ObjectNode approval = child(operation, "approval");
        approval.put("eraseVolumes", approval.path("takeDown").asString("").equals("DESTROY"));
        each(operation, "outsideEnvelope", ToFormat2::keepVolumes);
    }

    /** Replaces the six mode fields with an intent, in the order in which format 1 tested them. */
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

    private static void keepVolumes(ObjectNode step) {
        ObjectNode work = child(step, "work");
        if (work.path("kind").asString().equals("RemoveRole")) {
            work.put("eraseVolumes", false);
        }
    }
}
