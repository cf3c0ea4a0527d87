package io.davit.controller.cluster.agentupgrade;

import static io.davit.controller.cluster.agentupgrade.AgentRollout.AGAIN;

import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.Finding;
import io.davit.controller.cluster.status.Health;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.run.OperationFeed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs the step before each batch, which waits until the clusters run no operation and are as
 * healthy as before the upgrade. An operation that starts during a batch is safe: a busy agent
 * defers its upgrade, and an unconfirmed agent runs no steps.
 */
record UpgradeGate(Fleet fleet, Timer timer, OperationFeed feed, Cancellation cancellation) {

    private static final Duration POLL = Duration.ofSeconds(4);
    static final Duration OPERATION_LIMIT = Duration.ofHours(1);
    private static final Duration HEALTH_LIMIT = Duration.ofMinutes(3);

    private record Obstacle(String cause, String remedy, Duration limit) {}

    StepRecord await(StepRecord step, List<String> clusters) throws InterruptedException {
        var since = timer.moment();
        while (!cancellation.asked()) {
            var obstacle = obstacle(clusters).orElse(null);
            if (obstacle == null) {
                return step.ended(StepState.UNCHANGED, "", "", List.of(), timer.now());
            }
            if (timer.isOver(since, obstacle.limit)) {
                return step.ended(
                        StepState.BLOCKED, obstacle.cause, obstacle.remedy, List.of(), timer.now());
            }
            feed.says(step.step().id(), obstacle.cause, List.of());
            timer.sleep(POLL);
        }
        return step.skipped("cancelled", timer.now());
    }

    private Optional<Obstacle> obstacle(List<String> clusters) throws InterruptedException {
        for (String cluster : clusters) {
            var running = fleet.runningOperation(cluster);
            if (running.isPresent()) {
                String why =
                        "operation %s is running on cluster %s".formatted(running.get(), cluster);
                String remedy = "when the operation has finished, " + AGAIN;
                return Optional.of(new Obstacle(why, remedy, OPERATION_LIMIT));
            }
        }
        var baseline = AgentRollout.intent(feed.operation()).health();
        for (String cluster : clusters) {
            // A new version may render files differently, which shows as drift until the next
            // apply.
            var now = fleet.condition(cluster).map(ClusterCondition::withoutDrift);
            var before = Health.valueOf(baseline.getOrDefault(cluster, Health.HEALTHY.name()));
            if (now.isPresent() && now.get().health().isWorseThan(before)) {
                String why =
                        "cluster %s is now %s, but was %s when the upgrade started: %s"
                                .formatted(
                                        cluster,
                                        now.get().health().text(),
                                        before.text(),
                                        firstFindings(now.get()));
                String remedy = "run `davit why " + cluster + "` and fix the cause, then " + AGAIN;
                return Optional.of(new Obstacle(why, remedy, HEALTH_LIMIT));
            }
        }
        return Optional.empty();
    }

    private static String firstFindings(ClusterCondition condition) {
        int more = condition.findings().size() - 3;
        return condition.findings().stream()
                .limit(3)
                .map(Finding::text)
                .collect(Collectors.joining("; ", "", more > 0 ? "; and " + more + " more" : ""));
    }
}
