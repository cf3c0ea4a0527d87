package io.davit.controller.engine.operation;

/**
 * Of an operation.
 *
 * <pre>
 *   RUNNING ──▶ DONE | FAILED | INCOMPLETE | NEEDS_APPROVAL | NEEDS_ATTENTION | CANCELLED | PAUSED
 *   FAILED, INCOMPLETE, NEEDS_ATTENTION, CANCELLED, PAUSED ──resume──▶ RUNNING
 *   NEEDS_APPROVAL ──approve──▶ RUNNING
 *   PAUSED ──cancel──▶ CANCELLED
 * </pre>
 */
public enum OperationState {
    RUNNING,
    /** Observed again: nothing is left to do. */
    DONE,
    /** Something failed or is blocked; the causes say where and why. */
    FAILED,
    /** Everything that could be done is; a host is away. */
    INCOMPLETE,
    /** A plan made on the way goes beyond what was approved. */
    NEEDS_APPROVAL,
    /** Tried as often as is sensible. */
    NEEDS_ATTENTION,
    CANCELLED,
    /** A person goes on with it later; until then nobody else changes the cluster. */
    PAUSED;

    public boolean ended() {
        return this != RUNNING;
    }
}
