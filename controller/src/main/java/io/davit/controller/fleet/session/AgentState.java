package io.davit.controller.fleet.session;

import io.davit.controller.fleet.session.AgentBuilds.Ended;
import io.davit.controller.fleet.session.AgentBuilds.Progress;
import io.davit.proto.agent.v1.EndedUpgrade;
import io.davit.proto.agent.v1.Hello;
import io.davit.proto.agent.v1.UpgradeProgress;
import java.util.Optional;

/**
 * What a session says of the agent's own build.
 *
 * @param sinceNanos when the session began
 */
record AgentState(
        String version,
        String build,
        boolean onTrial,
        Optional<Ended> last,
        Optional<Progress> progress,
        long sinceNanos) {

    static final AgentState UNKNOWN =
            new AgentState("", "", false, Optional.empty(), Optional.empty(), 0);

    private static final int MOST_LOG_LINES = 40;

    /** What a Hello says. */
    static AgentState said(Hello hello) {
        return new AgentState(
                hello.getAgentVersion(),
                hello.getBuild(),
                hello.getOnTrial(),
                hello.hasLastUpgrade()
                        ? Optional.of(ended(hello.getLastUpgrade()))
                        : Optional.empty(),
                Optional.empty(),
                0);
    }

    /** Its session begins; what was said of an order is remembered from the one before. */
    AgentState after(AgentState before, long nowNanos) {
        return new AgentState(version, build, onTrial, last, before.progress, nowNanos);
    }

    private static Ended ended(EndedUpgrade wire) {
        return new Ended(
                wire.getOrderId(),
                wire.getToBuild(),
                wire.getCommitted(),
                wire.getCode(),
                wire.getWhy(),
                wire.getLogLinesList().stream().limit(MOST_LOG_LINES).toList());
    }

    AgentState ordered() {
        return new AgentState(version, build, onTrial, last, Optional.empty(), sinceNanos);
    }

    AgentState told(UpgradeProgress wire) {
        String order = wire.getOrderId();
        return switch (wire.getStateCase()) {
            case DOING -> with(new AgentBuilds.Doing(order, wire.getDoing()));
            case REFUSED ->
                    with(
                            new AgentBuilds.NotFollowed(
                                    order,
                                    wire.getRefused().getCode(),
                                    wire.getRefused().getWhy(),
                                    wire.getRefused().getRemedy()));
            case COMMITTED ->
                    new AgentState(
                            version,
                            build,
                            onTrial && !wire.getBuild().equals(build),
                            last,
                            progress,
                            sinceNanos);
            case STATE_NOT_SET -> this;
        };
    }

    private AgentState with(Progress next) {
        return new AgentState(version, build, onTrial, last, Optional.of(next), sinceNanos);
    }
}
