package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A worker that went away in its turn of an upgrade stops the others: the new version may have
 * taken it off the network. To the planner it looks like one that was away all along, which stops
 * nobody.
 */
final class LostInTurn {

    private LostInTurn() {}

    /**
     * The plan with a blocker for each of them, where other workers are still to follow.
     *
     * @param before the steps of the operation's last plan
     */
    static Plan stop(Plan plan, List<StepRecord> before) {
        if (plan.away().isEmpty()
                || plan.steps().stream().noneMatch(it -> it.replaced("k3s").isPresent())) {
            return plan;
        }
        var byHost =
                before.stream()
                        .filter(it -> it.step().role().equals(Role.WORKER.text()))
                        .collect(Collectors.groupingBy(it -> it.step().host()));
        var lost =
                plan.away().stream()
                        .filter(host -> isInTurn(byHost.getOrDefault(host, List.of())))
                        .map(host ->
                                Blocker.of(
                                                "the host has been offline since this operation"
                                                    + " changed it, and the next worker may fail in"
                                                    + " the same way, so the operation does not"
                                                    + " continue",
                                                "bring the host back online, find the cause, and"
                                                    + " resume the operation; to continue without"
                                                    + " the host, run `davit apply`")
                                        .at(host, Role.WORKER.text()))
                        .toList();
        return plan.with(lost, List.of(), List.of());
    }

    /** It has the next program, by these steps or by earlier ones, and was not seen to be well. */
    private static boolean isInTurn(List<StepRecord> steps) {
        var placing =
                steps.stream().filter(it -> it.step().replaced("k3s").isPresent()).findFirst();
        boolean begun =
                placing.map(it -> it.startedAt().isPresent())
                        .orElseGet(() -> steps.stream().anyMatch(it -> it.startedAt().isPresent()));
        return begun && !steps.stream().allMatch(it -> it.state().well());
    }
}
