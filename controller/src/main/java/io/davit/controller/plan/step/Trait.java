package io.davit.controller.plan.step;

/** A property of a kind of step. The engine asks for properties instead of listing kinds. */
public enum Trait {
    /** Only checks or waits. It needs no approval, and it is also {@link #REPEATABLE}. */
    READ_ONLY,
    /** May appear in consecutive plans, so its success does not count as progress. */
    REPEATABLE,
    /** Takes a member, server or load balancer out of service, so the guard must allow it. */
    DISRUPTIVE,
    /** Installs files that no running service uses yet. */
    PREPARES_HOST,
    /** Evicts the Pods of a node. */
    EVICTS_PODS,
    /** Is needed to undo a cordon or a drain, so it also runs after a cancellation. */
    RESTORES_SERVICE,
    /** Is covered by the approval of the spec, because the first plan cannot always predict it. */
    IMPLIED_BY_SPEC
}
