package io.davit.controller.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.lifetime.Event.Kind;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Lifetimes find what is broken: each of these builds lacks one thing that keeps clusters safe. */
class BrokenBuildsTest {

    private static void isCaught(String by, int lifetimes, Build build, Kind... events) {
        for (long seed = 0; seed < lifetimes; seed++) {
            var failure = Lifetime.of(seed, events).live(build);
            if (failure.isPresent()) {
                System.out.printf("caught in lifetime %d: %s%n", seed + 1, failure.get().why());
                assertThat(failure.get().why()).contains(by);
                return;
            }
        }
        assertThat(lifetimes).as("lifetimes without any failure").isZero();
    }

    private static Command with(Command command, RunAction work) {
        return new Command(
                command.stepId(),
                command.attempt(),
                command.role(),
                command.reason(),
                command.deadline(),
                work,
                command.body());
    }

    private static Build sending(String action, UnaryOperator<RunAction> instead) {
        return Build.broken(agents ->
                new AgentsWithFault(agents) {
                    @Override
                    Command sent(Command command) {
                        return command.work() instanceof RunAction it && it.action().equals(action)
                                ? with(command, instead.apply(it))
                                : command;
                    }
                });
    }

    /** A new member has a vote before it has any data. */
    @Test
    void withoutLearners() {
        var build =
                sending(
                        "member-add",
                        add -> {
                            var args = new TreeMap<>(add.args());
                            args.put("learner", "false");
                            return new RunAction(add.action(), args);
                        });
        isCaught("etcd has lost its quorum by", 20, build, Kind.ETCD_MEMBERS);
    }

    /** It hears of no member that is down. */
    @Test
    void withoutTheGuard() {
        var build = Build.broken(BrokenBuildsTest::sayingThatAllIsWell);
        isCaught("quorum", 60, build, Kind.ROTATION, Kind.SERVICE_DIES_AT_WORK);
    }

    private static Agents sayingThatAllIsWell(Agents agents) {
        return new AgentsWithFault(agents) {
            @Override
            public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
                    throws HostAwayException, InterruptedException {
                return probe.probe().equals("member")
                        ? new ProbeReading(role, probe.probe(), true, "", ProbeDetails.NONE)
                        : super.probe(host, role, probe, deadline);
            }
        };
    }

    /** Servers restart while load balancers bring clients to them. */
    @Test
    void withoutDrains() {
        var build = sending("lb-drain", drain -> new RunAction("lb-ready", drain.args()));
        isCaught("has drained []", 20, build, Kind.SETTING);
    }

    /** One that was thought dead goes on beside the next, and agents obey both. */
    @Test
    void withTwoOwners() {
        var build = new Build(UnaryOperator.identity(), false);
        isCaught(
                "gets a second batch",
                30,
                build,
                Kind.HOST_MOVES,
                Kind.HOST_COMES,
                Kind.HOST_LEAVES,
                Kind.CONTROLLER_DIES);
    }
}
