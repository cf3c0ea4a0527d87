package io.davit.controller.plan.context;

import io.davit.common.Digests;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A plan in the making. Steps stay in the order in which they are drafted. */
public final class PlanBuilder {

    private final List<Step> steps = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();
    private final List<Plan.NewBinding> newBindings = new ArrayList<>();
    private final List<Plan.Removal> removals = new ArrayList<>();
    private final List<Blocker> blockers = new ArrayList<>();
    private final List<Blocker> postponed = new ArrayList<>();
    private final List<Blocker> additions = new ArrayList<>();
    private final Set<String> warnings = new TreeSet<>();
    private final Set<String> away = new TreeSet<>();
    private List<String> outline = List.of();
    private final Map<Milestone, List<String>> milestones = new EnumMap<>(Milestone.class);

    public PlanBuilder() {}

    /**
     * Adds a step.
     *
     * @throws IllegalStateException when its id is taken or it depends on a step that is not
     *     drafted yet: the planner itself would be wrong
     */
    public void add(Step step) {
        if (!ids.add(step.id())) {
            throw new IllegalStateException("step " + step.id() + " is in the plan twice");
        }
        var before = new ArrayList<>(step.dependsOn());
        if (step.work() instanceof ControllerWork.AwaitTurn turn) {
            before.addAll(turn.after());
        }
        if (!ids.containsAll(before)) {
            throw new IllegalStateException(
                    "step " + step.id() + " is planned before one of its dependencies " + before);
        }
        steps.add(step);
    }

    /** Adds a step that all steps added so far wait for. */
    public void addFirst(Step step) {
        steps.replaceAll(it -> it.dependsOn().isEmpty() ? it.after(List.of(step.id())) : it);
        ids.add(step.id());
        steps.addFirst(step);
    }

    public void bind(Plan.NewBinding binding) {
        newBindings.add(binding);
    }

    public void remove(Plan.Removal removal) {
        removals.add(removal);
    }

    public void block(Blocker blocker) {
        if (!blockers.contains(blocker)) {
            blockers.add(blocker);
        }
    }

    /** What cannot be drafted now, and can when the rest of this plan is done. */
    public void postpone(Blocker blocker) {
        postponed.add(blocker);
    }

    /** What somebody added to a service of ours on a host. */
    public void added(Blocker addition) {
        additions.add(addition);
        warn("%s: %s; %s".formatted(addition.host(), addition.cause(), addition.remedy()));
    }

    public void warn(String warning) {
        warnings.add(warning);
    }

    /** What the plan is about, for people. */
    public void outline(List<String> lines) {
        outline = lines;
    }

    public void away(String host) {
        away.add(host);
    }

    public boolean isOffline(String host) {
        return away.contains(host);
    }

    /** Says which steps must have ended for a milestone; none when it lies in the past. */
    public void reached(Milestone milestone, List<String> afterSteps) {
        milestones.put(milestone, List.copyOf(afterSteps));
    }

    /** Takes over which machine another plan binds to a host, and which had the place. */
    public void adoptMachine(PlanBuilder other, String host) {
        other.newBindings.stream().filter(it -> it.host().equals(host)).forEach(newBindings::add);
        other.removals.stream().filter(it -> it.host().equals(host)).forEach(removals::add);
    }

    /** Takes over what another plan says, but for its steps. */
    public void adopt(PlanBuilder other) {
        newBindings.addAll(other.newBindings);
        removals.addAll(other.removals);
        other.blockers.forEach(this::block);
        postponed.addAll(other.postponed);
        additions.addAll(other.additions);
        warnings.addAll(other.warnings);
        away.addAll(other.away);
    }

    /** Whether it lies in the past, or is reached by this plan. */
    public boolean reaches(Milestone milestone) {
        return milestones.containsKey(milestone);
    }

    /** The steps to depend on when work needs a milestone. */
    public List<String> after(Milestone milestone) {
        return milestones.getOrDefault(milestone, List.of());
    }

    /** How many steps are drafted. */
    public int size() {
        return steps.size();
    }

    /** The ids of the steps that were drafted since there were so many. */
    public List<String> idsSince(int size) {
        return steps.subList(size, steps.size()).stream().map(Step::id).toList();
    }

    /** The ids of a host's last drafted step, if it has any. */
    public List<String> lastOf(String host) {
        for (int i = steps.size() - 1; i >= 0; i--) {
            if (steps.get(i).host().equals(host)) {
                return List.of(steps.get(i).id());
            }
        }
        return List.of();
    }

    public boolean has(String stepId) {
        return ids.contains(stepId);
    }

    public List<Plan.Removal> removals() {
        return List.copyOf(removals);
    }

    public List<Blocker> blockers() {
        return List.copyOf(blockers);
    }

    /** What is drafted so far. */
    public List<Step> steps() {
        return List.copyOf(steps);
    }

    public Plan finish(String cluster, long generation) {
        String all =
                String.join(
                        "\n",
                        cluster,
                        "" + generation,
                        "" + steps,
                        "" + newBindings,
                        "" + removals,
                        "" + blockers,
                        "" + postponed,
                        "" + away,
                        "" + outline);
        return new Plan(
                cluster,
                generation,
                steps,
                newBindings,
                removals,
                List.of(),
                blockers,
                postponed,
                additions,
                List.of(),
                List.copyOf(warnings),
                List.copyOf(away),
                outline,
                Digests.sha256Hex(all));
    }

    /** Returns a plan without steps. */
    public static Plan empty(String cluster, long generation) {
        return new PlanBuilder().finish(cluster, generation);
    }
}
