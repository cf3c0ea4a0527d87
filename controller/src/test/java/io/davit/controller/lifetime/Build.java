package io.davit.controller.lifetime;

import io.davit.controller.fleet.session.Agents;
import java.util.function.UnaryOperator;

/**
 * The controller as it is built, or a broken one.
 *
 * @param agents what it reaches its agents by, made of the real thing
 * @param oneOwner a controller that is started ends the one before, and agents obey the newest
 */
record Build(UnaryOperator<Agents> agents, boolean oneOwner) {

    /** Nothing is broken. */
    static final Build GOOD = new Build(UnaryOperator.identity(), true);

    static Build broken(UnaryOperator<Agents> agents) {
        return new Build(agents, true);
    }
}
