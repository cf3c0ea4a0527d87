package io.davit.controller.plan.step;

import static java.util.Objects.requireNonNull;

import io.davit.common.Kind;

/**
 * What a step does: something an agent does on its host, or something the controller does itself.
 */
public sealed interface Work permits AgentWork, ControllerWork {

    /** As stored and shown: "WriteFile". */
    default String kind() {
        return requireNonNull(getClass().getAnnotation(Kind.class)).value();
    }

    /** On what, in a few words: "etcd.config". */
    String what();
}
