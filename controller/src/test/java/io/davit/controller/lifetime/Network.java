package io.davit.controller.lifetime;

import io.davit.common.HostId;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.simulate.SimulatedThreads;
import io.davit.controller.simulate.SimulatedThreads.Machine;
import io.davit.controller.simulate.SimulatedTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Between controller and hosts. Steps take time on machines of their own, which go on with what
 * they have in hand when nobody hears of it any more.
 */
final class Network implements Agents {

    private static final int LONGEST_STEP_MILLIS = 4_000;
    private static final int SLOW = 20;

    private final SimulatedFleet fleet;
    private final SimulatedThreads threads;
    private final SimulatedTimer timer;
    private final Random random;
    private final BiConsumer<HostId, Command> sent;
    private final Consumer<HostId> steps;
    private final Map<HostId, AgentProcess> agents = new HashMap<>();

    /**
     * @param sent hears of each step as it is sent
     * @param steps hears of each step right before it begins, in a thread of its host
     */
    Network(
            SimulatedFleet fleet,
            SimulatedThreads threads,
            SimulatedTimer timer,
            Random random,
            BiConsumer<HostId, Command> sent,
            Consumer<HostId> steps) {
        this.sent = sent;
        this.fleet = fleet;
        this.threads = threads;
        this.timer = timer;
        this.random = random;
        this.steps = steps;
    }

    /** What comes back from a host. */
    private sealed interface Heard {}

    private record Progress(String step, int attempt, String what) implements Heard {}

    private record Result(String step, int attempt, StepOutcome outcome) implements Heard {}

    private record End(BatchEnd end) implements Heard {}

    /** An agent until it ends. Batches wait for those before. */
    private final class AgentProcess {
        private final Machine machine = threads.machine();
        private final ReentrantLock oneAtATime = new ReentrantLock(true);
        private final List<BlockingQueue<Heard>> listening = new ArrayList<>();
        private final Set<String> senders = new HashSet<>();
        private boolean slow;
    }

    private AgentProcess agent(HostId host) {
        return agents.computeIfAbsent(host, _ -> new AgentProcess());
    }

    /** All that this host does takes its time. */
    void slow(HostId host) {
        agent(host).slow = true;
    }

    /** The session ends; the host goes on. */
    void cut(HostId host) {
        fleet.connected(host, false);
        for (BlockingQueue<Heard> controller : agent(host).listening) {
            controller.add(new End(new BatchEnd.ContactLost("the session ended")));
        }
    }

    void connect(HostId host) {
        fleet.connected(host, true);
    }

    /** Another agent will be there; what this one had in hand is cut off. */
    void agentEnds(HostId host) {
        cut(host);
        var ended = agent(host);
        agents.remove(host);
        ended.machine.die();
    }

    @Override
    public BatchEnd execute(HostId host, Batch batch, BatchListener listener)
            throws InterruptedException {
        if (!fleet.isConnected(host)) {
            return new BatchEnd.ContactLost("no session");
        }
        batch.commands().forEach(command -> sent.accept(host, command));
        var heard = new LinkedBlockingQueue<Heard>();
        var agent = agent(host);
        // its deadline would run while it waits there; a controller that has died listens for ever
        String sender = batch.epoch() + " " + batch.operationId();
        if (!agent.senders.add(sender)) {
            fleet.violation(host + " gets a second batch of " + sender);
        }
        agent.listening.add(heard);
        agent.machine.start(() -> heard.add(new End(work(agent, host, batch, heard))));
        try {
            while (true) {
                switch (heard.take()) {
                    case Progress(var step, var attempt, var what) ->
                            listener.progress(step, attempt, "apply", what, List.of());
                    case Result(var step, var attempt, var outcome) ->
                            listener.result(step, attempt, outcome, Duration.ofMillis(1));
                    case End(var end) -> {
                        return end;
                    }
                }
            }
        } finally {
            agent.listening.remove(heard);
            agent.senders.remove(sender);
        }
    }

    private BatchEnd work(
            AgentProcess agent, HostId host, Batch batch, BlockingQueue<Heard> controller) {
        agent.oneAtATime.lock();
        try {
            return fleet.work(
                    host,
                    batch,
                    new BatchListener() {
                        @Override
                        public void progress(
                                String step,
                                int attempt,
                                String phase,
                                String what,
                                List<String> log) {
                            controller.add(new Progress(step, attempt, what));
                            takeTime(agent);
                            steps.accept(host);
                        }

                        @Override
                        public void result(
                                String step, int attempt, StepOutcome outcome, Duration took) {
                            controller.add(new Result(step, attempt, outcome));
                        }
                    });
        } catch (InterruptedException | IllegalStateException e) {
            return new BatchEnd.ContactLost(String.valueOf(e.getMessage()));
        } finally {
            agent.oneAtATime.unlock();
        }
    }

    private void takeTime(AgentProcess agent) {
        try {
            long millis = random.nextInt(LONGEST_STEP_MILLIS);
            timer.sleep(Duration.ofMillis(agent.slow ? millis * SLOW : millis));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public List<ObservedHost> hosts() {
        return fleet.hosts();
    }

    @Override
    public ObservedHost observe(HostId host, Duration deadline) throws HostAwayException {
        return fleet.observe(host, deadline);
    }

    @Override
    public List<CheckResult> check(HostId host, List<Command> commands, Duration deadline)
            throws HostAwayException {
        return fleet.check(host, commands, deadline);
    }

    @Override
    public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
            throws HostAwayException {
        return fleet.probe(host, role, probe, deadline);
    }

    @Override
    public void cancel(HostId host, String operationId) {
        // what waits there ends by itself; steps are short
    }

    @Override
    public boolean awaitConnected(HostId host, Duration deadline) throws InterruptedException {
        return fleet.awaitConnected(host, deadline);
    }
}
