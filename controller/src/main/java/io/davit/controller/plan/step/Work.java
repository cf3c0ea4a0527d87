package io.davit.controller.plan.step;

import static java.util.Objects.requireNonNull;

import io.davit.common.Kind;
import java.util.List;

/**
 * What a step does: something an agent does on its host, or something the controller does itself.
 */
public sealed interface Work permits AgentWork, ControllerWork, FleetWork {

    /** As stored and shown: "WriteFile". */
    default String kind() {
        return requireNonNull(getClass().getAnnotation(Kind.class)).value();
    }

    /** Returns whether the work declares this property with {@link Traits}. */
    default boolean has(Trait trait) {
        var declared = getClass().getAnnotation(Traits.class);
        return declared != null && List.of(declared.value()).contains(trait);
    }

    default boolean repeatable() {
        return has(Trait.REPEATABLE) || has(Trait.READ_ONLY);
    }

    /** On what, in a few words: "etcd.config". */
    String what();
}
