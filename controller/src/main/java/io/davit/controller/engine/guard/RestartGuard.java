package io.davit.controller.engine.guard;

import static io.davit.controller.plan.step.Action.DEFRAGMENT_MEMBER;

import io.davit.common.HostId;
import io.davit.common.QuorumGuard;
import io.davit.common.QuorumGuard.Action;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.AgentWork.Reboot;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Asked right before a running service is restarted, on readings made for this one decision: may it
 * be?
 *
 * <p>The same for a server that leaves: the last ready one never does; and for a member that leaves
 * etcd: the others must be a quorum without it.
 *
 * <p>Where the whole cluster stops, nobody is asked: there is nothing to keep.
 *
 * <p>And for a host that boots anew: others must serve in each of its roles.
 *
 * <p>A reboot and a newer version can wait, and may be what has brought the host before down: they
 * wait until all others of the role serve, whatever a person has allowed.
 *
 * <p>What serves nothing may always be. Else etcd: the quorum guard, on each member's own answer;
 * servers and load balancers: another one must serve, whatever the spec counts. The agent asks its
 * own reading once more.
 */
public final class RestartGuard {

    /** Older readings do not count, so that is also how long they may take. */
    private static final Duration READING = Duration.ofSeconds(5);

    private static final Optional<StepOutcome> UNREAD =
            Optional.of(new StepOutcome.Retry(READING, "cannot read this host's current state"));

    private final Agents agents;

    public RestartGuard(Agents agents) {
        this.agents = agents;
    }

    /** Why the step must not be sent now; empty when it may. */
    public Optional<StepOutcome> forbids(AcceptedCluster cluster, Step step)
            throws InterruptedException {
        if (!step.isDisruptive()) {
            return Optional.empty();
        }
        if (step.work() instanceof RunAction action && step.runs(DEFRAGMENT_MEMBER)) {
            boolean allowDowntime = Boolean.parseBoolean(action.args().get("allow-downtime"));
            return forbidsMember(cluster, step.hostId().orElseThrow(), allowDowntime);
        }
        if (step.work() instanceof RunAction action) { // removes an etcd member
            return forbidsMembershipsEnd(
                    cluster, new HostId(action.args().getOrDefault("member", "")));
        }
        if (step.work() instanceof Reboot reboot) {
            return forbidsReboot(cluster, step.hostId().orElseThrow(), reboot.allowDowntime());
        }
        var service = step.as(EnsureService.class).orElseThrow();
        if (step.effect() == Effect.STOP) {
            return forbidsLeaving(cluster, step.hostId().orElseThrow());
        }
        return forbidsRestart(
                cluster,
                step.hostId().orElseThrow(),
                Role.of(step.role()).orElseThrow(),
                service.allowDowntime());
    }

    /** Why this host must not boot anew now; empty when it may. */
    public Optional<StepOutcome> forbidsReboot(
            AcceptedCluster cluster, HostId host, boolean allowDowntime)
            throws InterruptedException {
        for (Role role : Role.values()) {
            var why =
                    !cluster.bindings().hosts(cluster.spec().cluster(), role).contains(host)
                            ? Optional.<StepOutcome>empty()
                            : forbidsTurn(cluster, host, role, allowDowntime);
            if (why.isPresent()) {
                return why;
            }
        }
        return Optional.empty();
    }

    private Optional<StepOutcome> forbidsTurn(
            AcceptedCluster cluster, HostId host, Role role, boolean allowDowntime)
            throws InterruptedException {
        var waits = waitsForOthers(cluster, host, role);
        return waits.isPresent() ? waits : forbidsRestart(cluster, host, role, allowDowntime);
    }

    /** For which other host of the role its turn has to wait; for none where it is down itself. */
    public Optional<StepOutcome> waitsForOthers(AcceptedCluster cluster, HostId host, Role role)
            throws InterruptedException {
        Optional<String> down = Optional.empty();
        for (String probe : servingProbes(cluster, role)) {
            var readings = read(cluster, role, ProbeCall.of(probe));
            var own = readings.get(host);
            if (own != null && !own.ok()) {
                return Optional.empty();
            }
            down = down.or(() -> otherThatIsDown(cluster, host, role, readings));
        }
        return down.map(it ->
                new StepOutcome.Retry(
                        READING,
                        "cannot restart another %s host while %s".formatted(role.text(), it)));
    }

    private Optional<StepOutcome> forbidsRestart(
            AcceptedCluster cluster, HostId host, Role role, boolean allowDowntime)
            throws InterruptedException {
        if (role == Role.ETCD) {
            return forbidsMember(cluster, host, allowDowntime);
        }
        for (String probe : servingProbes(cluster, role)) {
            var why = forbidsLast(cluster, host, role, probe, allowDowntime);
            if (why.isPresent()) {
                return why;
            }
        }
        return Optional.empty();
    }

    /** Those that succeed on a host which can stand in for another of the role. */
    private static List<String> servingProbes(AcceptedCluster cluster, Role role) {
        return switch (role) {
            case ETCD -> List.of("health");
            case LOAD_BALANCER ->
                    cluster.spec().cluster().endpoint().virtualIp().isEmpty()
                            ? List.of("haproxy-serving")
                            : List.of("haproxy-serving", "keepalived-serving");
            case CONTROL_PLANE -> List.of(Watched.READYZ);
            case WORKER -> List.of();
        };
    }

    /** In words, with what may help. */
    private static Optional<String> otherThatIsDown(
            AcceptedCluster cluster, HostId host, Role role, Map<HostId, ProbeReading> readings) {
        for (HostSpec other : cluster.spec().cluster().hosts(role)) {
            var id =
                    cluster.bindings()
                            .host(other.name())
                            .filter(it ->
                                    !it.equals(host)
                                            && hasServed(cluster.record(), role, other.name(), it));
            var reading = id.map(readings::get);
            if (id.isPresent() && reading.filter(ProbeReading::ok).isEmpty()) {
                return Optional.of(
                        other.name()
                                + reading.map(it ->
                                                " is unhealthy (%s); run `davit why %s` or `davit hosts reboot %2$s`"
                                                        .formatted(it.error(), other.name()))
                                        .orElse(" is offline"));
            }
        }
        return Optional.empty();
    }

    private static boolean hasServed(ClusterRecord record, Role role, String name, HostId host) {
        return role == Role.ETCD
                ? record.etcd().members().stream().anyMatch(it -> it.hostId().equals(host))
                : record.hasJoined(role.text(), name, host);
    }

    private Optional<StepOutcome> forbidsMember(
            AcceptedCluster cluster, HostId host, boolean allowDowntime)
            throws InterruptedException {
        var readings = readMembers(cluster);
        if (!readings.containsKey(host)) {
            return UNREAD;
        }
        var membership = EtcdMembership.of(readings, host);
        var member = membership.memberOf(host);
        return member.isEmpty()
                ? Optional.empty() // it has no part in any membership that could be read
                : judge(
                        QuorumGuard.mayTouch(
                                Action.RESTART, member.get(), membership.members(), false),
                        allowDowntime);
    }

    private Optional<StepOutcome> forbidsMembershipsEnd(AcceptedCluster cluster, HostId host)
            throws InterruptedException {
        var membership = EtcdMembership.of(readMembers(cluster), host);
        if (membership.members().isEmpty()) {
            return Optional.of(
                    new StepOutcome.Retry(READING, "no etcd member reports the member list"));
        }
        var member = membership.memberOf(host);
        return member.isEmpty()
                ? Optional.empty() // it has left, or never started and has no vote
                : judge(
                        QuorumGuard.mayTouch(
                                Action.REMOVE, member.get(), membership.members(), false),
                        false);
    }

    /** Also of those that the spec wants no more: they have their votes until they have left. */
    private Map<HostId, ProbeReading> readMembers(AcceptedCluster cluster)
            throws InterruptedException {
        var hosts =
                new LinkedHashSet<>(cluster.bindings().hosts(cluster.spec().cluster(), Role.ETCD));
        cluster.record().etcd().members().forEach(member -> hosts.add(member.hostId()));
        return read(hosts, Role.ETCD, ProbeCall.of(Watched.MEMBER));
    }

    private static Optional<StepOutcome> judge(QuorumGuard.Verdict verdict, boolean allowDowntime) {
        return switch (verdict) {
            case QuorumGuard.Allowed _ -> Optional.empty();
            case QuorumGuard.AllowedWithDowntime with when allowDowntime -> Optional.empty();
            case QuorumGuard.AllowedWithDowntime with ->
                    Optional.of(
                            new StepOutcome.Blocked(
                                    with.why(), "accept the downtime with --allow-downtime"));
            case QuorumGuard.Refused refused ->
                    Optional.of(
                            new StepOutcome.Blocked(
                                    "etcd would lose its quorum: " + refused.why(),
                                    "bring the other etcd members back online first"));
        };
    }

    /** Why this server must not be taken away now; empty when it may. */
    public Optional<StepOutcome> forbidsServer(
            AcceptedCluster cluster, HostId host, boolean allowDowntime)
            throws InterruptedException {
        return forbidsRestart(cluster, host, Role.CONTROL_PLANE, allowDowntime);
    }

    private Optional<StepOutcome> forbidsLast(
            AcceptedCluster cluster, HostId host, Role role, String probe, boolean allowDowntime)
            throws InterruptedException {
        if (allowDowntime) {
            return Optional.empty();
        }
        var readings = read(cluster, role, ProbeCall.of(probe));
        var own = readings.remove(host);
        if (own == null) {
            return UNREAD;
        }
        boolean another = readings.values().stream().anyMatch(ProbeReading::ok);
        return another || !own.ok()
                ? Optional.empty()
                : Optional.of(
                        new StepOutcome.Blocked(
                                "no other %s host is ready".formatted(role.text()),
                                "repair the other hosts first, or accept the downtime with"
                                        + " --allow-downtime"));
    }

    /**
     * Why this server must not leave for good now; empty when it may. Of those that stay one must
     * be ready, whatever a person would accept.
     */
    public Optional<StepOutcome> forbidsLeaving(AcceptedCluster cluster, HostId host)
            throws InterruptedException {
        var staying = read(cluster, Role.CONTROL_PLANE, ProbeCall.of(Watched.READYZ));
        if (staying.values().stream().anyMatch(ProbeReading::ok)) {
            return Optional.empty();
        }
        var own = read(host, Role.CONTROL_PLANE, ProbeCall.of(Watched.READYZ));
        return own.isPresent() && !own.get().ok()
                ? Optional.empty()
                : Optional.of(
                        new StepOutcome.Blocked(
                                "no remaining control-plane host is ready",
                                "repair the other hosts first, or put this host back into the"
                                        + " spec"));
    }

    /** Readings of all hosts with a role that answer, all at once. */
    private Map<HostId, ProbeReading> read(AcceptedCluster cluster, Role role, ProbeCall probe)
            throws InterruptedException {
        var hosts = new ArrayList<HostId>();
        for (HostSpec host : cluster.spec().cluster().hosts(role)) {
            cluster.bindings().host(host.name()).ifPresent(hosts::add);
        }
        return read(hosts, role, probe);
    }

    private Map<HostId, ProbeReading> read(Collection<HostId> hosts, Role role, ProbeCall probe)
            throws InterruptedException {
        var readings = new HashMap<HostId, ProbeReading>();
        var asked = new HashMap<HostId, Future<Optional<ProbeReading>>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            hosts.forEach(host -> asked.put(host, threads.submit(() -> read(host, role, probe))));
            for (var answer : List.copyOf(asked.entrySet())) {
                answer.getValue().get().ifPresent(r -> readings.put(answer.getKey(), r));
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot read " + probe + ": " + e.getCause(), e);
        }
        return readings;
    }

    private Optional<ProbeReading> read(HostId host, Role role, ProbeCall probe)
            throws InterruptedException {
        try {
            return Optional.of(agents.probe(host, role.text(), probe, READING));
        } catch (HostAwayException e) {
            return Optional.empty();
        }
    }
}
