package io.davit.controller.plan;

import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.Blocker;

/** Checks that the secrets of a spec exist, and that the agents can protect them. */
final class SecretChecks {

    private SecretChecks() {}

    static void check(PlanInput input, PlanContext cluster, PlanBuilder plan) {
        var spec = cluster.spec();
        for (String name : spec.secretNames()) {
            if (!input.material().hasUserSecret(name)) {
                plan.block(
                        Blocker.of(
                                "the spec refers to the secret \"%s\", which cluster %s does not have"
                                        .formatted(name, spec.name()),
                                "store it with `davit secret set %s %s`"
                                        .formatted(spec.name(), name)));
            }
        }
        if (!spec.registries().auth().isEmpty()) {
            cluster.touched().stream()
                    .filter(host -> host.isNode() && host.here())
                    .filter(host ->
                            input.observed()
                                    .host(host.id())
                                    .filter(it -> it.supports(AgentFeature.REGISTRY_AUTH))
                                    .isEmpty())
                    .forEach(host ->
                            plan.block(
                                    Blocker.of(
                                                    "the host's agent is too old to store registry"
                                                            + " credentials",
                                                    "run `davit agents upgrade` first")
                                            .at(host.name())));
        }
    }
}
