package io.davit.controller.fleet.session;

import io.davit.proto.agent.v1.Hello;
import java.util.List;

/**
 * What is kept of an agent's Hello while it waits for its session, and then: not the message, which
 * holds whatever a host likes.
 *
 * @param runId new at each start of the agent process
 * @param highestEpoch that it has obeyed, as it says
 * @param epochId of that epoch; empty if it had none
 * @param agent its own build
 * @param arch "amd64", "arm64", or empty
 * @param addresses that the host says it has
 */
record Greeting(
        int protocolVersion,
        String runId,
        long highestEpoch,
        String epochId,
        AgentState agent,
        String arch,
        List<String> addresses) {

    /**
     * The longest Hello, in bytes: an agent that went back to its old build tells its last lines.
     */
    static final int LONGEST = 128 << 10;

    static Greeting of(Hello hello) {
        var facts = FromWire.facts(hello.getFacts());
        return new Greeting(
                hello.getProtocolVersion(),
                hello.getAgentRunId().isEmpty() ? "?" : hello.getAgentRunId(),
                hello.getHighestEpoch(),
                hello.getEpochId(),
                AgentState.said(hello),
                facts.arch(),
                facts.addresses());
    }
}
