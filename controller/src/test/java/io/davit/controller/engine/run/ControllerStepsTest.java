package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.TestClock;
import io.davit.controller.engine.guard.RestartGuard;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.ControllerWork.AwaitProbe;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.simulate.SimulatedMaterial;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ControllerStepsTest {

    private static final HostId SERVER = new HostId("1".repeat(32));

    private final TestClock clock = new TestClock(Bench.START);
    private final AtomicInteger asked = new AtomicInteger();

    /** Waits ten minutes for a probe that succeeds when it was asked so often. */
    private StepOutcome await(int succeedsAt, Duration clockIsSetBy) throws InterruptedException {
        var agents =
                new AwayAgents() {
                    @Override
                    public ProbeReading probe(
                            HostId host, String role, ProbeCall probe, Duration deadline) {
                        if (asked.incrementAndGet() == 3) {
                            clock.set(clockIsSetBy);
                        }
                        return new ProbeReading(
                                role,
                                probe.probe(),
                                asked.get() >= succeedsAt,
                                "not yet",
                                ProbeDetails.NONE);
                    }
                };
        var steps =
                new ControllerSteps(
                        agents,
                        new ExecutorBench(Specs.small(), 1).clusters,
                        new SimulatedMaterial(),
                        new RestartGuard(agents),
                        clock.timer());
        return steps.run(
                "c",
                new AwaitProbe(
                        List.of(SERVER),
                        "control-plane",
                        ProbeCall.of("readyz"),
                        Duration.ofMinutes(10)),
                new StepEnds(List.of()),
                _ -> {},
                new Cancellation());
    }

    @Test
    void aClockThatIsSetAheadEndsNoWaiting() throws Exception {
        assertThat(await(100, Duration.ofHours(25))).isInstanceOf(StepOutcome.Changed.class);
    }

    @Test
    void aClockThatIsSetBackProlongsNone() throws Exception {
        assertThat(await(10_000, Duration.ofHours(-25))).isInstanceOf(StepOutcome.Failed.class);
        assertThat(asked).hasValueBetween(600, 610);
    }
}
