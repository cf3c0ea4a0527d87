package io.davit.controller.cluster.snapshot;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.QuorumGuard;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.state.files.Room;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Chooses the etcd member that a snapshot is taken from, on what all of them say now, if there is
 * room for what it has. An operation that loses it ends, and asking again costs nothing.
 *
 * <ol>
 *   <li>It is a voter that answers a linearizable read itself.
 *   <li>It is at most {@value QuorumGuard#MAX_LAG} entries behind. The highest index that counts is
 *       one that a quorum has: a single member's mistake makes nobody else look lagging.
 *   <li>A follower goes before the leader, which has more to do; else the first by name.
 * </ol>
 */
public final class SnapshotSource {

    private static final Duration READING = Duration.ofSeconds(5);

    private final Agents agents;
    private final SnapshotStore store;

    public SnapshotSource(Agents agents, SnapshotStore store) {
        this.agents = agents;
        this.store = store;
    }

    /** What came of asking. */
    public sealed interface Choice {}

    /**
     * @param host spec name
     * @param databaseBytes as it says
     */
    public record Chosen(String host, long databaseBytes) implements Choice {}

    /** No snapshot can be taken; why, of each member where it is theirs. */
    public record Nobody(List<Blocker> why) implements Choice {
        public Nobody {
            why = List.copyOf(why);
        }
    }

    /** One that is held, whole. */
    public Optional<Snapshot> held(String name) {
        return store.held(name);
    }

    public Choice choose(AcceptedCluster cluster) throws InterruptedException {
        if (!(cluster.record().etcd() instanceof EtcdState.Bootstrapped)) {
            return nobody(
                    "this cluster's etcd has never been started",
                    "create the cluster first with `davit apply`");
        }
        return switch (chooseMember(cluster)) {
            case Chosen chosen when freeBytes() < chosen.databaseBytes() + Room.RESERVE ->
                    nobody(
                            "the controller has %d MiB of free disk space, but needs %d MiB"
                                    .formatted(
                                            freeBytes() >> 20,
                                            chosen.databaseBytes() + Room.RESERVE >> 20),
                            "free up disk space on the controller's host; `davit etcd snapshots`"
                                    + " lists the stored snapshots");
            case Chosen chosen -> chosen;
            case Nobody nobody -> nobody;
        };
    }

    private long freeBytes() {
        try {
            return store.freeBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot check the free space in the snapshot directory", e);
        }
    }

    private static Nobody nobody(String cause, String remedy) {
        return new Nobody(List.of(Blocker.of(cause, remedy)));
    }

    private Choice chooseMember(AcceptedCluster cluster) throws InterruptedException {
        var asked = new TreeMap<String, Future<Answer>>();
        var answers = new TreeMap<String, Answer>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (EtcdState.Member member : cluster.record().etcd().members()) {
                asked.put(member.host(), threads.submit(() -> ask(member.hostId())));
            }
            for (var answer : asked.entrySet()) {
                answers.put(answer.getKey(), answer.getValue().get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot query the etcd members: " + e.getCause(), e);
        }
        return of(answers);
    }

    private Answer ask(HostId host) throws InterruptedException {
        try {
            return answer(
                    agents.probe(host, Role.ETCD.text(), ProbeCall.of(Watched.MEMBER), READING));
        } catch (HostAwayException e) {
            return new Silent("the host is offline");
        }
    }

    static Answer answer(ProbeReading reading) {
        return reading.ok() && reading.details() instanceof EtcdMember member
                ? new Told(member)
                : new Silent("the etcd member does not respond: " + reading.error());
    }

    /** What a host answers. */
    sealed interface Answer {}

    record Told(EtcdMember member) implements Answer {}

    record Silent(String why) implements Answer {}

    /** The choice among these answers, by spec name. */
    static Choice of(SortedMap<String, Answer> answers) {
        long highest = highest(answers);
        var fit = new TreeMap<String, EtcdMember>();
        var why = new ArrayList<Blocker>();
        answers.forEach((host, answer) -> {
            switch (answer) {
                case Silent silent -> why.add(blocker(host, silent.why()));
                case Told told ->
                        whyNot(told.member(), highest)
                                .ifPresentOrElse(
                                        cause -> why.add(blocker(host, cause)),
                                        () -> fit.put(host, told.member()));
            }
        });
        return fit.entrySet().stream()
                .filter(member -> follows(member.getValue()))
                .findFirst()
                .or(() -> fit.entrySet().stream().findFirst())
                .<Choice>map(member -> new Chosen(member.getKey(), member.getValue().dbSizeBytes()))
                .orElseGet(() -> new Nobody(why));
    }

    private static Blocker blocker(String host, String cause) {
        return Blocker.of(cause, "run `davit why " + host + "` for details")
                .at(host, Role.ETCD.text());
    }

    private static Optional<String> whyNot(EtcdMember member, long highest) {
        if (!member.servedRead()) {
            return Optional.of("the etcd member cannot serve a linearizable read");
        }
        if (member.isLearner()) {
            return Optional.of("the etcd member is still a learner");
        }
        long behind = highest - member.raftIndex();
        return behind > QuorumGuard.MAX_LAG
                ? Optional.of("the etcd member is %d Raft log entries behind".formatted(behind))
                : Optional.empty();
    }

    private static boolean follows(EtcdMember member) {
        return !member.memberId().equals(member.leaderId());
    }

    private static long highest(SortedMap<String, Answer> answers) {
        var indexes = new ArrayList<Long>();
        answers.values()
                .forEach(answer ->
                        indexes.add(answer instanceof Told told ? told.member().raftIndex() : 0L));
        indexes.sort(Collections.reverseOrder());
        return indexes.isEmpty() ? 0 : indexes.get(indexes.size() / 2);
    }
}
