package io.davit.controller.plan.step;

import io.davit.controller.plan.material.ServerCredentials;

/** What later roles wait for. */
public enum Milestone {
    /**
     * Nothing that a first restart with another version needs is missing: the files are on all
     * hosts, and a snapshot is held.
     */
    MAY_UPGRADE,
    /**
     * Servers and members show certificates of the newest {@link ServerCredentials}. While one has
     * its new key and not yet its new certificate nobody can ask it, and the quorum guard would
     * take it for dead.
     */
    CREDENTIALS_GIVEN,
    /** etcd was bootstrapped: every founding member has served a linearizable read. */
    ETCD_DONE,
    /** All hosts that are to be members of etcd are. */
    MEMBERS_JOINED,
    /** Members are as this plan wants them, and healthy; some may still leave. */
    ETCD_SETTLED,
    /** The address that workers join through answers: the first server is done. */
    ENDPOINT_ANSWERS,
    /** Load balancers and servers are as this plan wants them. */
    ENDPOINT_SETTLED,
    /** Workers are as this plan wants them, their nodes Ready. */
    WORKERS_SETTLED,
    /** No load balancer brings anybody to a server that leaves. */
    BACKENDS_FORGOTTEN
}
