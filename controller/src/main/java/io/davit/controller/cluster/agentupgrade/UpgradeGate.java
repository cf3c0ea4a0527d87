package io.davit.controller.cluster.agentupgrade;

import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.Finding;
import io.davit.controller.cluster.status.Health;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What stands before each batch: no operation runs on a cluster whose hosts have been or are to be
 * touched, and none of them does worse than when the upgrade began. Both are waited for, within
 * limits.
 */
final class UpgradeGate {

    private static final Duration OPERATION_LIMIT = Duration.ofHours(1);
    private static final Duration HEALTH_LIMIT = Duration.ofMinutes(3);

    private final UpgradeRecord upgrade;
    private final UpgradeHosts hosts;
    private final Fleet fleet;
    private final Timer timer;

    /** Since when it has not been open. */
    private Optional<Moment> since = Optional.empty();

    UpgradeGate(UpgradeRecord upgrade, UpgradeHosts hosts, Fleet fleet, Timer timer) {
        this.upgrade = upgrade;
        this.hosts = hosts;
        this.fleet = fleet;
        this.timer = timer;
    }

    /** Whether it may begin. */
    sealed interface Answer {}

    record Open() implements Answer {}

    record Wait(String why) implements Answer {}

    record Closed(String why, String remedy) implements Answer {}

    /** Asked again and again, until it is open or closed. */
    Answer ask(int batch) throws InterruptedException {
        var touched = new TreeSet<String>();
        hosts.all().stream()
                .filter(host -> host.batch() <= batch && !host.cluster().isEmpty())
                .forEach(host -> touched.add(host.cluster()));
        if (since.isEmpty()) {
            since = Optional.of(timer.moment());
        }
        for (String cluster : touched) {
            var running = fleet.runningOperation(cluster);
            if (running.isPresent()) {
                String why =
                        "operation %s is running on cluster %s".formatted(running.get(), cluster);
                return timer.isOver(since.get(), OPERATION_LIMIT)
                        ? new Closed(
                                why,
                                "when the operation has finished, run `davit agents upgrade` again")
                        : new Wait(why);
            }
        }
        for (String cluster : touched) {
            // A new version may render files differently, which shows as drift until the next
            // apply.
            var now = fleet.condition(cluster).map(ClusterCondition::withoutDrift);
            var before = upgrade.health().getOrDefault(cluster, Health.HEALTHY);
            if (now.isPresent() && now.get().health().isWorseThan(before)) {
                String why =
                        "cluster %s is now %s, but was %s when the upgrade started: %s"
                                .formatted(
                                        cluster,
                                        now.get().health().text(),
                                        before.text(),
                                        firstFindings(now.get()));
                return timer.isOver(since.get(), HEALTH_LIMIT)
                        ? new Closed(
                                why,
                                "run `davit why "
                                        + cluster
                                        + "` and fix the cause, then run `davit agents upgrade`"
                                        + " again")
                        : new Wait(why);
            }
        }
        since = Optional.empty();
        return new Open();
    }

    /** The first of what is wrong, in one line. */
    private static String firstFindings(ClusterCondition condition) {
        int more = condition.findings().size() - 3;
        return condition.findings().stream()
                .limit(3)
                .map(Finding::text)
                .collect(Collectors.joining("; ", "", more > 0 ? "; and " + more + " more" : ""));
    }
}
