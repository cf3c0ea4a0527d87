package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.ArtifactCatalog.ArtifactException;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.FleetWork;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs the steps of a cluster's plan. An agent's steps that are ready together are sent as one
 * batch. A download or a guarded restart begins a batch, because the controller acts just before
 * it.
 */
final class ClusterSteps {

    private final GraphRun graph;
    private final String name;
    private final AcceptedCluster cluster;
    private final OperationFeed feed;
    private final RunServices services;
    private final Cancellation cancellation;
    private final long sequence;
    private final StepEnds ends;
    private final Map<HostId, ReentrantLock> agentsAtWork = new ConcurrentHashMap<>();

    ClusterSteps(
            AcceptedCluster cluster,
            OperationFeed feed,
            RunServices services,
            Cancellation cancellation,
            long sequence) {
        this.graph = new GraphRun(feed, cancellation, services.timer());
        this.name = cluster.spec().cluster().name();
        this.cluster = cluster;
        this.feed = feed;
        this.services = services;
        this.cancellation = cancellation;
        this.sequence = sequence;
        this.ends = graph.ends();
    }

    void run() throws InterruptedException {
        graph.run(this::doFrom);
    }

    private int doFrom(List<Step> steps, int from) throws InterruptedException {
        Step first = steps.get(from);
        return switch (first.work()) {
            case ControllerWork work -> {
                start(first);
                var outcome =
                        services.controller()
                                .run(
                                        name,
                                        work,
                                        ends,
                                        what -> feed.says(first.id(), what, List.of()),
                                        cancellation);
                yield end(first, outcome) ? 1 : 0;
            }
            case AgentWork _ -> {
                var batch = new ArrayList<Step>();
                batch.add(first);
                for (int i = from + 1; i < steps.size() && joins(steps.get(i), batch); i++) {
                    batch.add(steps.get(i));
                }
                yield sendInTurn(batch);
            }
            case FleetWork work -> throw new IllegalStateException(work + " has no cluster");
        };
    }

    private boolean joins(Step step, List<Step> batch) {
        return step.work() instanceof AgentWork work
                && work.published().isEmpty()
                && !(work instanceof AgentWork.EnsureAddon) // too large to share a message
                && step.hostId().equals(batch.getFirst().hostId())
                && !step.isDisruptive()
                && HostQueues.fits(step, batch)
                && ends.ready(step, batch);
    }

    /**
     * An agent does one batch at a time, and a server gets those of many nodes. They wait here,
     * where no deadline runs and no cancel drops them.
     */
    private int sendInTurn(List<Step> batch) throws InterruptedException {
        var agent =
                agentsAtWork.computeIfAbsent(
                        batch.getFirst().hostId().orElseThrow(), _ -> new ReentrantLock(true));
        agent.lockInterruptibly();
        try {
            return send(batch);
        } finally {
            agent.unlock();
        }
    }

    private int send(List<Step> batch) throws InterruptedException {
        Step first = batch.getFirst();
        HostId host = first.hostId().orElseThrow();
        start(first);
        var obstacle = before(first);
        if (obstacle.isPresent()) {
            end(first, obstacle.get());
            return 0;
        }
        String operation = feed.operation().id();
        var commands = new ArrayList<Command>();
        try {
            for (Step step : batch) {
                commands.add(
                        services.commands()
                                .command(
                                        name,
                                        step,
                                        (AgentWork) feed.step(step.id()).step().work(),
                                        feed.operation().round()));
            }
        } catch (IllegalStateException e) {
            end(
                    first,
                    new StepOutcome.Failed(
                            "cannot prepare the step for the agent: " + e.getMessage(), List.of()));
            return 0;
        }
        if (cancellation.stops(
                first)) { // whoever cancels tells only hosts whose step it finds running
            end(first, Cancellation.outcome("the step had not been sent to the host"));
            return 0;
        }
        try {
            commands.forEach(command -> services.running().begin(host, operation, name, command));
            var whole = new Batch(operation, services.epoch().number(), sequence, commands);
            var listener = new Listener(batch, host);
            return conclude(batch, services.agents().execute(host, whole, listener));
        } finally {
            commands.forEach(command -> services.running().end(host, operation, command.stepId()));
        }
    }

    /**
     * What has to be done or asked right before a batch's first step; an outcome when it must not
     * be sent.
     */
    private Optional<StepOutcome> before(Step step) throws InterruptedException {
        var file =
                step.work() instanceof AgentWork work
                        ? work.published() // which the controller must hold by then
                        : Optional.<ArtifactFile>empty();
        if (file.isPresent()) {
            try {
                feed.says(
                        step.id(),
                        "the controller is downloading " + file.get().fileName(),
                        List.of());
                services.artifacts().stage(file.get());
            } catch (ArtifactException e) {
                return Optional.of(
                        new StepOutcome.Blocked(String.valueOf(e.getMessage()), e.remedy()));
            }
        }
        return services.guard().forbids(cluster, step);
    }

    private int conclude(List<Step> batch, BatchEnd end) {
        var open = batch.stream().filter(step -> !ends.ended(step.id())).toList();
        boolean allWell = batch.stream().allMatch(step -> ends.well(step.id()));
        if (allWell) {
            return batch.size();
        }
        boolean oneFailed =
                batch.stream().anyMatch(step -> ends.ended(step.id()) && !ends.well(step.id()));
        if (!oneFailed && !open.isEmpty()) {
            Step first = open.getFirst();
            var outcome =
                    switch (end) {
                        case BatchEnd.Finished _ ->
                                new StepOutcome.Unknown("the agent returned no result");
                        case BatchEnd.ContactLost _ when first.work() instanceof AgentWork.Reboot ->
                                new StepOutcome.Changed("the host is shutting down");
                        case BatchEnd.ContactLost lost ->
                                new StepOutcome.Unknown("contact lost: " + lost.why());
                        case BatchEnd.Refused refused when refused.code().equals("busy") ->
                                new StepOutcome.Retry(Duration.ofSeconds(5), refused.why());
                        case BatchEnd.Refused refused ->
                                new StepOutcome.Failed(
                                        "the agent refused the step: %s: %s"
                                                .formatted(refused.code(), refused.why()),
                                        List.of());
                    };
            return end(first, outcome) ? batch.size() : 0;
        }
        return 0;
    }

    private void start(Step step) {
        feed.moved(feed.step(step.id()).started(feed.operation().round(), services.timer().now()));
    }

    /** Returns whether the step succeeded. */
    private boolean end(Step step, StepOutcome outcome) {
        var now = services.timer().now();
        return graph.end(
                outcome instanceof StepOutcome.Retry retry && cancellation.asked()
                        ? feed.step(step.id()).skipped(retry.why(), now)
                        : Outcomes.apply(feed.step(step.id()), outcome, now));
    }

    /** Forwards the progress and results of a batch. */
    private final class Listener implements BatchListener {

        private final List<Step> batch;
        private final HostId host;

        Listener(List<Step> batch, HostId host) {
            this.batch = batch;
            this.host = host;
        }

        @Override
        public void progress(
                String stepId, int attempt, String phase, String detail, List<String> logLines) {
            step(stepId)
                    .ifPresent(step -> {
                        if (feed.step(stepId).state() == StepState.WAITING) {
                            start(step);
                        }
                        feed.says(stepId, detail, logLines);
                    });
        }

        @Override
        public void result(String stepId, int attempt, StepOutcome outcome, Duration took) {
            services.running().end(host, feed.operation().id(), stepId);
            step(stepId).ifPresent(step -> end(step, outcome));
        }

        private Optional<Step> step(String stepId) {
            return batch.stream()
                    .filter(step -> step.id().equals(stepId) && !ends.ended(stepId))
                    .findFirst();
        }
    }
}
