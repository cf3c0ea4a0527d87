package io.davit.controller.plan.step;

import java.util.Optional;

/**
 * Why a step is in the plan; it reaches the plan's print, the agent's log and the report.
 *
 * @param note what exactly, in a few words
 */
public record Reason(Why why, String note) {

    /** How the note begins of a step that puts a program in place of another version. */
    public static final String VERSION = "version ";

    /** Of such a step, the version that was in place. */
    public Optional<String> replacedVersion() {
        return Optional.of(note)
                .filter(it -> it.startsWith(VERSION))
                .map(it -> it.substring(VERSION.length()));
    }

    /** The closed list of causes. */
    public enum Why {
        ABSENT("missing"),
        DIFFERS("differs from the spec"),
        INPUTS_CHANGED("changed since the service started"),
        NOT_RUNNING("not running"),
        CERTIFICATE_ENDS("certificate expires soon"),
        NOT_READY("not ready yet"),
        ORDER("required by the order of steps"),
        LEFT_SPEC("removed from the spec"),
        REPLACED("left over from the replaced machine"),
        GIVEN_UP("a force-removed host still has the old credentials"),
        ASKED("requested");

        private final String text;

        Why(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    @Override
    public String toString() {
        if (note.isEmpty()) {
            return why.text();
        }
        // The note of an ordering step is a complete reason.
        return why == Why.ORDER ? note : why.text() + ": " + note;
    }
}
