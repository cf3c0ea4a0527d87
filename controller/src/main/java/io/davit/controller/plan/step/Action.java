package io.davit.controller.plan.step;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The actions in the agents' catalogue. {@link AgentWork.RunAction} stores and sends their names.
 */
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
public enum Action {
    NODE_CORDON,
    NODE_UNCORDON(Trait.RESTORES_SERVICE),
    NODE_DRAIN(Trait.EVICTS_PODS),
    NODE_EVICT(Trait.EVICTS_PODS),
    NODE_DELETE,
    NODE_LABEL(Trait.IMPLIED_BY_SPEC),
    NODE_FORGET_PASSWORD,
    ADMIT_NEXT_TOKEN,
    REFUSE_EARLIER_TOKENS,
    TAKE_RESTORED_DATASTORE,
    RUN_JOB,
    SET_ASIDE,
    MEMBER_ADD,
    MEMBER_PROMOTE,
    MEMBER_UPDATE,
    MEMBER_REMOVE(Trait.DISRUPTIVE),
    DOWNGRADE_ENABLE,
    DOWNGRADE_CANCEL(Trait.IMPLIED_BY_SPEC),
    COMPACT_HISTORY,
    DEFRAGMENT_MEMBER(Trait.DISRUPTIVE),
    DISARM_NOSPACE(Trait.IMPLIED_BY_SPEC),
    LB_DRAIN,
    LB_READY(Trait.RESTORES_SERVICE);

    private final List<Trait> traits;

    Action(Trait... traits) {
        this.traits = List.of(traits);
    }

    /** Returns the action with this name, or empty for a name that only an old operation has. */
    public static Optional<Action> of(String name) {
        return Stream.of(values()).filter(it -> it.text().equals(name)).findFirst();
    }

    /** Returns the name in the catalogue, such as {@code node-cordon}. */
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
