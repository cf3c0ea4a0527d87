package io.davit.controller.engine.operation;

/** Of a step of an operation. */
public enum StepState {
    WAITING,
    RUNNING,
    UNCHANGED,
    CHANGED,
    RETRYING,
    BLOCKED,
    FAILED,
    /** Contact was lost while it was sent or ran. */
    UNKNOWN,
    /** A step before it on its host, or one it depends on, did not end well. */
    SKIPPED,
    /** The step cannot run on its host, and the operation continues without that host. */
    LEFT_OUT;

    /** Returns whether the steps that depend on this one may run. */
    public boolean well() {
        return this == UNCHANGED || this == CHANGED || this == LEFT_OUT;
    }
}
