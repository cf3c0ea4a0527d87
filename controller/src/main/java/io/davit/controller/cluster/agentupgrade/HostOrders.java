package io.davit.controller.cluster.agentupgrade;

import io.davit.common.HostId;
import io.davit.controller.cluster.agentupgrade.HostUpgrade.State;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.fleet.session.AgentBuilds.Ended;
import io.davit.controller.fleet.session.AgentBuilds.RunningAgent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends hosts their orders, and looks at those that have one until it has come to an end.
 *
 * <ol>
 *   <li>One that runs the new build on trial is told that it is kept once it has said the version
 *       that was ordered, has reported the health of its roles, none of them worse than before, and
 *       has held its session for {@value #HOLD_SECONDS} s since.
 *   <li>One that is busy is asked again; one that is silent has lost its order, or its way back.
 *   <li>One that goes on saying something new has {@value #LONGEST_MINUTES} minutes in all.
 * </ol>
 */
final class HostOrders {

    private static final Logger LOG = LoggerFactory.getLogger(HostOrders.class);

    static final int HOLD_SECONDS = 10;
    private static final Duration HOLD = Duration.ofSeconds(HOLD_SECONDS);
    private static final Duration BUSY_PAUSE = Duration.ofSeconds(5);
    private static final Duration BUSY_LIMIT = Duration.ofMinutes(30);
    private static final Duration NO_ANSWER = Duration.ofSeconds(30);

    /** A trial, the way back, a slow start of the one before, and its way to here. */
    private static final Duration SILENCE = AgentBuilds.TRIAL.multipliedBy(4);

    private static final int MOST_ORDERS = 3;

    /** As long as waiting for its steps, the way of the build, and two more trials take. */
    static final int LONGEST_MINUTES = 45;

    private static final Duration LONGEST = Duration.ofMinutes(LONGEST_MINUTES);

    private final UpgradeRecord upgrade;
    private final UpgradeHosts hosts;
    private final AgentBuilds agents;
    private final Timer timer;
    private final long epoch;
    private final AtomicBoolean cancelled;

    /** What this run has seen of hosts whose turn it is; made anew after a restart. */
    private final Map<String, Seen> seen = new HashMap<>();

    HostOrders(
            UpgradeRecord upgrade,
            UpgradeHosts hosts,
            AgentBuilds agents,
            Timer timer,
            long epoch,
            AtomicBoolean cancelled) {
        this.upgrade = upgrade;
        this.hosts = hosts;
        this.agents = agents;
        this.timer = timer;
        this.epoch = epoch;
        this.cancelled = cancelled;
    }

    /** What is remembered of one order. */
    private static final class Seen {
        private final Moment begun;
        private Moment since;
        private String said = "";
        private int ordersWithoutAnswer;
        private Optional<Moment> well = Optional.empty();
        private Optional<Moment> busySince = Optional.empty();
        private String fault = "";

        Seen(Moment now) {
            this.begun = now;
            this.since = now;
        }
    }

    /** Since when it is this host's turn. */
    Moment turnSince(HostUpgrade host) {
        return seen.computeIfAbsent(host.hostId(), _ -> new Seen(timer.moment())).since;
    }

    void order(HostUpgrade host, boolean again, List<String> probes) {
        var sent = host.sent(epoch, probes, timer.now());
        seen.put(host.hostId(), new Seen(timer.moment()));
        hosts.save(sent);
        send(sent, again);
    }

    private void send(HostUpgrade host, boolean again) {
        var target = host.target();
        agents.order(
                new HostId(host.hostId()),
                new AgentBuilds.Order(
                        host.order(upgrade.id()),
                        target.version(),
                        target.build(),
                        target.sha256(),
                        target.sizeBytes(),
                        again));
    }

    /** Looks at a host that was sent an order. */
    void settle(HostUpgrade host) {
        var mine = seen.computeIfAbsent(host.hostId(), _ -> new Seen(timer.moment()));
        var agent = agents.agent(new HostId(host.hostId())).filter(RunningAgent::connected);
        if (agent.isEmpty()) {
            mine.well = Optional.empty();
            if (timer.isOver(mine.since, SILENCE)) {
                lost(host, "the agent has been offline for " + SILENCE.toSeconds() + " s");
            }
        } else if (agent.get().build().equals(host.target().build())) {
            onTrial(host, agent.get(), mine);
        } else {
            before(host, agent.get(), mine);
        }
        var now = hosts.now(host);
        if (now.state() == State.SENT && timer.isOver(mine.begun, LONGEST)) {
            lost(
                    now,
                    "the upgrade did not finish within %d minutes; last status: %s"
                            .formatted(LONGEST_MINUTES, now.detail()));
        }
    }

    private void onTrial(HostUpgrade host, RunningAgent agent, Seen mine) {
        String fault = fault(host, agent);
        if (!fault.isEmpty()) {
            mine.fault = fault;
            mine.well = Optional.empty();
            says(host, mine, fault);
            if (timer.isOver(mine.since, SILENCE)) {
                lost(host, fault + "; the agent has not rolled back automatically");
            }
            return;
        }
        if (!agent.onTrial()) {
            hosts.end(
                    host.ended(State.DONE, "", List.of(), timer.now()),
                    "the agent was upgraded to %s".formatted(host.target().build()));
            return;
        }
        mine.fault = "";
        if (mine.well.isEmpty()) {
            mine.well = Optional.of(timer.moment());
            says(
                    host,
                    mine,
                    "the agent has reconnected and is healthy; watching it for "
                            + HOLD_SECONDS
                            + " s");
        }
        if (timer.isOver(mine.well.get(), HOLD)) {
            agents.commit(new HostId(host.hostId()), host.target().build());
        }
    }

    /** Why it is not to be kept, as it is now; empty if it is. */
    private static String fault(HostUpgrade host, RunningAgent agent) {
        if (!agent.version().equals(host.target().version())) {
            return "the agent reports version %s, expected %s"
                    .formatted(agent.version(), host.target().version());
        }
        if (agent.wellProbes().isEmpty()) {
            return "the agent has reconnected but has not reported its health yet";
        }
        var missing = new ArrayList<>(host.healthyProbes());
        missing.removeAll(agent.wellProbes().get());
        return missing.isEmpty()
                ? ""
                : "the agent has reconnected, but these health checks passed before the upgrade and"
                        + " do not pass now: "
                        + String.join(", ", missing);
    }

    /** It runs another build: it has not begun, or it has gone back. */
    private void before(HostUpgrade host, RunningAgent agent, Seen mine) {
        mine.well = Optional.empty();
        String order = host.order(upgrade.id());
        var ended = agent.last().filter(it -> it.order().equals(order) && !it.committed());
        if (ended.isPresent()) {
            returned(host, ended.get(), mine);
            return;
        }
        switch (agent.progress().filter(it -> it.order().equals(order)).orElse(null)) {
            case AgentBuilds.Doing doing -> {
                says(host, mine, doing.what());
                mine.busySince = Optional.empty();
                if (timer.isOver(mine.since, SILENCE)) {
                    unanswered(host, mine); // what it said last may have been lost
                }
            }
            case AgentBuilds.NotFollowed not -> notFollowed(host, not, mine);
            case null -> {
                if (timer.isOver(mine.since, NO_ANSWER)) {
                    unanswered(host, mine);
                }
            }
        }
    }

    private void returned(HostUpgrade host, Ended ended, Seen mine) {
        // nobody could keep it while the controller was away: that is no fault of the build
        boolean alone = host.epoch() != epoch && ended.code().equals("silent");
        if (alone && host.attempt() < MOST_ORDERS) {
            LOG.info(
                    "the agent on host {} rolled back while the controller was down; retrying the"
                            + " upgrade",
                    host.name());
            order(host, true, host.healthyProbes());
            return;
        }
        String why = mine.fault.isEmpty() ? ended.why() : ended.why() + "; " + mine.fault;
        hosts.end(
                host.ended(
                        State.RETURNED,
                        "the new agent (build %s) failed during the test period after its start, and the host rolled back to the previous agent: %s"
                                .formatted(ended.toBuild(), why),
                        ended.logLines(),
                        timer.now()),
                "the agent was rolled back, because its upgrade to %s failed: %s"
                        .formatted(ended.toBuild(), why));
    }

    private void notFollowed(HostUpgrade host, AgentBuilds.NotFollowed not, Seen mine) {
        boolean passes = not.code().equals("busy") || not.code().equals("stale_epoch");
        if (!passes) {
            refused(host, not.why(), not.remedy());
            return;
        }
        if (mine.busySince.isEmpty()) {
            mine.busySince = Optional.of(timer.moment());
        }
        says(host, mine, "waiting: " + not.why());
        if (timer.isOver(mine.busySince.get(), BUSY_LIMIT)) {
            refused(
                    host,
                    not.why(),
                    "wait until the agent is no longer busy, then run `davit agents upgrade`"
                            + " again");
        } else if (cancelled.get()) {
            refused(host, "the upgrade was cancelled before it started on this host", "");
        } else if (timer.isOver(mine.since, BUSY_PAUSE)) {
            mine.since = timer.moment();
            send(host, upgrade.again());
        }
    }

    private void unanswered(HostUpgrade host, Seen mine) {
        if (++mine.ordersWithoutAnswer >= MOST_ORDERS) {
            lost(host, "the agent does not respond to the upgrade request");
        } else {
            mine.since = timer.moment();
            send(host, upgrade.again() || host.epoch() != epoch);
        }
    }

    /** Ends the part of a host that does not follow, or cannot. */
    void refused(HostUpgrade host, String why, String remedy) {
        String said = remedy.isEmpty() ? why : why + "; " + remedy;
        hosts.end(
                host.ended(State.REFUSED, said, List.of(), timer.now()),
                "the agent was not upgraded: " + said);
    }

    private void lost(HostUpgrade host, String why) {
        hosts.end(
                host.ended(State.LOST, why, List.of(), timer.now()),
                "the result of the agent upgrade is unknown: " + why);
    }

    private void says(HostUpgrade host, Seen mine, String what) {
        if (!what.equals(mine.said)) {
            mine.said = what;
            mine.since = timer.moment();
            hosts.save(host.says(what));
        }
    }
}
