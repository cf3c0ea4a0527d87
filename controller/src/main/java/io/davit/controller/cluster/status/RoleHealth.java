package io.davit.controller.cluster.status;

import io.davit.controller.model.spec.Role;

/**
 * Whether a role of a host does what it is for, at the moment it was asked.
 *
 * @param probe the one that failed; empty if it was none
 * @param detail why the role is not ok, or what else is worth knowing; may be empty
 */
public record RoleHealth(Role role, State state, String probe, String detail) {

    /** What a role does of what it is for. */
    public enum State {
        /** All of it. */
        OK("ok"),
        /** Its node has joined, and lacks only the network that a person installs. */
        WAITING_FOR_CNI("WaitingForCNI"),
        /** It does not. */
        NOT_OK("not ok");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** As operators read it. */
        public String text() {
            return text;
        }
    }

    static RoleHealth ok(Role role, String detail) {
        return new RoleHealth(role, State.OK, "", detail);
    }

    static RoleHealth notOk(Role role, String why) {
        return new RoleHealth(role, State.NOT_OK, "", why);
    }

    /** It does all it is for. */
    public boolean ok() {
        return state == State.OK;
    }

    /** It does what does not need pods: a server without a CNI serves its API. */
    public boolean serves() {
        return state != State.NOT_OK;
    }

    /** The detail for people, with the probe that it is from. */
    public String text() {
        return probe.isEmpty() ? detail : probe + ": " + detail;
    }
}
