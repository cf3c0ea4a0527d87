package io.davit.controller.engine.observe;

import io.davit.common.EtcdSpace;
import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.EtcdDatabases;
import io.davit.controller.model.observed.EtcdDatabases.Member;
import io.davit.controller.model.observed.EtcdDatabases.State;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.role.etcd.Defragmentation;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;

/** Asks the etcd members for the size of their databases and for the active alarms. */
public final class DatabaseReadings {

    private static final String ROLE = Role.ETCD.text();
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    /** etcd checks its alarms first, so a member with an alarm answers at once. */
    private static final Duration HEALTH_DEADLINE = Duration.ofSeconds(2);

    private final Agents agents;

    public DatabaseReadings(Agents agents) {
        this.agents = agents;
    }

    /** Asks these members in parallel, and returns them in the order of their host names. */
    public EtcdDatabases read(List<EtcdState.Member> members) throws InterruptedException {
        var questions =
                members.stream()
                        .sorted(Comparator.comparing(EtcdState.Member::host))
                        .<Callable<Member>>map(it -> () -> ask(it.host(), it.hostId()))
                        .toList();
        var answers = new ArrayList<Member>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var answer : threads.invokeAll(questions)) {
                answers.add(answer.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot read the etcd members: " + e.getCause(), e);
        }
        var alarms = new HashSet<String>();
        answers.forEach(it -> it.storage().map(EtcdStorage::alarms).ifPresent(alarms::addAll));
        return new EtcdDatabases(answers, alarms);
    }

    /**
     * Adds the databases to the observation if etcd's health endpoint indicates an alarm. That
     * check starts no process on the host, and agents of all releases have it.
     */
    ObservedCluster readIfAlarmed(ObservedCluster observed, List<EtcdState.Member> members)
            throws InterruptedException {
        for (EtcdState.Member member : members) {
            var error = healthError(observed, member.hostId());
            if (error.isEmpty()) {
                continue;
            }
            if (error.get().isEmpty()) {
                return observed;
            }
            boolean full = error.get().contains(EtcdSpace.NOSPACE);
            // etcd 3.4 does not give the reason.
            if (full || error.get().endsWith("{\"health\":\"false\"}")) {
                var databases = read(members);
                var alarms = new HashSet<>(databases.alarms());
                if (full) {
                    alarms.add(EtcdSpace.NOSPACE);
                }
                return observed.with(
                        observed.etcd().with(new EtcdDatabases(databases.members(), alarms)));
            }
        }
        return observed;
    }

    /** Returns an empty string if the member is healthy, or nothing if it cannot be asked. */
    private Optional<String> healthError(ObservedCluster observed, HostId host)
            throws InterruptedException {
        var unit =
                observed.host(host)
                        .filter(it -> it.connected())
                        .flatMap(it -> it.role(ROLE).unit(ROLE));
        if (unit.filter(UnitState::active).isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    agents.probe(host, ROLE, ProbeCall.of("health"), HEALTH_DEADLINE).error());
        } catch (HostAwayException e) {
            return Optional.empty();
        }
    }

    private Member ask(String host, HostId id) throws InterruptedException {
        try {
            var reading = agents.probe(id, ROLE, Defragmentation.STORAGE, DEADLINE);
            if (reading.details() instanceof EtcdStorage storage) {
                State failed = storage.defragmenting() ? State.DEFRAGMENTING : State.NOT_SERVING;
                State state = reading.ok() ? State.SERVING : failed;
                return new Member(host, id, state, reading.error(), Optional.of(storage));
            }
            return agents.observe(id, DEADLINE).supports(AgentFeature.MAINTAINS_ETCD)
                    ? silent(host, id, State.DOWN, "etcd does not respond: " + reading.error())
                    : silent(
                            host,
                            id,
                            State.AGENT_TOO_OLD,
                            "the agent is too old; run `davit agents upgrade`");
        } catch (HostAwayException e) {
            return silent(host, id, State.OFFLINE, "the host is offline");
        }
    }

    private static Member silent(String host, HostId id, State state, String error) {
        return new Member(host, id, state, error, Optional.empty());
    }
}
