package io.davit.controller.plan.step;

import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.material.ServerCredentials;

/**
 * The least versions of a cluster's credentials that are wanted; 0: whichever there is.
 *
 * @param agentToken of {@link AgentToken}
 * @param serverCredentials of {@link ServerCredentials}
 */
public record LeastVersions(int agentToken, int serverCredentials) {

    /** Those that there are. */
    public static final LeastVersions ANY = new LeastVersions(0, 0);

    /** Others than there are now; a cluster that is not up yet has nothing to change. */
    public static LeastVersions after(Material material, ClusterRecord record) {
        return record.firstServer() instanceof FirstServer.Started
                ? new LeastVersions(
                        material.agentToken().version() + 1,
                        material.serverCredentials().version() + 1)
                : ANY;
    }

    /** Returns the higher of both versions of each credential. */
    public LeastVersions atLeast(LeastVersions other) {
        return new LeastVersions(
                Math.max(agentToken, other.agentToken),
                Math.max(serverCredentials, other.serverCredentials));
    }
}
