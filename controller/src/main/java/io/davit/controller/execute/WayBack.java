package io.davit.controller.execute;

import io.davit.controller.plan.AgentWork.EnsureArtifact;
import io.davit.controller.plan.AgentWork.StoreBlob;
import io.davit.controller.plan.Reason.Why;
import io.davit.controller.spec.Role;
import java.util.List;

/**
 * How the version of before comes back while an operation brings another one, and what that costs.
 * It follows from the steps of the newest plan alone: a snapshot is among them as long as nobody
 * has run the next version, and a program is put in place right before it is started.
 */
public final class WayBack {

    private WayBack() {}

    /**
     * In one line, for people; empty where no version changes, and of a restore, which is that way.
     */
    public static String of(OperationRecord operation, List<StepRecord> steps) {
        var k3s = placings(steps, "k3s");
        var etcd = placings(steps, "etcd");
        if (operation.approval().restore().isPresent() || k3s.isEmpty() && etcd.isEmpty()) {
            return "";
        }
        var saved = steps.stream().filter(it -> it.step().work() instanceof StoreBlob).findFirst();
        boolean server =
                k3s.stream()
                        .filter(it -> it.step().role().equals(Role.CONTROL_PLANE.text()))
                        .anyMatch(it -> it.startedAt().isPresent());
        boolean lastMember = etcd.stream().allMatch(it -> it.startedAt().isPresent());
        boolean holds =
                operation.state() == OperationState.RUNNING
                        || operation.state() == OperationState.PAUSED;
        String first = holds ? "cancel it, then " : "";
        // of what this plan changes: an earlier one may be through with etcd
        String which =
                etcd.isEmpty()
                        ? "k3s.version"
                        : k3s.isEmpty() ? "etcd.version" : "k3s.version and etcd.version";
        if (saved.isPresent() && !server && (etcd.isEmpty() || !lastMember)) {
            return first
                    + "write the %s of before into the file again, and apply: nothing is lost"
                            .formatted(which);
        }
        String name =
                saved.filter(it -> it.state().well())
                        .map(it -> ((StoreBlob) it.step().work()).name())
                        .filter(it -> !it.isEmpty())
                        .orElse("SNAPSHOT (from before: davit etcd snapshots)");
        return first
                + "davit etcd restore %s --with-versions, for the %s of before; what was written since is lost"
                        .formatted(name, which);
    }

    /** It may be another one now that this step has begun. */
    static boolean turnsOn(StepRecord step) {
        return step.state() == StepState.RUNNING
                && step.step().work() instanceof EnsureArtifact
                && !step.step().role().equals(Role.WORKER.text());
    }

    /** The steps that put another version of a program in place of one. */
    private static List<StepRecord> placings(List<StepRecord> steps, String program) {
        return steps.stream()
                .filter(it ->
                        it.step().work() instanceof EnsureArtifact artifact
                                && artifact.artifact().equals(program)
                                && it.step().reason().why() == Why.DIFFERS)
                .toList();
    }
}
