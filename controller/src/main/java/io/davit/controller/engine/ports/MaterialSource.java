package io.davit.controller.engine.ports;

import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.material.ServerCredentials;

/** CAs, keys and passwords of clusters. */
public interface MaterialSource {

    /** The look-up as of now; {@link Material#NOT_MADE} for a cluster that has none. */
    Material material(String cluster);

    /** Makes and stores a cluster's material, durable on return. Does nothing where it exists. */
    void make(String cluster);

    /**
     * Makes and stores another agent token, durable on return. Does nothing where this version
     * exists; all that referred to an earlier one refers to this one from then on.
     *
     * @throws IllegalStateException when it would not be the next version, or the cluster has no
     *     material
     */
    void rotateAgentToken(String cluster, AgentToken next);

    /**
     * Stores how a cluster stands with its server credentials, durable on return, and makes those
     * of a version that is not there yet.
     *
     * @throws IllegalStateException when it does not follow from what is stored
     */
    void serverCredentials(String cluster, ServerCredentials next);
}
