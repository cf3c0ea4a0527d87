package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.AddonState;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.spec.Addon;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.AgentWork;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/** Asks a server for the state of the spec's add-ons. A spec without add-ons causes no request. */
record AddonReadings(Agents agents) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    ObservedCluster readInto(ObservedCluster observed, ClusterSpec spec, List<HostId> servers)
            throws InterruptedException {
        var states = new HashMap<String, AddonState>();
        for (HostId server : servers) {
            var open =
                    spec.addons().stream()
                            .map(Addon::name)
                            .filter(it -> !states.containsKey(it))
                            .map(AddonReadings::question)
                            .toList();
            if (!open.isEmpty()
                    && observed.nodes().isPresent()
                    && observed.host(server)
                            .filter(it -> it.connected() && it.supports(AgentFeature.ADDONS))
                            .isPresent()) {
                // One request each, because a state lists up to 500 objects.
                for (Command question : open) {
                    var answer = ask(server, List.of(question));
                    if (answer.isEmpty()) {
                        break;
                    }
                    CheckResult result = answer.getFirst();
                    if (result instanceof CheckResult.OfAddon addon) {
                        states.put(addon.stepId(), addon.state());
                    }
                }
            }
        }
        return states.isEmpty() ? observed : observed.withAddons(states);
    }

    private static Command question(String name) {
        return new Command(
                name,
                1,
                Role.CONTROL_PLANE.text(),
                "",
                TIMEOUT,
                AgentWork.EnsureAddon.await(name),
                Optional.empty());
    }

    private List<CheckResult> ask(HostId server, List<Command> questions)
            throws InterruptedException {
        try {
            return agents.check(server, questions, TIMEOUT);
        } catch (HostAwayException e) {
            return List.of(); // the next server is asked
        }
    }
}
