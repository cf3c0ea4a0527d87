package io.davit.agent.step.kind;

import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.kube.AddonChange;
import io.davit.agent.step.kube.AddonInspection;
import io.davit.agent.step.kube.AddonText;
import io.davit.agent.system.HostSystem;
import io.davit.common.Names;
import io.davit.proto.agent.v1.AddonGoal;
import io.davit.proto.agent.v1.EnsureAddon;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.util.Optional;

/** Applies an add-on through the API server on this host. It writes no file. */
final class EnsureAddonKind implements StepKind {
    private static final int MAX_DIFF_LENGTH = 32_000;

    private final HostSystem system;

    EnsureAddonKind(HostSystem system) {
        this.system = system;
    }

    @Override
    public boolean always() {
        return true;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, InterruptedException {
        EnsureAddon addon = step.getEnsureAddon();
        if (!profile.role().equals("control-plane") || !isValid(addon)) {
            throw StepEnded.refused(
                    "cannot apply add-on \"%s\": expected the role control-plane, a known goal, and a valid name and namespace"
                            .formatted(Names.printable(addon.getName())));
        }
        try {
            return new Comparison.OfAddon(
                    new AddonInspection(system.kubeApi(), addon.getName())
                            .state(before -> diff(addon, before)));
        } catch (IOException | StepEnded e) {
            return new Comparison.Unclear("the Kubernetes API is not available: " + e.getMessage());
        }
    }

    private static boolean isValid(EnsureAddon addon) {
        return Names.isLabel(addon.getName())
                && switch (addon.getGoal()) {
                    case ADDON_GOAL_APPLY -> Names.isLabel(addon.getNamespace());
                    case ADDON_GOAL_AWAIT, ADDON_GOAL_REMOVE -> true;
                    case ADDON_GOAL_UNSPECIFIED, UNRECOGNIZED -> false;
                };
    }

    private static String diff(EnsureAddon addon, String before) {
        String diff =
                addon.getGoal() == AddonGoal.ADDON_GOAL_APPLY
                        ? UnifiedDiff.of("addon/" + addon.getName(), before, AddonText.of(addon))
                        : "";
        return diff.length() <= MAX_DIFF_LENGTH
                ? diff
                : diff.substring(0, diff.lastIndexOf('\n', MAX_DIFF_LENGTH) + 1)
                        + "(the rest of the diff is omitted)\n";
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        return new AddonChange(work, step.getEnsureAddon()).run();
    }
}
