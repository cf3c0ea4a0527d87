package io.davit.controller.state.migration;

import static io.davit.controller.state.migration.JsonEdits.child;
import static io.davit.controller.state.migration.JsonEdits.each;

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
        state.update("operation-step", it -> keepVolumes(child(it, "step")));
    }

    /** Of the operations in format 1, only a take-down with --destroy-data may erase volumes. */
    private static void addEraseVolumes(ObjectNode operation) {
        ObjectNode approval = child(operation, "approval");
        approval.put("eraseVolumes", approval.path("takeDown").asString("").equals("DESTROY"));
        each(operation, "outsideEnvelope", ToFormat2::keepVolumes);
    }

    private static void keepVolumes(ObjectNode step) {
        ObjectNode work = child(step, "work");
        if (work.path("kind").asString().equals("RemoveRole")) {
            work.put("eraseVolumes", false);
        }
    }
}
