package io.davit.controller.engine.preflight;

import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** What was found, by how much it stops. */
final class Findings {

    private final List<Blocker> blockers = new ArrayList<>();
    private final List<Blocker> concerns = new ArrayList<>();
    private final Set<String> warnings = new TreeSet<>();

    /** It is certain to fail. */
    void refuse(Blocker why) {
        blockers.add(why);
    }

    /** It may break something, and somebody has to know before. */
    void concern(Blocker what) {
        concerns.add(what);
    }

    /** It is good to know. */
    void tell(String what) {
        warnings.add(what);
    }

    /**
     * Nobody could tell.
     *
     * @param what "webhooks that nobody answers"
     */
    void notLookedFor(String what, Servers.Answer answer) {
        tell("could not check for %s (%s: %s)".formatted(what, answer.server(), answer.error()));
    }

    Plan on(Plan plan) {
        return plan.with(blockers, concerns, List.copyOf(warnings));
    }
}
