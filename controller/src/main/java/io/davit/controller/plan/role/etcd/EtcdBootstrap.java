package io.davit.controller.plan.role.etcd;

import io.davit.common.Digests;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.EtcdState.Member;
import java.math.BigInteger;
import java.util.List;

/**
 * With which members, token and data directories etcd is to be bootstrapped.
 *
 * @param begun they are stored, and may have been started
 * @param incarnation 8 characters of [a-z0-9]
 */
record EtcdBootstrap(boolean begun, String incarnation, String token, List<Member> members) {

    EtcdBootstrap {
        members = List.copyOf(members);
    }

    /** One that has begun, or the next one. */
    static EtcdBootstrap of(PlanContext context) {
        return context.record().etcd() instanceof EtcdState.Bootstrapping there
                ? new EtcdBootstrap(true, there.incarnation(), there.token(), there.members())
                : fresh(context);
    }

    /**
     * A bootstrap that has not begun. Its name follows from cluster and HostIds, so that a plan can
     * be repeated; where a host still has a data directory of that name, the next name is taken: an
     * old one is never used again.
     */
    private static EtcdBootstrap fresh(PlanContext context) {
        String cluster = context.spec().name();
        List<BoundHost> hosts = context.hosts(Role.ETCD);
        String places = places(hosts);
        int attempt = 0;
        String incarnation;
        do {
            incarnation = name(cluster + " " + attempt++ + " " + places);
        } while (used(hosts, incarnation));
        return new EtcdBootstrap(
                false, incarnation, token(cluster, incarnation), members(hosts, incarnation));
    }

    /** Which machines they are, for {@link #name}. */
    static String places(List<BoundHost> hosts) {
        return hosts.stream().map(h -> h.name() + h.id() + h.address()).toList().toString();
    }

    /** Of the cluster, so that no member of another one joins. */
    static String token(String cluster, String incarnation) {
        return cluster + "-" + incarnation;
    }

    private static boolean used(List<BoundHost> hosts, String incarnation) {
        return hosts.stream()
                .anyMatch(host ->
                        host.inventory("etcd").dataDirectories().stream()
                                .anyMatch(name -> name.startsWith(incarnation + "-")));
    }

    /** Founding members of this incarnation. */
    static List<Member> members(List<BoundHost> hosts, String incarnation) {
        return hosts.stream().map(host -> member(host, incarnation)).toList();
    }

    /**
     * @param membership 8 characters of [a-z0-9] that no earlier membership of this host had
     */
    static Member member(BoundHost host, String membership) {
        return new Member(
                host.name(), host.id(), host.address(), membership + "-" + host.id().value());
    }

    /** 8 characters of [a-z0-9] that follow from a text. */
    static String name(String text) {
        return new BigInteger(Digests.sha256Hex(text), 16).toString(36).substring(0, 8);
    }

    /** "etcd may lose 1 of 3" */
    static String tolerance(int members) {
        return "etcd tolerates the loss of "
                + (members - 1) / 2
                + " of "
                + members
                + (members == 1 ? " member" : " members");
    }
}
