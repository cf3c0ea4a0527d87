package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.common.Kind;

/**
 * The first k3s server of a cluster: alone until it has started, since servers that first-boot
 * together on an empty datastore keep different CAs and encryption configs. Afterwards it is a
 * server like the others.
 */
public sealed interface FirstServer {

    /** None was ever started. */
    @Kind("None")
    record None() implements FirstServer {}

    /** This one may have been started. */
    @Kind("Starting")
    record Starting(String host, HostId hostId) implements FirstServer {}

    /** It answered /ping and its bootstrap key stands in etcd. */
    @Kind("Started")
    record Started(String host, HostId hostId) implements FirstServer {}
}
