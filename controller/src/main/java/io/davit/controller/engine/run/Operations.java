package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationListener;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.plan.step.Intent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, resumes and stops operations, each on its own thread. At most one runs per cluster, and
 * at most one without a cluster. {@link #resumeAll} continues them after a controller restart.
 */
public final class Operations implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);

    private static final Duration STORE_RETRY = Duration.ofSeconds(5);

    private final Executor executor;
    private final Map<Class<? extends Intent>, Workflow> workflows = new ConcurrentHashMap<>();
    private final OperationStore store;
    private final Agents agents;
    private final Map<String, Running> byCluster = new HashMap<>();

    public Operations(Executor executor, OperationStore store, Agents agents) {
        this.executor = executor;
        this.store = store;
        this.agents = agents;
    }

    /** Runs the operations that have this intent with this workflow instead of the executor. */
    public void register(Class<? extends Intent> intent, Workflow workflow) {
        workflows.put(intent, workflow);
    }

    private record Running(OperationFeed feed, Cancellation cancellation, Thread thread) {}

    /** Refused, with the reason for the operator. */
    public static final class OperationRefusedException extends Exception {

        private static final long serialVersionUID = 1L;

        public OperationRefusedException(String message) {
            super(message);
        }
    }

    /** The operation that runs for a cluster now. */
    public synchronized Optional<OperationRecord> running(String cluster) {
        return Optional.ofNullable(byCluster.get(cluster))
                .map(running -> running.feed().operation())
                .filter(operation -> !operation.state().ended());
    }

    /**
     * Runs an operation that is stored as RUNNING.
     *
     * @throws OperationRefusedException when another one runs for this cluster; it is named
     */
    public void start(OperationRecord operation) throws OperationRefusedException {
        start(operation, new Cancellation(), false);
    }

    private synchronized void start(
            OperationRecord operation, Cancellation cancellation, boolean afterRestart)
            throws OperationRefusedException {
        var other = running(operation.cluster());
        if (other.isPresent()) {
            throw new OperationRefusedException(
                    "operation %s is already running on cluster %s; follow it with `davit operations watch %s`"
                            .formatted(other.get().id(), operation.cluster(), other.get().id()));
        }
        var feed = executor.feed(operation);
        var thread =
                Thread.ofVirtual()
                        .name("operation-" + operation.id())
                        .unstarted(() -> run(feed, cancellation, afterRestart));
        byCluster.put(operation.cluster(), new Running(feed, cancellation, thread));
        thread.start();
    }

    private void run(OperationFeed feed, Cancellation cancellation, boolean afterRestart) {
        var intent = feed.operation().approval().intent();
        var workflow = workflows.getOrDefault(intent.getClass(), executor);
        try {
            workflow.run(feed, cancellation, afterRestart);
        } catch (InterruptedException e) {
            Thread.currentThread()
                    .interrupt(); // the controller stops; the store says RUNNING, so it runs on
            // later
        } catch (RuntimeException e) {
            LOG.error(
                    "operation {} stopped because of an internal error", feed.operation().id(), e);
            String cause = "internal error in the controller: " + e;
            storeEnd(feed, workflow.aborted(feed.operation(), cause, executor.timer().now()));
        } finally {
            synchronized (this) {
                byCluster.computeIfPresent(
                        feed.operation().cluster(),
                        (_, running) -> running.feed() == feed ? null : running);
            }
        }
    }

    /** Retries, for example on a full disk: an operation stored as running blocks all others. */
    private void storeEnd(OperationFeed feed, OperationRecord end) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                feed.ended(end);
                return;
            } catch (RuntimeException e) {
                LOG.error("cannot store the result of operation {}; retrying", end.id(), e);
            }
            try {
                executor.timer().sleep(STORE_RETRY);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Runs on with everything that ran when the controller stopped. */
    public void resumeAll() throws OperationRefusedException {
        for (OperationRecord operation : store.all()) {
            if (operation.state() == OperationState.RUNNING
                    && running(operation.cluster()).isEmpty()) {
                start(operation, new Cancellation(), true);
            }
        }
    }

    /**
     * Observes and plans again after NEEDS_ATTENTION, INCOMPLETE, FAILED, CANCELLED or PAUSED. One
     * that waits for its maintenance window goes on outside of it.
     */
    public OperationRecord resume(String id) throws OperationRefusedException {
        var operation = ended(id);
        if (operation.state() == OperationState.DONE
                || operation.state() == OperationState.NEEDS_APPROVAL) {
            throw new OperationRefusedException(
                    "cannot resume operation " + id + ": its state is " + operation.state());
        }
        return again(
                operation.running(operation.envelope()),
                ClosedWindow.holds(operation)
                        ? new Cancellation().outsideWindow()
                        : new Cancellation());
    }

    /**
     * Has it go on if it waits for its maintenance window, and nothing else runs on its cluster.
     */
    public synchronized void windowOpens(String id) throws OperationRefusedException {
        var operation = find(id);
        if (ClosedWindow.holds(operation) && running(operation.cluster()).isEmpty()) {
            var running = operation.running(operation.envelope());
            store.save(running);
            // the controller may have just started, and its hosts be on their way back
            start(running, new Cancellation(), true);
        }
    }

    /** Accepts the steps that parked it. */
    public OperationRecord approve(String id) throws OperationRefusedException {
        var operation = ended(id);
        if (operation.state() != OperationState.NEEDS_APPROVAL) {
            throw new OperationRefusedException(
                    "cannot approve operation " + id + ": its state is " + operation.state());
        }
        return again(
                operation.running(operation.envelope().with(operation.outsideEnvelope())),
                new Cancellation());
    }

    private synchronized OperationRecord again(OperationRecord operation, Cancellation cancellation)
            throws OperationRefusedException {
        var newer = newerThan(operation);
        if (newer.isPresent()) {
            throw new OperationRefusedException(
                    "cannot continue operation %s: the newer operation %s has replaced it"
                            .formatted(operation.id(), newer.get().id()));
        }
        var other = running(operation.cluster());
        if (other.isPresent()) {
            throw new OperationRefusedException(
                    "operation " + other.get().id() + " is already running");
        }
        store.save(operation);
        start(operation, cancellation, false);
        return operation;
    }

    /** One that has changed the cluster since; while it is paused, or was, none does. */
    private Optional<OperationRecord> newerThan(OperationRecord operation) {
        var stored = store.find(operation.id()).orElseThrow();
        return stored.state() == OperationState.PAUSED
                ? Optional.empty()
                : store.list(operation.cluster(), Integer.MAX_VALUE).stream()
                        .takeWhile(it -> !it.id().equals(operation.id()))
                        .filter(it ->
                                it.approval().intent().changesCluster()
                                        && !it.lastAtWork().isBefore(stored.lastAtWork()))
                        .findFirst();
    }

    private OperationRecord ended(String id) throws OperationRefusedException {
        var operation = find(id);
        if (!operation.state().ended()) {
            throw new OperationRefusedException("operation " + id + " is already running");
        }
        return operation;
    }

    private OperationRecord find(String id) throws OperationRefusedException {
        return store.find(id)
                .orElseThrow(() -> new OperationRefusedException("there is no operation " + id));
    }

    /**
     * No further step starts; of those in hand, what only waits ends at once, and the others end.
     */
    public OperationRecord cancel(String id) throws OperationRefusedException {
        var paused = endPaused(id);
        return paused.isPresent() ? paused.get() : stop(id, Cancellation::ask);
    }

    /**
     * The same until somebody resumes it; the cluster is kept for that.
     *
     * @param by whom, for people
     */
    public OperationRecord pause(String id, String by) throws OperationRefusedException {
        var held = holdBeyondWindow(id, by);
        return held.isPresent() ? held.get() : stop(id, it -> it.pause(by));
    }

    private synchronized Optional<OperationRecord> holdBeyondWindow(String id, String by)
            throws OperationRefusedException {
        var held =
                Optional.of(find(id))
                        .filter(ClosedWindow::holds)
                        .map(it -> it.pausedBy(by, executor.timer().now()));
        held.ifPresent(store::save);
        return held;
    }

    private synchronized Optional<OperationRecord> endPaused(String id)
            throws OperationRefusedException {
        var paused = Optional.of(find(id)).filter(it -> it.state() == OperationState.PAUSED);
        var ended =
                paused.map(it ->
                        it.ended(
                                OperationState.CANCELLED,
                                List.of(),
                                List.of(),
                                executor.timer().now()));
        ended.ifPresent(store::save);
        return ended;
    }

    private OperationRecord stop(String id, Consumer<Cancellation> how)
            throws OperationRefusedException {
        var operation = find(id);
        var feed = ask(operation, how);
        for (StepRecord step : feed.steps()) {
            if (step.state() == StepState.RUNNING && !Cancellation.givesBack(step.step())) {
                step.step().hostId().ifPresent((HostId host) -> agents.cancel(host, id));
            }
        }
        return feed.operation();
    }

    private synchronized OperationFeed ask(OperationRecord operation, Consumer<Cancellation> how)
            throws OperationRefusedException {
        var running = Optional.ofNullable(byCluster.get(operation.cluster()));
        if (running.isEmpty() || !running.get().feed().operation().id().equals(operation.id())) {
            throw new OperationRefusedException(
                    "cannot stop operation "
                            + operation.id()
                            + ": its state is "
                            + operation.state());
        }
        how.accept(running.get().cancellation());
        return running.get().feed();
    }

    /**
     * Tells a listener everything from now on, beginning with a snapshot; of an operation that has
     * ended, only that.
     *
     * @return ends the watch
     */
    public Runnable watch(String id, OperationListener listener) throws OperationRefusedException {
        var operation = find(id);
        Optional<Running> running;
        synchronized (this) {
            running =
                    Optional.ofNullable(byCluster.get(operation.cluster()))
                            .filter(r -> r.feed().operation().id().equals(id));
        }
        if (running.isPresent()) {
            var feed = running.get().feed();
            feed.watch(listener);
            return () -> feed.unwatch(listener);
        }
        var now = find(id);
        listener.snapshot(now, store.steps(id));
        listener.ended(now, store.steps(id));
        return () -> {};
    }

    /** The steps of an operation; of one that runs with what they say at this moment. */
    public List<StepRecord> steps(String id) {
        Optional<Running> running;
        synchronized (this) {
            running =
                    byCluster.values().stream()
                            .filter(it -> it.feed().operation().id().equals(id))
                            .findFirst();
        }
        return running.map(it -> it.feed().steps()).orElseGet(() -> store.steps(id));
    }

    /** Stops all threads; what ran is stored as RUNNING and runs on at the next start. */
    @Override
    public void close() {
        List<Thread> threads;
        synchronized (this) {
            threads = byCluster.values().stream().map(Running::thread).toList();
        }
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            try {
                thread.join(Duration.ofSeconds(30));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
