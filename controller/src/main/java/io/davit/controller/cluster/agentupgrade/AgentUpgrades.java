package io.davit.controller.cluster.agentupgrade;

import static io.davit.controller.cluster.accepted.StoredOperations.OPERATIONS;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.fleet.session.ArtifactGate;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Transaction;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts, cancels and reports agent upgrades. {@link Operations} runs them, one at a time. */
public final class AgentUpgrades implements ArtifactGate {

    private static final Logger LOG = LoggerFactory.getLogger(AgentUpgrades.class);

    private final UpgradePlanner planner;
    private final Operations operations;
    private final OperationStore store;
    private final Changes changes;

    /** The ID of the running upgrade, or else of the last one. */
    private volatile Optional<String> newest;

    /** Creates the service, and registers the rollout with the engine. */
    public AgentUpgrades(
            AgentRollout rollout,
            AgentPackages packages,
            Operations operations,
            OperationStore store,
            Changes changes,
            String controllerVersion,
            Supplier<String> ids) {
        this.planner =
                new UpgradePlanner(
                        packages,
                        rollout.agents(),
                        rollout.fleet(),
                        rollout.timer(),
                        controllerVersion,
                        ids);
        this.operations = operations;
        this.store = store;
        this.changes = changes;
        this.newest =
                store.all().stream()
                        .filter(AgentUpgrades::isUpgrade)
                        .min(Comparator.comparing(it -> it.state().ended()))
                        .map(OperationRecord::id);
        operations.register(Intent.UpgradeAgents.class, rollout);
    }

    /**
     * A request to upgrade agents.
     *
     * @param hosts names or ID prefixes; empty for all hosts
     * @param version a version or build; empty for the controller's version
     * @param again also install a build that a host has rolled back before
     */
    public record Request(List<String> hosts, String version, boolean again) {
        public Request {
            hosts = List.copyOf(hosts);
        }
    }

    /** The result of a request. */
    public sealed interface Answer {}

    /** The upgrade cannot start. */
    public record Refused(List<Blocker> why) implements Answer {
        public Refused {
            why = List.copyOf(why);
        }
    }

    /** All hosts already run the build. */
    public record NothingToDo() implements Answer {}

    /** The planned or running upgrade. */
    public record Accepted(View view) implements Answer {}

    /** An upgrade, its hosts, and what the next batch is waiting for, if anything. */
    public record View(OperationRecord upgrade, List<HostUpgrade> hosts, String waitsFor) {
        public View {
            hosts = List.copyOf(hosts);
        }

        public String version() {
            return AgentRollout.intent(upgrade).version();
        }

        private Set<List<String>> targets() {
            return hosts.stream()
                    .map(it -> List.of(it.work().hostId(), it.work().target().build()))
                    .collect(Collectors.toSet());
        }
    }

    private static boolean isUpgrade(OperationRecord operation) {
        return operation.approval().intent() instanceof Intent.UpgradeAgents;
    }

    /** Returns the running upgrade, or else the last one. */
    public Optional<View> newest() {
        return newest.flatMap(store::find).map(this::view);
    }

    private View view(OperationRecord upgrade) {
        var steps = operations.steps(upgrade.id());
        var waitsFor =
                steps.stream()
                        .filter(it -> it.state() == StepState.WAITING && !it.detail().isEmpty())
                        .map(StepRecord::detail);
        return new View(upgrade, HostUpgrade.of(steps), waitsFor.findFirst().orElse(""));
    }

    private Optional<View> running() {
        return newest.flatMap(store::find).filter(it -> !it.state().ended()).map(this::view);
    }

    /** Returns what {@link #begin} would do. */
    public Answer plan(Request request) throws InterruptedException {
        return planner.plan(Actor.controller(), request);
    }

    /** Starts an upgrade, or returns the running one if it covers the request. */
    public Answer begin(Actor actor, Request request) throws InterruptedException {
        var answer = planner.plan(actor, request);
        return answer instanceof Accepted(var planned) ? start(actor, planned) : answer;
    }

    private synchronized Answer start(Actor actor, View planned) {
        var running = running();
        if (running.isPresent()) {
            return join(running.get(), planned);
        }
        var upgrade = planned.upgrade();
        var hostIds = planned.hosts().stream().map(it -> it.work().hostId()).toList();
        var steps = planned.hosts().stream().map(HostUpgrade::step).toList();
        save(
                actor,
                "davit.operator.v1.Agents/Upgrade",
                planned.version() + " " + hostIds,
                upgrade.id(),
                transaction -> {
                    transaction.put(OPERATIONS, upgrade.id(), upgrade);
                    StoredOperations.putSteps(transaction, upgrade.id(), steps);
                });
        newest = Optional.of(upgrade.id());
        LOG.info(
                "accepted agent upgrade {}: {} agents to version {}",
                upgrade.id(),
                steps.size(),
                planned.version());
        try {
            operations.start(upgrade);
        } catch (OperationRefusedException e) {
            throw new IllegalStateException("cannot start the agent upgrade", e);
        }
        return new Accepted(planned);
    }

    private static Answer join(View running, View planned) {
        boolean covered =
                running.targets().containsAll(planned.targets())
                        && (AgentRollout.intent(running.upgrade()).again()
                                || !AgentRollout.intent(planned.upgrade()).again());
        var busy =
                Blocker.of(
                        "agent upgrade %s to version %s is already running"
                                .formatted(running.upgrade().id(), running.version()),
                        "follow it with `davit agents`, or stop it with `davit agents cancel`");
        return covered ? new Accepted(running) : new Refused(List.of(busy));
    }

    /** Starts no further host, also after a restart. Returns empty if no upgrade is running. */
    public synchronized Optional<View> cancel(Actor actor) {
        String id = running().map(it -> it.upgrade().id()).orElse(null);
        if (id == null) {
            return Optional.empty();
        }
        save(
                actor,
                "agent-upgrade.cancelling",
                "",
                id,
                transaction ->
                        transaction
                                .find(OPERATIONS, id)
                                .filter(it ->
                                        !it.state().ended() && !AgentRollout.intent(it).cancelled())
                                .ifPresent(it -> transaction.put(OPERATIONS, id, cancelled(it))));
        try {
            operations.cancel(id);
        } catch (OperationRefusedException e) {
            LOG.debug("agent upgrade {} ended before it was cancelled", id, e);
        }
        return newest();
    }

    private static OperationRecord cancelled(OperationRecord upgrade) {
        var was = AgentRollout.intent(upgrade);
        var intent = new Intent.UpgradeAgents(was.version(), was.again(), was.health(), true);
        return UpgradePlanner.operation(
                upgrade.id(), intent, upgrade.operator(), upgrade.startedAt());
    }

    private void save(
            Actor actor, String method, String request, String id, Consumer<Transaction> work) {
        changes.make(
                new Change(actor, method, "agent-upgrade/" + id, request),
                transaction -> {
                    work.accept(transaction);
                    return id;
                });
    }

    @Override
    public boolean mayFetch(HostId from, String sha256) {
        return running().stream()
                .flatMap(upgrade -> upgrade.hosts().stream())
                .anyMatch(host ->
                        host.state() == HostUpgrade.State.SENT
                                && host.work().hostId().equals(from.value())
                                && host.work().target().sha256().equals(sha256));
    }
}
