package io.davit.agent.step.context;

import io.davit.agent.observe.Effect;
import java.util.List;

/** What a check found. */
public sealed interface Comparison {

    /** The host is as the step wants it. */
    record Same() implements Comparison {}

    /**
     * The step would change something.
     *
     * @param change one line for people
     * @param diff of a file, secrets masked; empty where there is nothing to show
     * @param deferred what cannot be checked before earlier steps are really done
     * @param restarts a service that runs
     * @param effects what later checks must see
     */
    record Different(
            String change,
            String diff,
            List<String> deferred,
            boolean restarts,
            List<Effect> effects)
            implements Comparison {
        public Different {
            deferred = List.copyOf(deferred);
            effects = List.copyOf(effects);
        }

        public static Different of(String change, List<Effect> effects) {
            return new Different(change, "", List.of(), false, effects);
        }

        public Different showing(String ofFile) {
            return new Different(change, ofFile, deferred, restarts, effects);
        }

        public Different deferring(String what) {
            return new Different(change, diff, List.of(what), restarts, effects);
        }

        public Different restarting(boolean service) {
            return new Different(change, diff, deferred, service, effects);
        }
    }

    /** It cannot be told without doing it. */
    record Unclear(String why) implements Comparison {}

    /** The state of an add-on, which the controller compares with the spec. */
    record OfAddon(io.davit.proto.agent.v1.AddonState state) implements Comparison {}
}
