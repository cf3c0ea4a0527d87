package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.DurationText;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeCheck;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.ControllerWork.AwaitProbe;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What has to be so before a host, or a batch of them, begins its turn: the maintenance window is
 * open, and the spec's checks pass.
 *
 * <p>It stands before a turn and not behind it, so that a plan which is made anew has it without
 * remembering anything. Its steps are in no host's queue, which would end with them.
 */
public final class TurnGate {

    private TurnGate() {}

    /** What a server is asked of a check's object: it is there, and has all its Pods. */
    public static ProbeCall question(UpgradeCheck check) {
        return new ProbeCall(
                "workload",
                Map.of("kind", check.kind(), "namespace", check.namespace(), "name", check.name()));
    }

    /**
     * Drafts the window alone, for what no Pod feels.
     *
     * @param turn what is to begin: "e2.etcd"
     * @param after ids of the steps by which the turn before is through
     * @return ids to wait for as well; none where the spec has no window
     */
    public static List<String> window(
            PlanContext context, PlanBuilder draft, String turn, List<String> after) {
        var window = context.upgrade().window();
        if (window.isEmpty()) {
            return List.of();
        }
        String id = "cluster/window." + turn;
        draft.add(
                Step.of(
                                id,
                                new ControllerWork.InWindow(),
                                new Reason(Why.ASKED, window.get().toString()),
                                Deadlines.CONTROLLER)
                        .after(after));
        return List.of(id);
    }

    /**
     * Drafts all of it.
     *
     * @param first host of the turn
     * @param after ids of the steps by which the turn before is through
     * @return ids to wait for as well; none where the spec asks for nothing
     */
    public static List<String> before(
            PlanContext context, PlanBuilder draft, BoundHost first, List<String> after) {
        var passed = new ArrayList<>(window(context, draft, first.name(), after));
        var checks = context.upgrade().checks();
        var server = context.serversFor(first).stream().findFirst();
        // they may fail just because an interrupted turn has left it without Pods
        if (checks.isEmpty()
                || !first.isNode()
                || server.isEmpty()
                || context.isCordonedByUs(first)) {
            return passed;
        }
        for (int i = 0; i < checks.size(); i++) {
            String id = "cluster/check-%d.%s".formatted(i + 1, first.name());
            draft.add(
                    check(context, id, checks.get(i), server.get())
                            .after(passed.isEmpty() ? after : passed));
            passed.add(id);
        }
        // checks may have taken long
        passed.addAll(window(context, draft, first.name() + ".checked", passed));
        return passed;
    }

    /**
     * Drafts that all others of a server's or member's role have to serve, before it is drained or
     * gets a newer program: who has that starts with it, whatever is refused later.
     *
     * @param what of the step's id
     */
    public static void othersServe(
            PlanBuilder draft, BoundHost host, Role role, String what, List<String> after) {
        draft.add(
                Step.of(
                                String.join("/", host.name(), role.text(), what),
                                new ControllerWork.MayUpgrade(host.id(), role.text()),
                                new Reason(
                                        Why.ORDER,
                                        "all other hosts with this role must be healthy"),
                                Deadlines.CONTROLLER)
                        .about(host.name(), role.text())
                        .after(after));
    }

    /** Whether a step is one of the spec's checks. */
    public static boolean isCheck(Step step) {
        return step.id().startsWith("cluster/check-");
    }

    private static Step check(
            PlanContext context, String id, UpgradeCheck check, BoundHost server) {
        String role = Role.CONTROL_PLANE.text();
        var reason = new Reason(Why.ASKED, "upgrade.checks: " + check);
        if (check.runsJob()) {
            var run =
                    new RunAction(
                            Action.RUN_JOB,
                            Map.of("namespace", check.namespace(), "name", check.name()));
            return Step.of(id, run, reason, check.timeout()).on("", server.id(), role);
        }
        var servers = context.here(Role.CONTROL_PLANE).stream().map(BoundHost::id).toList();
        return Step.of(
                id,
                new AwaitProbe(servers, role, question(check), check.timeout()),
                reason,
                check.timeout());
    }

    /** For the outline of a plan with these steps, a line for each thing that holds it. */
    public static List<String> outline(PlanContext context, List<Step> steps) {
        var settings = context.upgrade();
        var lines = new ArrayList<String>();
        if (steps.stream().anyMatch(TurnGate::isCheck)) {
            lines.add(
                    settings.checks().stream()
                            .map(UpgradeCheck::toString)
                            .collect(
                                    Collectors.joining(
                                            ", ", "checked before each batch of nodes: ", "")));
        }
        if (!settings.soak().isZero()) {
            lines.add(
                    "soak time: each batch must stay healthy for %s"
                            .formatted(DurationText.inWords(settings.soak())));
        }
        settings.window()
                .filter(_ ->
                        steps.stream().anyMatch(it -> it.work() instanceof ControllerWork.InWindow))
                .ifPresent(window ->
                        lines.add(
                                "maintenance window: work on a host starts only %s; %s"
                                        .formatted(
                                                window,
                                                window.isOpen(context.now())
                                                        ? "the window is open now"
                                                        : "the operation waits until "
                                                                + window.nextOpening(
                                                                        context.now()))));
        return lines;
    }
}
