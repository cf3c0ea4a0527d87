package io.davit.controller.plan.material;

/** Which of a cluster's credentials an operator has asked to rotate. */
public enum CredentialRotation {
    NONE,
    /** The token that workers join with. Servers and workers restart; etcd does not. */
    AGENT_TOKEN,
    /** The agent token, the server token and etcd's certificate authorities. */
    ALL;

    /** Combines the two options of a request. */
    public static CredentialRotation of(boolean all, boolean agentToken) {
        if (all) {
            return ALL;
        }
        return agentToken ? AGENT_TOKEN : NONE;
    }
}
