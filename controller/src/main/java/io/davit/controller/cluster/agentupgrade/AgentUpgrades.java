package io.davit.controller.cluster.agentupgrade;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.run.EndRecorder;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.fleet.session.ArtifactGate;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.StateStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upgrades of agents, one at a time. After a start of the controller {@link #resume} goes on with
 * the one that ran.
 */
public final class AgentUpgrades implements ArtifactGate, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AgentUpgrades.class);
    private static final String AGAIN = "run `davit agents upgrade` again";

    private final UpgradePlanner planner;
    private final AgentBuilds agents;
    private final Fleet fleet;
    private final UpgradeStore store;
    private final EventLog events;
    private final Timer timer;
    private final long epoch;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private @Nullable Thread thread;
    private @Nullable UpgradeRun run;

    /**
     * @param ids of upgrades; they sort by time
     */
    public AgentUpgrades(
            AgentPackages packages,
            AgentBuilds agents,
            Fleet fleet,
            Changes changes,
            StateStore store,
            EventLog events,
            Timer timer,
            long epoch,
            String controllerVersion,
            Supplier<String> ids) {
        this.planner = new UpgradePlanner(packages, agents, fleet, timer, controllerVersion, ids);
        this.agents = agents;
        this.fleet = fleet;
        this.store = new UpgradeStore(changes, store);
        this.events = events;
        this.timer = timer;
        this.epoch = epoch;
    }

    /**
     * What is asked for.
     *
     * @param hosts as people name them; empty: all
     * @param version or build; empty: the controller's own
     * @param again also to what did not stand its trial on a host before
     */
    public record Request(List<String> hosts, String version, boolean again) {
        public Request {
            hosts = List.copyOf(hosts);
        }
    }

    /** What comes of a request. */
    public sealed interface Answer {}

    /** Something is in the way; nothing was done. */
    public record Refused(List<Blocker> why) implements Answer {
        public Refused {
            why = List.copyOf(why);
        }
    }

    /** They all run it. */
    public record NothingToDo() implements Answer {}

    /** This is what it does, or would do. */
    public record Accepted(View view) implements Answer {}

    /**
     * An upgrade with its hosts.
     *
     * @param waitsFor what the next batch waits for; empty if for nothing
     */
    public record View(UpgradeRecord upgrade, List<HostUpgrade> hosts, String waitsFor) {
        public View {
            hosts = List.copyOf(hosts);
        }
    }

    /** The newest, running or ended. */
    public synchronized Optional<View> newest() {
        return store.newest()
                .map(upgrade ->
                        new View(
                                upgrade,
                                store.hosts(upgrade.id()),
                                run == null || upgrade.state().ended() ? "" : run.waitsFor()));
    }

    /** What would be done. */
    public Answer plan(Request request) throws InterruptedException {
        return planner.plan(Actor.controller(), request);
    }

    /** Does it; where all of it is being done already, it is not begun twice. */
    public Answer begin(Actor actor, Request request) throws InterruptedException {
        var draft = planner.plan(actor, request);
        if (!(draft instanceof Accepted accepted)) {
            return draft;
        }
        var upgrade = accepted.view().upgrade();
        var other = store.begin(actor, upgrade, accepted.view().hosts());
        if (other.isPresent()) {
            return beside(other.get(), accepted.view());
        }
        LOG.info(
                "accepted agent upgrade {}: {} agents to version {}",
                upgrade.id(),
                accepted.view().hosts().size(),
                upgrade.version());
        start(upgrade, false);
        return accepted;
    }

    private Answer beside(UpgradeRecord running, View wanted) {
        boolean again = running.again() || !wanted.upgrade().again();
        return again && targets(store.hosts(running.id())).containsAll(targets(wanted.hosts()))
                ? newest().<Answer>map(Accepted::new).orElseThrow()
                : new Refused(List.of(busy(running)));
    }

    private static Set<List<String>> targets(List<HostUpgrade> hosts) {
        return hosts.stream()
                .map(host -> List.of(host.hostId(), host.target().build()))
                .collect(Collectors.toSet());
    }

    private static Blocker busy(UpgradeRecord running) {
        return Blocker.of(
                "agent upgrade %s to version %s is already running"
                        .formatted(running.id(), running.version()),
                "follow it with `davit agents`, or stop it with `davit agents cancel`");
    }

    private synchronized void start(UpgradeRecord upgrade, boolean afterRestart) {
        cancelled.set(upgrade.state() == UpgradeRecord.State.CANCELLING);
        var next =
                new UpgradeRun(
                        upgrade,
                        store,
                        agents,
                        fleet,
                        events,
                        timer,
                        epoch,
                        cancelled,
                        afterRestart);
        run = next;
        thread = Thread.ofVirtual().name("agents-upgrade").start(() -> run(next, upgrade));
    }

    private void run(UpgradeRun next, UpgradeRecord upgrade) {
        try {
            next.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the store says RUNNING: it goes on later
        } catch (RuntimeException e) {
            LOG.error("cannot continue agent upgrade {}", upgrade.id(), e);
            var end =
                    upgrade.ended(
                            UpgradeRecord.State.FAILED,
                            List.of(
                                    Blocker.of(
                                            "internal error in the controller: " + e,
                                            "check the controller's log, then " + AGAIN)),
                            timer.now());
            EndRecorder.store(
                    "agent upgrade " + end.id(), timer, () -> store.save(Actor.controller(), end));
        }
    }

    /** Goes on with what ran when the controller stopped. */
    public void resume() {
        store.running().ifPresent(upgrade -> start(upgrade, true));
    }

    /** No further host begins; empty if none runs. */
    public synchronized Optional<View> cancel(Actor actor) {
        var runs = store.running();
        if (runs.isEmpty()) {
            return Optional.empty();
        }
        if (runs.get().state() == UpgradeRecord.State.RUNNING) {
            store.save(actor, runs.get().cancelling());
        }
        cancelled.set(true);
        return newest();
    }

    @Override
    public boolean mayFetch(HostId from, String sha256) {
        return store.running().stream()
                .flatMap(upgrade -> store.hosts(upgrade.id()).stream())
                .anyMatch(host ->
                        host.state() == HostUpgrade.State.SENT
                                && host.hostId().equals(from.value())
                                && host.target().sha256().equals(sha256));
    }

    @Override
    public void close() {
        var running = thread;
        if (running != null) {
            running.interrupt();
            try {
                running.join(Duration.ofSeconds(30));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
