package io.davit.agent.step.etcd;

import io.davit.agent.health.Etcd;
import io.davit.agent.profile.Unit;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.HostSystem;
import io.davit.agent.system.Network;
import io.davit.common.QuorumGuard;
import java.io.IOException;
import java.time.Duration;

/**
 * Asks, right before a running etcd is stopped or restarted, all members on their own endpoints,
 * and has the quorum guard judge. What cannot be read counts against acting, unless this member
 * itself serves nothing.
 */
public final class EtcdGuard {

    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private static final int CLIENT_PORT = 2379;

    private final Etcd etcd;
    private final Network network;

    public EtcdGuard(HostSystem system) {
        this.etcd = new Etcd(system.files(), system.processes());
        this.network = system.network();
    }

    /**
     * @throws StepEnded blocked, if the guard refuses, or asks for an approval that was not given
     */
    public void ask(QuorumGuard.Action action, Unit unit, boolean allowDowntime)
            throws StepEnded, InterruptedException {
        if (unit.guard() == Unit.Guard.NONE) {
            return;
        }
        String doing = action == QuorumGuard.Action.RESTART ? "restart" : "stop";
        switch (verdict(action)) {
            case QuorumGuard.Allowed _ -> {
                // goes on
            }
            case QuorumGuard.AllowedWithDowntime downtime -> {
                if (!allowDowntime) {
                    throw StepEnded.blocked(
                            "cannot %s %s: %s".formatted(doing, unit.name(), downtime.why()),
                            "allow the downtime with --allow-downtime");
                }
            }
            case QuorumGuard.Refused refused ->
                    throw StepEnded.blocked(
                            "cannot %s %s: %s".formatted(doing, unit.name(), refused.why()),
                            "start the other etcd members first");
        }
    }

    private QuorumGuard.Verdict verdict(QuorumGuard.Action action) throws InterruptedException {
        try {
            var reading = etcd.reading(DEADLINE);
            return QuorumGuard.mayTouch(action, reading.ownId(), reading.members(), false);
        } catch (IOException e) {
            if (etcd.isLearner(DEADLINE)) {
                return new QuorumGuard.Allowed("the member is a learner and has no vote");
            }
            if (listensOnLostAddress()) {
                return new QuorumGuard.Allowed(
                        "the member listens on an address that the host has lost");
            }
            return etcd.servesHere(DEADLINE)
                    ? new QuorumGuard.Refused(
                            "the member list cannot be read (" + e.getMessage() + ")")
                    : new QuorumGuard.Allowed("the member is already down");
        }
    }

    /** After an address change, etcd can be healthy on loopback although no client reaches it. */
    private boolean listensOnLostAddress() {
        try {
            var own = network.addresses().stream().map(Network.Address::address).toList();
            var clients =
                    network.listeners().stream().filter(it -> it.port() == CLIENT_PORT).toList();
            return !clients.isEmpty()
                    && clients.stream()
                            .noneMatch(it ->
                                    it.loopback()
                                            || it.address().isEmpty()
                                            || own.contains(it.address()));
        } catch (IOException e) {
            return false;
        }
    }
}
