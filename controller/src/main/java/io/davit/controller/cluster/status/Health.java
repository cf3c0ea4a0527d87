package io.davit.controller.cluster.status;

/** How a cluster does as a whole, from well to worst. */
public enum Health {
    /** Nothing is wrong. */
    HEALTHY("healthy"),
    /** Nothing is missing but the network that a person installs. */
    WAITING_FOR_CNI("WaitingForCNI"),
    /** It serves, and something is wrong. */
    DEGRADED("degraded"),
    /** No server serves, or etcd has no quorum. */
    DOWN("down");

    private final String text;

    Health(String text) {
        this.text = text;
    }

    /** As operators read it. */
    public String text() {
        return text;
    }

    /** Something broke since: that a CNI is still to be installed is no fault. */
    public boolean isWorseThan(Health before) {
        return this != WAITING_FOR_CNI && compareTo(before) > 0;
    }
}
