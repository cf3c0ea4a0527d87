package io.davit.controller.engine.run;

import io.davit.common.Backoff;
import io.davit.controller.engine.guard.RestartGuard;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepProgress;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.ClusterStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.HealthCheck;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.engine.ports.SecretResolver;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ControllerWork.Pause;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs an operation on a cluster, level-triggered: it never resumes from memory.
 *
 * <ol>
 *   <li>Observe and plan.
 *   <li>Blockers end it with all of them as causes. An empty plan ends it as done, or incomplete
 *       where a host is away; or lets it go on with its next version ({@link VersionGate}).
 *   <li>A plan that goes beyond the approved envelope parks it, with the difference.
 *   <li>Else the round is stored and the plan's graph runs once ({@link GraphRun}).
 *   <li>A step that failed or is blocked ends it, with all causes, after everything independent is
 *       through. Where contact was lost, or an agent asks for a retry, it waits and begins anew;
 *       after {@value #STALLED_ROUNDS} rounds without progress, or when what was done is seen as
 *       not done again, it needs attention.
 * </ol>
 *
 * Losing the controller at any point is the same as beginning anew.
 */
public final class Executor implements Workflow {

    private static final int STALLED_ROUNDS = 6;
    private static final int REPEATS = 2;

    /** Longer than the time between two health reports, which may still show the state before. */
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(40);

    private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(1);
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(60));

    private final Agents agents;
    private final ClusterStore clusters;
    private final OperationStore store;
    private final LivePlanner planner;
    private final VersionGate gate;
    private final HealthCheck health;
    private final RunServices services;

    public Executor(
            Agents agents,
            ClusterStore clusters,
            OperationStore store,
            MaterialSource material,
            SecretResolver secrets,
            ArtifactStaging artifacts,
            RunningSteps running,
            Epoch epoch,
            LivePlanner planner,
            HealthCheck health,
            Timer timer) {
        this.health = health;
        this.agents = agents;
        this.clusters = clusters;
        this.store = store;
        this.planner = planner;
        this.gate = new VersionGate(clusters, planner, timer);
        var guard = new RestartGuard(agents);
        this.services =
                new RunServices(
                        agents,
                        new ControllerSteps(agents, clusters, material, guard, timer),
                        guard,
                        new CommandMaker(material, secrets),
                        artifacts,
                        running,
                        epoch,
                        timer);
    }

    OperationFeed feed(OperationRecord operation) {
        return new OperationFeed(store, operation);
    }

    Timer timer() {
        return services.timer();
    }

    @Override
    public OperationRecord aborted(OperationRecord operation, String cause, Instant now) {
        var why = Blocker.of(cause, "check the controller's log, then resume the operation");
        return operation.ended(OperationState.NEEDS_ATTENTION, List.of(why), List.of(), now);
    }

    @Override
    public OperationRecord run(OperationFeed feed, Cancellation cancellation, boolean afterRestart)
            throws InterruptedException {
        var returning = new ReturningHosts(agents, afterRestart);
        long sequence = services.epoch().nextOperationSequence();
        var repeats = new Repeats();
        int stalled = 0;
        storePendingPause(feed);
        if (afterRestart) {
            pauseAgain(feed, cancellation);
        }
        while (true) {
            if (cancellation.asked()) {
                return cancelled(feed, cancellation);
            }
            var there = clusters.find(feed.operation().cluster());
            if (there.isEmpty()) {
                return end(feed, OperationState.DONE, List.of()); // it was taken down
            }
            // who joined a pool meanwhile waits for the end of this operation
            var cluster = there.get().knowing(feed.operation().envelope().bindings().keySet());
            var plan = plan(feed, cluster);
            if (returning.await(cluster, plan)) {
                continue;
            }
            if (plan.converged() && !feed.operation().next().isEmpty()) {
                var inTheWay = gate.pass(feed, cancellation);
                if (!inTheWay.isEmpty()) {
                    return end(feed, OperationState.FAILED, inTheWay);
                }
                repeats = new Repeats(); // the same steps, for another version
                continue;
            }
            if (plan.converged() && feed.operation().approval().intent().endsHealthy()) {
                var problems = awaitHealthy(cluster, cancellation);
                return end(
                        feed,
                        problems.isEmpty() ? OperationState.DONE : OperationState.INCOMPLETE,
                        problems);
            }
            var verdict = judge(feed, plan, cluster);
            if (verdict.isPresent()) {
                return verdict.get();
            }
            var again = repeats.of(plan);
            if (!again.isEmpty()) {
                return end(feed, OperationState.NEEDS_ATTENTION, again);
            }
            var round = feed.operation().nextRound();
            feed.planned(round, plan.steps().stream().map(step -> named(step, round)).toList());
            storePendingPause(feed);
            new ClusterSteps(cluster, feed, services, cancellation, sequence).run();
            storePendingPause(feed);

            var steps = feed.steps();
            var causes = causes(steps, StepState.FAILED, StepState.BLOCKED);
            if (!causes.isEmpty()) {
                return end(feed, OperationState.FAILED, withRepairs(causes, feed, cluster));
            }
            var closed = ClosedWindow.pause(feed.operation(), steps);
            if (closed.isPresent() && !cancellation.asked()) {
                return end(feed, OperationState.PAUSED, List.of(closed.get()));
            }
            repeats.remember(steps);
            stalled = steps.stream().anyMatch(Executor::madeProgress) ? 0 : stalled + 1;
            var open = causes(steps, StepState.RETRYING, StepState.UNKNOWN);
            if (stalled >= STALLED_ROUNDS) {
                return end(
                        feed,
                        OperationState.NEEDS_ATTENTION,
                        open.isEmpty() ? steps.stream().map(Executor::forNothing).toList() : open);
            }
            returning.expect();
            if (!open.isEmpty()) {
                services.timer().sleep(BACKOFF.delay(stalled + 1));
            }
        }
    }

    /** Names the repair for a step that failed on a damaged host, since another apply fails too. */
    private List<Blocker> withRepairs(
            List<Blocker> causes, OperationFeed feed, AcceptedCluster cluster)
            throws InterruptedException {
        if (!feed.operation().approval().intent().endsHealthy()) {
            return causes;
        }
        var damage = health.damage(cluster);
        return causes.stream()
                .map(cause ->
                        damage.stream()
                                .filter(it ->
                                        it.host().equals(cause.host())
                                                && it.role().equals(cause.role()))
                                .findFirst()
                                .map(it ->
                                        Blocker.of(
                                                        cause.cause(),
                                                        it.remedy() + ", then apply again")
                                                .at(cause.host(), cause.role(), cause.step()))
                                .orElse(cause))
                .toList();
    }

    /** Returns the problems that remain when the timeout ends. */
    private List<Blocker> awaitHealthy(AcceptedCluster cluster, Cancellation cancellation)
            throws InterruptedException {
        var began = timer().moment();
        var problems = health.problems(cluster);
        while (!problems.isEmpty()
                && !cancellation.asked()
                && !timer().isOver(began, HEALTH_TIMEOUT)) {
            timer().sleep(HEALTH_INTERVAL);
            problems = health.problems(cluster);
        }
        return problems;
    }

    /** A snapshot that is taken by the way gets its name. */
    private Step named(Step step, OperationRecord round) {
        return step.work() instanceof AgentWork.StoreBlob store && store.name().isEmpty()
                ? step.doing(
                        new AgentWork.StoreBlob(store.blob(), round.snapshotName(timer().now())))
                : step;
    }

    /** The controller died between a pause and its note. */
    private static void pauseAgain(OperationFeed feed, Cancellation cancellation) {
        feed.steps().stream()
                .filter(step -> step.state().well())
                .map(step -> step.step().work())
                .filter(Pause.class::isInstance)
                .forEach(_ -> cancellation.pause(Pause.BY));
    }

    private OperationRecord cancelled(OperationFeed feed, Cancellation cancellation) {
        var operation = feed.operation();
        var by = cancellation.pausedBy();
        var causes = new ArrayList<Blocker>();
        by.ifPresent(who -> causes.addAll(operation.pausedBy(who, timer().now()).causes()));
        feed.steps().stream()
                .filter(it ->
                        Cancellation.givesBack(it.step())
                                && it.startedAt().isPresent()
                                && !it.state().well())
                .forEach(it ->
                        causes.add(
                                Blocker.of(
                                        "a step that uncordons a node or re-enables a server in the load balancer did not finish: %s: %s"
                                                .formatted(it.step().id(), it.detail()),
                                        "when the host is back online, run `davit operations resume %s` or `davit apply`"
                                                .formatted(operation.id()))));
        return end(feed, by.isPresent() ? OperationState.PAUSED : OperationState.CANCELLED, causes);
    }

    /** Returns whether the step changed something; a successful wait is not progress. */
    private static boolean madeProgress(StepRecord step) {
        return step.state().well() && !step.step().work().repeatable();
    }

    private static Blocker forNothing(StepRecord step) {
        return Blocker.of(
                        "the step succeeded each time, but its change does not stay on the host, so"
                                + " each new plan has the step again: "
                                + step.step().reason(),
                        "check `davit status` and the agent's log on the host, then apply again")
                .at(step.step().host(), step.step().role(), step.step().id());
    }

    private Plan plan(OperationFeed feed, AcceptedCluster cluster) throws InterruptedException {
        var operation = feed.operation();
        var rollout = new StepProgress(feed.steps()).rollout(operation);
        return planner.plan(cluster, operation.approval(), rollout);
    }

    /** Stores with the cluster whether the current plan has a pause that has not been reached. */
    private void storePendingPause(OperationFeed feed) {
        var cluster = clusters.find(feed.operation().cluster());
        var before = cluster.flatMap(it -> it.record().pendingPause());
        var now = new StepProgress(feed.steps()).pendingPause(before);
        if (cluster.isPresent() && !now.equals(before)) {
            clusters.update(feed.operation().cluster(), it -> it.withPendingPause(now));
        }
    }

    /** How it ends with this plan; empty when the plan is to be run. */
    private Optional<OperationRecord> judge(
            OperationFeed feed, Plan plan, AcceptedCluster cluster) {
        if (!plan.blockers().isEmpty()) {
            boolean onlyAway =
                    plan.blockers().stream().allMatch(b -> plan.away().contains(b.host()));
            return Optional.of(
                    end(
                            feed,
                            onlyAway ? OperationState.INCOMPLETE : OperationState.FAILED,
                            plan.blockers()));
        }
        if (plan.steps().isEmpty() && !plan.postponed().isEmpty()) {
            return Optional.of(end(feed, OperationState.FAILED, plan.postponed()));
        }
        if (plan.steps().isEmpty()) {
            return Optional.of(
                    plan.away().isEmpty()
                            ? end(feed, OperationState.DONE, List.of())
                            : end(feed, OperationState.INCOMPLETE, away(plan, cluster)));
        }
        var outside = feed.operation().envelope().outside(plan, cluster.bindings());
        if (!outside.isEmpty()) {
            return Optional.of(
                    feed.ended(
                            feed.operation()
                                    .ended(
                                            OperationState.NEEDS_APPROVAL,
                                            List.of(),
                                            outside,
                                            services.timer().now())));
        }
        return Optional.empty();
    }

    private static List<Blocker> away(Plan plan, AcceptedCluster cluster) {
        return plan.away().stream()
                .map(host ->
                        Blocker.of(
                                        "the host is offline",
                                        "bring the host back online, then apply again; if it was"
                                            + " revoked with `davit hosts evict` or is permanently"
                                            + " lost, "
                                                + wayOut(cluster, host))
                                .at(host))
                .toList();
    }

    private static String wayOut(AcceptedCluster cluster, String host) {
        return cluster.spec().cluster().host(host).flatMap(HostSpec::pool).isPresent()
                ? "remove it from its pool with `davit hosts remove %1$s --unreachable %1$s`"
                        .formatted(host)
                : "remove it from the spec, or replace its machine using --replace " + host;
    }

    private OperationRecord end(OperationFeed feed, OperationState state, List<Blocker> causes) {
        return feed.ended(feed.operation().ended(state, causes, List.of(), services.timer().now()));
    }

    private static List<Blocker> causes(List<StepRecord> steps, StepState... states) {
        var wanted = List.of(states);
        return steps.stream()
                .filter(s -> wanted.contains(s.state()))
                .map(s ->
                        Blocker.of(
                                        s.detail(),
                                        s.remedy().isEmpty()
                                                ? "apply again, or resume the operation"
                                                : s.remedy())
                                .at(s.step().host(), s.step().role(), s.step().id()))
                .toList();
    }

    /** Notices work that ends well and is planned again all the same. */
    private static final class Repeats {

        private final Map<String, Integer> counts = new HashMap<>();
        private List<String> endedWell = List.of();

        void remember(List<StepRecord> steps) {
            endedWell =
                    steps.stream().filter(s -> s.state().well()).map(s -> s.step().id()).toList();
        }

        List<Blocker> of(Plan plan) {
            var found = new ArrayList<Blocker>();
            for (Step step : plan.steps()) {
                if (!step.work().repeatable()
                        && endedWell.contains(step.id())
                        && counts.merge(step.id(), 1, Integer::sum) >= REPEATS) {
                    found.add(
                            Blocker.of(
                                            "the step succeeded %s times, but its change does not stay on the host, so each new plan has the step again: %s"
                                                    .formatted(REPEATS + 1, step.reason()),
                                            "check whether another program reverts the change; see"
                                                    + " the agent's log on the host")
                                    .at(step.host(), step.role(), step.id()));
                }
            }
            return found;
        }
    }
}
