package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.AgentWork.AwaitHealthy;
import io.davit.controller.plan.step.AgentWork.StoreBlob;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How long an upgrade takes once its files are on the hosts: the longest way through its steps.
 *
 * <p>Only restarts count, with what they took on hosts that did nothing else (a real K3s v1.33 to
 * v1.34, and etcd with little data), the snapshot, drains, and the times in which hosts have to be
 * well.
 */
final class ForetoldTime {

    private static final Map<String, Duration> RESTART =
            Map.of(
                    Role.ETCD.text(), Duration.ofSeconds(5),
                    Role.CONTROL_PLANE.text(), Duration.ofSeconds(15),
                    Role.WORKER.text(), Duration.ofSeconds(10));

    private static final Duration SNAPSHOT = Duration.ofSeconds(5);

    /** The grace period of a Pod that names none. */
    private static final Duration DRAIN = Duration.ofSeconds(30);

    private ForetoldTime() {}

    /**
     * @param steps in an order in which they can be done
     */
    static Duration of(List<Step> steps) {
        var ends = new HashMap<String, Duration>();
        var hosts = new HashMap<String, Duration>(); // a host does one step after the other
        for (Step step : steps) {
            var begin = latest(step.dependsOn(), ends);
            if (step.work() instanceof AwaitTurn turn) {
                begin = later(begin, latest(turn.after(), ends));
            }
            if (!step.host().isEmpty()) {
                begin = later(begin, hosts.getOrDefault(step.host(), Duration.ZERO));
            }
            var end = begin.plus(time(step));
            ends.put(step.id(), end);
            hosts.put(step.host(), end);
        }
        return ends.isEmpty() ? Duration.ZERO : Collections.max(ends.values());
    }

    private static Duration latest(Collection<String> steps, Map<String, Duration> ends) {
        return steps.stream().map(ends::get).reduce(Duration.ZERO, ForetoldTime::later);
    }

    private static Duration later(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static Duration time(Step step) {
        if (step.effect() == Effect.RESTART || step.effect() == Effect.START) {
            return RESTART.getOrDefault(step.role(), Duration.ZERO);
        }
        if (NodeTurn.isDrainForUpgrade(step)) {
            return DRAIN;
        }
        return switch (step.work()) {
            case AwaitHealthy await -> await.stableFor();
            case StoreBlob _ -> SNAPSHOT;
            default -> Duration.ZERO;
        };
    }
}
