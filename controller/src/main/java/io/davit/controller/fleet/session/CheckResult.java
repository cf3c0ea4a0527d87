package io.davit.controller.fleet.session;

import io.davit.controller.model.observed.AddonState;
import java.util.List;

/**
 * An agent's answer to the CHECK of one step. It adds exactness; it never decides whether to act.
 */
public sealed interface CheckResult {

    String stepId();

    record Unchanged(String stepId) implements CheckResult {}

    /**
     * @param change one line for people
     * @param diff unified, secrets masked; may be empty
     * @param deferred what could not be checked before earlier steps are really done
     */
    record WouldChange(
            String stepId, String change, String diff, List<String> deferred, boolean restarts)
            implements CheckResult {
        public WouldChange {
            deferred = List.copyOf(deferred);
        }
    }

    /** The agent does not accept such a step, whatever is so on its host. */
    record Refused(String stepId, String why) implements CheckResult {}

    record CannotTell(String stepId, String why, String remedy) implements CheckResult {}

    /** The state of an add-on, and the diff from its last applied objects to those of the step. */
    record OfAddon(String stepId, AddonState state, String diff) implements CheckResult {}
}
