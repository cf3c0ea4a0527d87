package io.davit.controller.simulate;

import io.davit.common.Digests;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.AddonState;
import io.davit.controller.model.spec.Addon;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.plan.step.AgentWork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;

/** The add-ons in a simulated cluster's API. */
public final class SimulatedAddons {
    private final Map<String, AddonState> states = new HashMap<>();

    /** The names of the add-ons that were applied or removed, in order. */
    public final List<String> changes = new ArrayList<>();

    /** The add-ons whose next apply fails. */
    public final Set<String> failing = new HashSet<>();

    /** The secret values that the agent received last. */
    public String secretValues = "";

    /** If set, nodes are not Ready until this add-on is installed. */
    public String network = "";

    public int readings;

    boolean hasNetwork() {
        return network.isEmpty() || states.containsKey(network);
    }

    /** Returns the states of all add-ons of a spec. */
    public Map<String, AddonState> states(ClusterSpec spec) {
        return spec.addons().stream()
                .map(Addon::name)
                .collect(Collectors.toMap(it -> it, this::state));
    }

    AddonState state(String name) {
        readings++;
        return states.getOrDefault(name, AddonState.ABSENT);
    }

    /** Sets what the agent reports about an installed add-on. */
    public void report(String name, List<String> drift, List<String> unhealthy) {
        var it = state(name);
        states.put(
                name,
                new AddonState(
                        true,
                        it.digest(),
                        it.objects(),
                        it.release(),
                        it.handedOver(),
                        drift,
                        unhealthy));
    }

    StepOutcome run(AgentWork.EnsureAddon work, Command command) {
        if (failing.remove(work.name())) {
            return new StepOutcome.Blocked("the release failed", "correct the add-on");
        }
        if (work.goal() == AgentWork.AddonGoal.AWAIT) {
            return state(work.name()).unhealthy().isEmpty()
                    ? new StepOutcome.Unchanged()
                    : new StepOutcome.Blocked("unhealthy", "repair the workload");
        }
        changes.add(work.name());
        if (work.goal() == AgentWork.AddonGoal.REMOVE) {
            states.remove(work.name());
            return new StepOutcome.Changed("removed");
        }
        String values =
                command.body().map(it -> ((Command.Bytes) it).content().revealText()).orElse("");
        secretValues = values.isEmpty() ? secretValues : values;
        var ids =
                JsonMapper.shared()
                        .readTree(work.objects())
                        .valueStream()
                        .map(it ->
                                "%s%s %s/%s"
                                        .formatted(
                                                it.path("kind").asString(),
                                                it.path("apiVersion")
                                                        .asString()
                                                        .replaceFirst("^(.*)/.*", ".$1")
                                                        .replaceFirst("^v1$", ""),
                                                it.at("/metadata/namespace")
                                                        .asString(work.namespace()),
                                                it.at("/metadata/name").asString()))
                        .toList();
        states.put(
                work.name(),
                new AddonState(
                        true,
                        Digests.sha256Hex(work.namespace() + "\n" + work.objects() + values),
                        ids,
                        "",
                        work.once(),
                        List.of(),
                        List.of()));
        return new StepOutcome.Changed("applied");
    }
}
