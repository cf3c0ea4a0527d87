package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.engine.guard.RestartGuard;
import io.davit.controller.engine.observe.SystemWorkloadReadings;
import io.davit.controller.engine.observe.VirtualIpHolders;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.ports.ClusterStore;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.ControllerWork.AwaitProbe;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.FirstServer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Does the controller's own steps. Marks are compare-and-swap on the cluster's record: a mark that
 * does not follow from what stands there is refused, since then the plan is stale.
 */
final class ControllerSteps {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration PROBE = Duration.ofSeconds(10);

    private final Agents agents;
    private final ClusterStore clusters;
    private final MaterialSource material;
    private final RestartGuard guard;
    private final Timer timer;

    ControllerSteps(
            Agents agents,
            ClusterStore clusters,
            MaterialSource material,
            RestartGuard guard,
            Timer timer) {
        this.agents = agents;
        this.clusters = clusters;
        this.material = material;
        this.guard = guard;
        this.timer = timer;
    }

    /** A mark did not follow. */
    private static final class StaleException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StaleException(String message) {
            super(message);
        }
    }

    /**
     * Does one of them.
     *
     * @param ends of the run that it belongs to
     * @param saying hears what it waits for
     * @param cancellation ends the waiting
     */
    StepOutcome run(
            String cluster,
            ControllerWork work,
            StepEnds ends,
            Consumer<String> saying,
            Cancellation cancellation)
            throws InterruptedException {
        try {
            return switch (work) {
                case ControllerWork.MakeMaterial _ -> {
                    material.make(cluster);
                    yield new StepOutcome.Changed("created " + work.what());
                }
                case ControllerWork.RotateAgentToken rotate -> rotate(cluster, rotate);
                case ControllerWork.RotateServerCredentials rotate ->
                        credentials(
                                cluster,
                                rotate,
                                now -> now.version() == rotate.version() - 1,
                                now -> now.next(rotate.excludedHosts()));
                case ControllerWork.MarkServerCredentialsGiven given ->
                        credentials(
                                cluster,
                                given,
                                now -> now.version() == given.version(),
                                ServerCredentials::handedOut);
                case ControllerWork.MarkServerCredentialsAlone alone ->
                        credentials(
                                cluster,
                                alone,
                                now ->
                                        now.given() == alone.version()
                                                && now.version() == alone.version(),
                                ServerCredentials::settled);
                case ControllerWork.MarkEtcdBootstrapping begun ->
                        mark(cluster, r -> begin(r, begun));
                case ControllerWork.MarkEtcdBootstrapped done -> mark(cluster, r -> done(r, done));
                case ControllerWork.MarkEtcdRestored restored ->
                        mark(cluster, r -> restore(r, restored));
                case ControllerWork.MarkEtcdChanging begun ->
                        mark(cluster, r -> change(r, etcd -> etcd.begin(begun.change())));
                case ControllerWork.MarkEtcdChanged ended ->
                        mark(cluster, r -> change(r, etcd -> etcd.end(ended.change())));
                case ControllerWork.MarkEtcdMoved moved ->
                        mark(cluster, r -> change(r, etcd -> etcd.moved(moved.member())));
                case ControllerWork.MarkFirstServerStarting first ->
                        mark(cluster, r -> choose(r, first));
                case ControllerWork.MarkFirstServerStarted first ->
                        mark(cluster, r -> first(r, first));
                case ControllerWork.MarkJoined joined ->
                        mark(
                                cluster,
                                r -> r.withJoined(joined.role(), joined.host(), joined.hostId()));
                case ControllerWork.MarkLeft left ->
                        mark(
                                cluster,
                                r -> r.withoutJoined(left.role(), left.host(), left.hostId()));
                case AwaitProbe await -> await(await, saying, cancellation);
                case ControllerWork.AwaitVirtualIp await ->
                        new VirtualIpHolders(agents, timer)
                                .await(clusters.load(cluster), await, saying, cancellation);
                case ControllerWork.MayRestart may ->
                        guard.forbidsServer(clusters.load(cluster), may.host(), may.allowDowntime())
                                .orElse(new StepOutcome.Unchanged());
                case ControllerWork.MayUpgrade may ->
                        guard.waitsForOthers(
                                        clusters.load(cluster),
                                        may.host(),
                                        Role.of(may.role()).orElseThrow())
                                .orElse(new StepOutcome.Unchanged());
                case ControllerWork.AwaitSystemWorkloads await ->
                        new SystemWorkloadReadings(agents, timer)
                                .await(await, saying, cancellation);
                case ControllerWork.MayReboot may ->
                        guard.forbidsReboot(clusters.load(cluster), may.host(), may.allowDowntime())
                                .orElse(new StepOutcome.Unchanged());
                case ControllerWork.InWindow _ ->
                        cancellation.heedsWindow()
                                ? ClosedWindow.look(clusters.load(cluster), timer.now())
                                : new StepOutcome.Unchanged();
                case ControllerWork.Pause pause -> {
                    cancellation.pause(ControllerWork.Pause.BY);
                    yield new StepOutcome.Changed(pause.what());
                }
                case ControllerWork.AwaitBoot await ->
                        new NextBoot(agents, timer).await(await, saying, cancellation);
                case ControllerWork.MayLeave may ->
                        guard.forbidsLeaving(clusters.load(cluster), may.hostId())
                                .orElse(new StepOutcome.Unchanged());
                case ControllerWork.EndBinding end -> {
                    clusters.unbind(
                            cluster, end.host(), new HostId(end.hostId().id()), end.parting());
                    yield new StepOutcome.Changed(end.what());
                }
                case ControllerWork.EndCluster end -> {
                    clusters.end(end.name(), end.secrets());
                    yield new StepOutcome.Changed("removed " + end.what());
                }
                case AwaitTurn turn -> {
                    ends.await(turn.after());
                    yield new StepOutcome.Unchanged();
                }
            };
        } catch (StaleException e) {
            return new StepOutcome.Stale("the plan is out of date: " + e.getMessage());
        }
    }

    private StepOutcome rotate(String cluster, ControllerWork.RotateAgentToken rotate) {
        var now = material.material(cluster).agentToken();
        if (now.version() != rotate.version() - 1) {
            throw new StaleException("the K3s agent token is now at version " + now.version());
        }
        material.rotateAgentToken(
                cluster, new AgentToken(rotate.version(), rotate.excludedHosts()));
        return new StepOutcome.Changed("created " + rotate.what());
    }

    private StepOutcome credentials(
            String cluster,
            ControllerWork work,
            Predicate<ServerCredentials> follows,
            UnaryOperator<ServerCredentials> change) {
        var now = material.material(cluster).serverCredentials();
        if (!follows.test(now)) {
            throw new StaleException(
                    "the K3s server credentials are now at version %d, and hosts receive version %d"
                            .formatted(now.version(), now.given()));
        }
        material.serverCredentials(cluster, change.apply(now));
        return new StepOutcome.Changed("stored: " + work.what());
    }

    private StepOutcome mark(String cluster, UnaryOperator<ClusterRecord> change) {
        clusters.update(cluster, change);
        return new StepOutcome.Changed("stored");
    }

    private static ClusterRecord begin(
            ClusterRecord record, ControllerWork.MarkEtcdBootstrapping mark) {
        var begun = new EtcdState.Bootstrapping(mark.incarnation(), mark.token(), mark.members());
        return switch (record.etcd()) {
            case EtcdState.None _ -> record.withEtcd(begun);
            case EtcdState.Bootstrapping there when there.equals(begun) -> record;
            case EtcdState.Bootstrapping there ->
                    throw new StaleException(
                            "the bootstrap of etcd cluster "
                                    + there.incarnation()
                                    + " has already started");
            case EtcdState.Bootstrapped there ->
                    throw new StaleException(
                            "etcd is already bootstrapped as cluster " + there.incarnation());
        };
    }

    private static ClusterRecord done(
            ClusterRecord record, ControllerWork.MarkEtcdBootstrapped mark) {
        return switch (record.etcd()) {
            case EtcdState.Bootstrapping there
                    when there.incarnation().equals(mark.incarnation()) ->
                    record.withEtcd(there.done());
            case EtcdState.Bootstrapped there when there.incarnation().equals(mark.incarnation()) ->
                    record;
            case EtcdState.None _, EtcdState.Bootstrapping _, EtcdState.Bootstrapped _ ->
                    throw new StaleException(
                            "the current etcd cluster is not " + mark.incarnation());
        };
    }

    private static ClusterRecord restore(
            ClusterRecord record, ControllerWork.MarkEtcdRestored mark) {
        int times = record.restored().times();
        if (times == mark.snapshot().after().times() && record.etcd().equals(mark.etcd())) {
            return record;
        }
        if (times != mark.snapshot().after().times() - 1) {
            throw new StaleException(
                    "the cluster has been restored from a snapshot %d times, which is not the number that the plan expected"
                            .formatted(times));
        }
        return record.restored(mark.etcd(), mark.snapshot());
    }

    private static ClusterRecord change(
            ClusterRecord record, UnaryOperator<EtcdState.Bootstrapped> change) {
        if (!(record.etcd() instanceof EtcdState.Bootstrapped etcd)) {
            throw new StaleException("etcd is not bootstrapped");
        }
        try {
            return record.withEtcd(change.apply(etcd));
        } catch (IllegalStateException e) {
            throw new StaleException(String.valueOf(e.getMessage()));
        }
    }

    private static ClusterRecord choose(
            ClusterRecord record, ControllerWork.MarkFirstServerStarting mark) {
        var chosen = new FirstServer.Starting(mark.host(), mark.hostId());
        return switch (record.firstServer()) {
            case FirstServer.None _ -> record.withFirstServer(chosen);
            case FirstServer.Starting there when there.equals(chosen) -> record;
            case FirstServer.Starting there ->
                    throw new StaleException("the first server is " + there.host());
            case FirstServer.Started there ->
                    throw new StaleException("the first server was " + there.host());
        };
    }

    private static ClusterRecord first(
            ClusterRecord record, ControllerWork.MarkFirstServerStarted mark) {
        var done = new FirstServer.Started(mark.host(), mark.hostId());
        return switch (record.firstServer()) {
            case FirstServer.Starting there when there.hostId().equals(mark.hostId()) ->
                    record.withFirstServer(done);
            case FirstServer.Started there when there.equals(done) -> record;
            case FirstServer.None _, FirstServer.Starting _, FirstServer.Started _ ->
                    throw new StaleException(mark.host() + " is not the first server");
        };
    }

    private StepOutcome await(AwaitProbe await, Consumer<String> saying, Cancellation cancellation)
            throws InterruptedException {
        if (await.via().isEmpty()) {
            return new StepOutcome.Blocked(
                    "no host is online to run the health check " + await.probe(),
                    "bring at least one host with this role back online");
        }
        String name = "probe " + await.role() + "." + await.probe();
        var begun = timer.moment();
        var last = new Told(true, "");
        while (true) {
            var told = ask(await);
            if (told.answered() && told.error().isEmpty()) {
                return new StepOutcome.Changed(await.probe() + " passed");
            }
            if (!told.equals(last)) {
                saying.accept(name + ": " + told.error());
            }
            last = told;
            if (cancellation.asked()) {
                return Cancellation.outcome(name + ": " + told.error());
            }
            if (timer.isOver(begun, await.deadline())) {
                String why =
                        "%s did not pass within %d s: %s"
                                .formatted(name, await.deadline().toSeconds(), told.error());
                return told.answered()
                        ? new StepOutcome.Failed(why, List.of())
                        : new StepOutcome.Unknown("contact lost: " + why);
            }
            timer.sleep(POLL);
        }
    }

    /**
     * @param answered a host gave it; else all are away
     * @param error empty: the probe succeeds
     */
    private record Told(boolean answered, String error) {}

    /** It is so when one of the hosts says so: another one may only be out of order itself. */
    private Told ask(AwaitProbe await) throws InterruptedException {
        var told = new Told(false, "");
        for (HostId host : await.via()) {
            try {
                var reading = agents.probe(host, await.role(), await.probe(), PROBE);
                if (reading.ok()) {
                    return new Told(true, "");
                }
                told =
                        new Told(
                                true,
                                reading.error().isEmpty() ? "not passing yet" : reading.error());
            } catch (HostAwayException e) {
                told = told.answered() ? told : new Told(false, String.valueOf(e.getMessage()));
            }
        }
        return told;
    }
}
