package io.davit.controller.plan.membership;

import io.davit.controller.model.observed.AddressMismatch;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.LostRoles;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the machine of every spec host.
 *
 * <ol>
 *   <li>A stored binding counts, and is never changed here unless a person has said that another
 *       machine takes its place ({@link Replacements}). Another agent at its address is a blocker.
 *   <li>Else exactly one agent must be enrolled, approved, in no cluster, allowed the roles by its
 *       token's scope, and hold a session that comes <em>from the host's address</em>. What an
 *       agent merely reports about its addresses never counts: otherwise whoever claims an address
 *       gets CA keys.
 * </ol>
 */
public final class Binder {

    private Binder() {}

    /**
     * The hosts that have a machine; where one has none, a blocker says why and the context is not
     * {@link PlanContext#complete()}.
     */
    public static PlanContext bind(PlanInput input, PlanBuilder draft) {
        var cluster = input.spec().cluster();
        var hosts = new TreeMap<String, BoundHost>();
        var losing = new TreeMap<String, BoundHost>();
        Replacements.checkNames(input, draft);
        for (HostSpec spec : cluster.hosts()) {
            var id = input.bindings().host(spec.name());
            boolean replaced = input.bindings().replaced().contains(spec.name());
            var against = replaced ? Replacements.against(input, spec) : Optional.<Blocker>empty();
            if (against.isPresent()) {
                draft.block(against.get());
            } else if (id.isPresent() && !replaced) {
                var observed = input.observed().host(id.get());
                if (observed.isEmpty()) {
                    draft.block(
                            blocker(
                                    spec,
                                    "machine %s is assigned to host %s, but is no longer enrolled"
                                            .formatted(id.get(), spec.name()),
                                    "if the machine was removed, enroll it again and give it a"
                                            + " different host name in the spec"));
                    continue;
                }
                addressTaken(input, spec, observed.get(), draft);
                beyondScope(observed.get(), spec, cluster.name())
                        .ifPresent(why ->
                                draft.block(
                                        blocker(
                                                spec,
                                                "machine %s cannot be used as host %s: %s"
                                                        .formatted(id.get(), spec.name(), why),
                                                "assign the role to a host whose join token allows"
                                                        + " that role")));
                var host = new BoundHost(spec, observed.get());
                hosts.put(spec.name(), host);
                var given = input.bindings().roles().getOrDefault(spec.name(), List.of());
                var lost = input.record().lostRoles(id.get(), given, spec);
                if (!lost.isEmpty() && input.approval().touches(spec.name())) {
                    losing.put(spec.name(), LostRoles.on(host, lost));
                }
            } else {
                candidate(input, spec, draft)
                        .ifPresent(found -> {
                            if (replaced) {
                                Replacements.announce(input, spec, found, draft);
                            }
                            draft.bind(
                                    new Plan.NewBinding(
                                            spec.name(),
                                            found.hostId(),
                                            found.enrolment().fingerprintWords(),
                                            spec.address()));
                            hosts.put(spec.name(), new BoundHost(spec, found));
                        });
            }
        }
        return new PlanContext(
                cluster,
                hosts,
                leaving(input, draft),
                losing,
                input.observed().nodes(),
                input.observed().etcd(),
                input.record(),
                input.catalog(),
                input.material(),
                input.now(),
                input.approval());
    }

    /** A context in which nothing stays: every bound host leaves. */
    public static PlanContext leaveAll(PlanInput input, PlanBuilder draft) {
        var leaving = new TreeMap<String, BoundHost>();
        input.bindings().byName().keySet().forEach(name -> leaves(input, name, leaving, draft));
        return new PlanContext(
                input.spec().cluster(),
                new TreeMap<>(),
                leaving,
                new TreeMap<>(),
                input.observed().nodes(),
                input.observed().etcd(),
                input.record(),
                input.catalog(),
                input.material(),
                input.now(),
                input.approval());
    }

    private static SortedMap<String, BoundHost> leaving(PlanInput input, PlanBuilder draft) {
        var leaving = new TreeMap<String, BoundHost>();
        input.bindings().leaving(input.spec().cluster()).stream()
                .filter(input.approval()::touches)
                .forEach(name -> leaves(input, name, leaving, draft));
        return leaving;
    }

    /**
     * Its roles are those it was given, and those of before that it may not be rid of yet; never
     * what it claims: a worker cannot make itself a host that nobody may give up.
     */
    private static void leaves(
            PlanInput input, String name, SortedMap<String, BoundHost> leaving, PlanBuilder draft) {
        var id = input.bindings().host(name).orElseThrow();
        var observed = input.observed().host(id);
        if (observed.isEmpty()) {
            draft.block(
                    Blocker.of(
                                    "machine "
                                            + id
                                            + " is assigned to host "
                                            + name
                                            + ", but is no longer enrolled",
                                    "run `davit hosts` to list the enrolled machines")
                            .at(name));
            return;
        }
        var given = input.bindings().givenBy(input.spec().cluster()).roles();
        var roles = new TreeSet<Role>(given.getOrDefault(name, List.of()));
        roles.addAll(input.record().joinedRoles(name, id));
        var spec =
                new HostSpec(
                        name,
                        observed.get().peerAddress(),
                        List.copyOf(roles),
                        Map.of(),
                        List.of());
        leaving.put(name, new BoundHost(spec, observed.get()));
    }

    private static void addressTaken(
            PlanInput input, HostSpec spec, ObservedHost bound, PlanBuilder draft) {
        for (ObservedHost other : input.observed().hosts().values()) {
            if (!other.hostId().equals(bound.hostId())
                    && other.connected()
                    && other.peerAddress().equals(spec.address())) {
                draft.block(
                        blocker(
                                spec,
                                "address conflict: agent %s connects from %s, but host %s is already assigned to machine %s"
                                        .formatted(
                                                other.hostId(),
                                                spec.address(),
                                                spec.name(),
                                                bound.hostId()),
                                replacement(spec)));
            }
        }
        AddressMismatch.of(spec, bound)
                .ifPresent(it -> draft.block(blocker(spec, it.cause(), it.remedy())));
    }

    /** How a machine comes back under its name that was made anew, or that another one replaces. */
    private static String replacement(HostSpec spec) {
        return "check which machine this is; if it is a replacement or a reinstall of the old"
                + " machine, apply with --replace "
                + spec.name();
    }

    private static Optional<ObservedHost> candidate(
            PlanInput input, HostSpec spec, PlanBuilder draft) {
        List<ObservedHost> there =
                input.observed().hosts().values().stream()
                        .filter(host ->
                                host.connected() && host.peerAddress().equals(spec.address()))
                        .toList();
        String cluster = input.spec().cluster().name();
        List<ObservedHost> fit =
                there.stream().filter(host -> whyNot(host, spec, cluster).isEmpty()).toList();
        if (fit.size() == 1) {
            return Optional.of(fit.getFirst());
        }
        if (fit.size() > 1) {
            draft.block(
                    blocker(
                            spec,
                            "%s agents connect from %s: %s"
                                    .formatted(
                                            fit.size(),
                                            spec.address(),
                                            String.join(
                                                    ", ",
                                                    fit.stream()
                                                            .map(h -> h.hostId().value())
                                                            .toList())),
                            "stop all but one of these agents, or remove the others with `davit"
                                    + " hosts remove`"));
            return Optional.empty();
        }
        if (there.isEmpty()) {
            draft.block(nobody(input, spec));
        } else {
            draft.block(
                    blocker(
                            spec,
                            "the machine at %s cannot be used as host %s: %s"
                                    .formatted(
                                            spec.address(),
                                            spec.name(),
                                            whyNot(there.getFirst(), spec, cluster).orElseThrow()),
                            "run `davit hosts` to check the machine's state"));
        }
        return Optional.empty();
    }

    private static Blocker nobody(PlanInput input, HostSpec spec) {
        var waits =
                input.observed().hosts().values().stream()
                        .filter(host -> host.peerAddress().equals(spec.address()))
                        .filter(host -> !host.enrolment().approved() && !host.enrolment().retired())
                        .findFirst();
        if (waits.isPresent()) {
            String id = waits.get().hostId().value();
            return blocker(
                    spec,
                    "agent %s enrolled from %s and is waiting for approval (fingerprint: %s)"
                            .formatted(
                                    id, spec.address(), waits.get().enrolment().fingerprintWords()),
                    "compare the fingerprint with the output of `davit-agent fingerprint` on the"
                            + " host, then run `davit hosts approve "
                            + id
                            + "`");
        }
        var claims =
                input.observed().hosts().values().stream()
                        .filter(host -> !host.peerAddress().equals(spec.address()))
                        .filter(host ->
                                host.observation()
                                        .map(o -> o.facts().addresses().contains(spec.address()))
                                        .orElse(false))
                        .findFirst();
        return claims.map(host ->
                        blocker(
                                spec,
                                "no agent connects from %s; agent %s reports this address but connects from %s (unconfirmed: Davit cannot verify a reported address)"
                                        .formatted(
                                                spec.address(), host.hostId(), host.peerAddress()),
                                isBehindNat(host)
                                        ? HostFacts.NAT_REMEDY
                                        : "Davit identifies a host by the source address of its"
                                              + " connection; use that address in the spec, or fix"
                                              + " the host's routing"))
                .orElseGet(() ->
                        blocker(
                                spec,
                                "no agent connects from " + spec.address(),
                                "install the agent on that host, with a join token from `davit"
                                        + " token create`"));
    }

    private static boolean isBehindNat(ObservedHost host) {
        return host.observation()
                .filter(it -> it.facts().lacksAddress(host.peerAddress()))
                .isPresent();
    }

    private static Optional<String> whyNot(ObservedHost host, HostSpec spec, String cluster) {
        var enrolment = host.enrolment();
        if (enrolment.retired()) {
            return Optional.of(
                    "it is retired and cannot join a cluster again, because it was force-removed"
                            + " while offline");
        }
        if (!enrolment.approved()) {
            return Optional.of(
                    "it is waiting for approval (run `davit hosts approve " + host.hostId() + "`)");
        }
        if (!enrolment.cluster().isEmpty()) {
            return Optional.of("it already belongs to cluster " + enrolment.cluster());
        }
        return new BoundHost(spec, host).senseless().or(() -> beyondScope(host, spec, cluster));
    }

    /** What its token did not allow, whether it is bound already or not. */
    private static Optional<String> beyondScope(ObservedHost host, HostSpec spec, String cluster) {
        var enrolment = host.enrolment();
        if (!enrolment.allowedCluster().isEmpty() && !enrolment.allowedCluster().equals(cluster)) {
            return Optional.of(
                    "its join token was limited to cluster " + enrolment.allowedCluster());
        }
        for (Role role : spec.roles()) {
            if (!enrolment.allowedRoles().isEmpty()
                    && !enrolment.allowedRoles().contains(role.text())) {
                return Optional.of("its join token did not allow the role " + role);
            }
        }
        return Optional.empty();
    }

    private static Blocker blocker(HostSpec spec, String cause, String remedy) {
        return Blocker.of(cause, remedy).at(spec.name());
    }
}
