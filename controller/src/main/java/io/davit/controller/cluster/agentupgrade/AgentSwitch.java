package io.davit.controller.cluster.agentupgrade;

import io.davit.common.HostId;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.engine.run.OperationFeed;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.fleet.session.AgentBuilds.RunningAgent;
import io.davit.controller.plan.step.FleetWork.Baseline;
import io.davit.controller.plan.step.FleetWork.UpgradeAgent;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the step that upgrades one host's agent. The step is stored as running before the order is
 * sent, so a restarted controller continues to watch the same order.
 *
 * <p>The controller confirms a new agent that reports the ordered version, and passes the probes
 * that passed before for {@value #HOLD_SECONDS} s. Otherwise the host rolls back by itself.
 */
final class AgentSwitch {

    private static final Logger LOG = LoggerFactory.getLogger(AgentSwitch.class);

    /** Covers the wait for the host's running steps, the download and three attempts. */
    static final Duration DEADLINE = Duration.ofMinutes(45);

    private static final int HOLD_SECONDS = 10;
    private static final int MAX_ORDERS = 3;
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration RECONNECT = Duration.ofMinutes(2);
    private static final Duration BUSY_PAUSE = Duration.ofSeconds(5);
    private static final Duration BUSY_LIMIT = Duration.ofMinutes(30);
    private static final Duration NO_ANSWER = Duration.ofSeconds(30);

    /** Twice the longest interval between two health reports. */
    private static final Duration FIRST_REPORT = Duration.ofSeconds(60);

    /** Covers the test period, a rollback, and a slow start of the previous agent. */
    private static final Duration SILENCE = AgentBuilds.TRIAL.multipliedBy(4);

    private final AgentRollout rollout;
    private final OperationFeed feed;
    private final Cancellation cancellation;
    private final Timer timer;
    private final HostId host;
    private StepRecord step;
    private Moment ordered;
    private Moment lastChange;
    private @Nullable Moment healthySince;
    private @Nullable Moment busySince;
    private int unanswered;
    private String lastFault = "";

    AgentSwitch(
            AgentRollout rollout, OperationFeed feed, Cancellation cancellation, StepRecord step) {
        this.rollout = rollout;
        this.feed = feed;
        this.cancellation = cancellation;
        this.timer = rollout.timer();
        this.step = step;
        this.host = new HostId(work().hostId());
        this.ordered = timer.moment();
        this.lastChange = ordered;
    }

    /** Returns the finished step. {@code restarted} is the start of a resumed upgrade. */
    StepRecord run(Optional<Moment> restarted) throws InterruptedException {
        while (true) {
            var agent = rollout.agents().agent(host);
            if (step.state() == StepState.WAITING) {
                begin(agent, restarted);
            } else {
                check(agent.filter(RunningAgent::connected));
            }
            if (step.state() != StepState.WAITING && step.state() != StepState.RUNNING) {
                return step;
            }
            timer.sleep(POLL);
        }
    }

    private UpgradeAgent work() {
        return (UpgradeAgent) step.step().work();
    }

    private void begin(Optional<RunningAgent> seen, Optional<Moment> restarted) {
        seen.ifPresent(it -> step = StepRecord.waiting(from(it, List.of(), 0)));
        var agent = seen.filter(RunningAgent::connected).orElse(null);
        boolean failed =
                feed.steps().stream().anyMatch(it -> HostUpgrade.FAILED.contains(it.state()));
        if (failed || cancellation.asked()) {
            step = step.skipped("the upgrade has stopped", timer.now());
        } else if (agent == null
                && restarted.filter(it -> !timer.isOver(it, RECONNECT)).isEmpty()) {
            step =
                    step.ended(
                            StepState.LEFT_OUT, "the host is offline", "", List.of(), timer.now());
        } else if (agent == null) {
            lastChange = timer.moment();
            feed.says(step.step().id(), work().name() + " to connect", List.of());
        } else if (agent.build().equals(work().target().build()) && !agent.onTrial()) {
            String why = "the agent already runs exactly this version and build";
            step = step.ended(StepState.UNCHANGED, why, "", List.of(), timer.now());
        } else if (agent.build().isEmpty()) {
            refused(
                    "the host's agent %s does not support upgrades by the controller"
                            .formatted(agent.version()),
                    "run `install.sh --agent` from the latest release on that host once");
        } else if (agent.wellProbes().isEmpty() && !timer.isOver(lastChange, FIRST_REPORT)) {
            feed.says(step.step().id(), work().name() + " to report its health", List.of());
        } else {
            order(agent, agent.wellProbes().orElse(List.of()), false);
        }
    }

    private Step from(RunningAgent agent, List<String> probes, long epoch) {
        var baseline = new Baseline(agent.version(), agent.build(), probes, epoch);
        return step.step().doing(work().with(baseline));
    }

    private void order(RunningAgent agent, List<String> probes, boolean retry) {
        step =
                StepRecord.waiting(from(agent, probes, rollout.epoch()))
                        .started(step.attempt() + 1, step.startedAt().orElseGet(timer::now))
                        .saying("ordered", List.of());
        feed.moved(step);
        ordered = timer.moment();
        busySince = null;
        unanswered = 0;
        lastFault = "";
        send(retry);
    }

    private String orderId() {
        return feed.operation().id() + "-" + work().position() + "-" + step.attempt();
    }

    private void send(boolean retry) {
        var to = work().target();
        boolean again = retry || AgentRollout.intent(feed.operation()).again();
        var order =
                new AgentBuilds.Order(
                        orderId(), to.version(), to.build(), to.sha256(), to.sizeBytes(), again);
        lastChange = timer.moment();
        rollout.agents().order(host, order);
    }

    private void check(Optional<RunningAgent> agent) {
        if (agent.isPresent() && agent.get().build().equals(work().target().build())) {
            checkNewAgent(agent.get());
        } else {
            healthySince = null;
            agent.ifPresent(this::checkOldAgent);
            if (agent.isEmpty() && timer.isOver(lastChange, SILENCE)) {
                lost("the agent has been offline for " + SILENCE.toSeconds() + " s");
            }
        }
        if (step.state() == StepState.RUNNING && timer.isOver(ordered, DEADLINE)) {
            lost(
                    "the upgrade did not finish within %d minutes; last status: %s"
                            .formatted(DEADLINE.toMinutes(), step.detail()));
        }
    }

    private void checkNewAgent(RunningAgent agent) {
        lastFault = fault(agent);
        if (!lastFault.isEmpty()) {
            healthySince = null;
            report(lastFault);
            if (timer.isOver(lastChange, SILENCE)) {
                lost(lastFault + "; the agent has not rolled back automatically");
            }
        } else if (!agent.onTrial()) {
            end(StepState.CHANGED, "", List.of(), "the agent was upgraded to " + agent.build());
        } else if (healthySince == null) {
            healthySince = timer.moment();
            report(
                    "the agent has reconnected and is healthy; watching it for "
                            + HOLD_SECONDS
                            + " s");
        } else if (timer.isOver(healthySince, Duration.ofSeconds(HOLD_SECONDS))) {
            rollout.agents().commit(host, agent.build());
        }
    }

    /** Returns why the new agent cannot be confirmed now, or an empty string. */
    private String fault(RunningAgent agent) {
        if (!agent.version().equals(work().target().version())) {
            return "the agent reports version %s, expected %s"
                    .formatted(agent.version(), work().target().version());
        }
        if (agent.wellProbes().isEmpty()) {
            return "the agent has reconnected but has not reported its health yet";
        }
        var missing = new ArrayList<>(work().from().healthyProbes());
        missing.removeAll(agent.wellProbes().get());
        return missing.isEmpty()
                ? ""
                : "the agent has reconnected, but these health checks passed before the upgrade and"
                        + " do not pass now: "
                        + String.join(", ", missing);
    }

    /** The host has not switched yet, or has rolled back. */
    private void checkOldAgent(RunningAgent agent) {
        var rollback = agent.last().filter(it -> it.order().equals(orderId()) && !it.committed());
        if (rollback.isPresent()) {
            rolledBack(agent, rollback.get());
            return;
        }
        switch (agent.progress().filter(it -> it.order().equals(orderId())).orElse(null)) {
            case AgentBuilds.Doing doing -> {
                report(doing.what());
                busySince = null;
                resendAfter(SILENCE); // The agent's last message may have been lost.
            }
            case AgentBuilds.NotFollowed refusal -> declined(refusal);
            case null -> resendAfter(NO_ANSWER);
        }
    }

    private void rolledBack(RunningAgent agent, AgentBuilds.Ended ended) {
        // A build that no controller could confirm has not failed.
        if (sentBeforeRestart() && ended.code().equals("silent") && step.attempt() < MAX_ORDERS) {
            LOG.info(
                    "the agent on host {} rolled back while the controller was down; retrying the"
                            + " upgrade",
                    work().name());
            order(agent, work().from().healthyProbes(), true);
            return;
        }
        String why = lastFault.isEmpty() ? ended.why() : ended.why() + "; " + lastFault;
        end(
                StepState.FAILED,
                "the new agent (build %s) failed during the test period after its start, and the host rolled back to the previous agent: %s"
                        .formatted(ended.toBuild(), why),
                ended.logLines(),
                "the agent was rolled back, because its upgrade to %s failed: %s"
                        .formatted(ended.toBuild(), why));
    }

    private boolean sentBeforeRestart() {
        return work().from().epoch() != rollout.epoch();
    }

    private void declined(AgentBuilds.NotFollowed refusal) {
        if (!refusal.code().equals("busy") && !refusal.code().equals("stale_epoch")) {
            refused(refusal.why(), refusal.remedy());
            return;
        }
        report("waiting: " + refusal.why());
        busySince = busySince == null ? timer.moment() : busySince;
        if (timer.isOver(busySince, BUSY_LIMIT)) {
            refused(
                    refusal.why(),
                    "wait until the agent is no longer busy, then " + AgentRollout.AGAIN);
        } else if (cancellation.asked()) {
            refused("the upgrade was cancelled before it started on this host", "");
        } else if (timer.isOver(lastChange, BUSY_PAUSE)) {
            send(false);
        }
    }

    private void resendAfter(Duration silence) {
        if (!timer.isOver(lastChange, silence)) {
            return;
        }
        if (++unanswered >= MAX_ORDERS) {
            lost("the agent does not respond to the upgrade request");
        } else {
            send(sentBeforeRestart());
        }
    }

    private void refused(String why, String remedy) {
        String text = remedy.isEmpty() ? why : why + "; " + remedy;
        end(StepState.BLOCKED, text, List.of(), "the agent was not upgraded: " + text);
    }

    private void lost(String why) {
        end(
                StepState.UNKNOWN,
                why,
                List.of(),
                "the result of the agent upgrade is unknown: " + why);
    }

    private void end(StepState state, String detail, List<String> logLines, String event) {
        step = step.ended(state, detail, "", logLines, timer.now());
        LOG.info("{}: {}", work().name(), event);
        rollout.events().add(host, EventLog.Kind.AGENT, "", event);
    }

    private void report(String status) {
        if (!status.equals(step.detail())) {
            lastChange = timer.moment();
            step = step.saying(status, List.of());
            feed.says(step.step().id(), status, List.of());
        }
    }
}
