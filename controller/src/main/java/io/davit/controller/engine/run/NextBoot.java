package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.ControllerWork.AwaitBoot;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Waits for hosts that boot anew. */
final class NextBoot {

    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Whoever answers for longer from the boot that was to end has not begun to shut down. */
    private static final Duration STILL_HERE = Duration.ofMinutes(1);

    private final Agents agents;
    private final Timer timer;

    NextBoot(Agents agents, Timer timer) {
        this.agents = agents;
        this.timer = timer;
    }

    /** Ends well once the host answers from another boot. */
    StepOutcome await(AwaitBoot await, Consumer<String> saying, Cancellation cancellation)
            throws InterruptedException {
        saying.accept("the host is rebooting");
        var begun = timer.moment();
        var away = begun;
        while (true) {
            var boot = boot(await.host());
            if (boot.isPresent() && !boot.get().equals(await.bootId())) {
                return new StepOutcome.Changed("the host has rebooted");
            }
            if (boot.isEmpty()) {
                away = timer.moment();
            } else if (timer.isOver(away, STILL_HERE)) {
                return new StepOutcome.Retry(Duration.ZERO, "the host has not shut down");
            }
            if (cancellation.asked()) {
                return Cancellation.outcome("the host is rebooting");
            }
            if (timer.isOver(begun, await.deadline())) {
                return new StepOutcome.Blocked(
                        "the host did not reconnect within %d min of its reboot"
                                .formatted(await.deadline().toMinutes()),
                        "check the host's console and power; when `davit hosts` shows it as"
                                + " connected, run `davit operations resume`");
            }
            timer.sleep(POLL);
        }
    }

    /** Empty while the host does not answer. */
    private Optional<String> boot(HostId host) throws InterruptedException {
        try {
            return agents.observe(host, PATIENCE).observation().map(it -> it.facts().bootId());
        } catch (HostAwayException e) {
            return Optional.empty();
        }
    }
}
