package io.davit.agent.step.context;

import io.davit.agent.journal.Ledger;
import io.davit.agent.observe.LiveHost;
import io.davit.agent.system.Finished;
import io.davit.agent.system.HostSystem;
import io.davit.agent.system.TransientUnits;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** Everything an apply may use: the host, the ledger, the controller's ports, time. */
public final class StepContext {

    /** Tells the controller what a step does or waits for. */
    public interface Progress {
        void tell(String detail, List<String> logLines);
    }

    private static final Duration DEFAULT_DEADLINE = Duration.ofMinutes(10);
    private static final Duration LOCK_POLL = Duration.ofSeconds(3);

    private final String operationId;
    private final Step step;
    private final EngineParts parts;
    private final HostSystem system;
    private final LiveHost host;
    private final BatchQueue queue;
    private final Progress progress;
    private final Duration deadline;
    private final long endNanos;

    public StepContext(
            String operationId,
            Step step,
            EngineParts parts,
            LiveHost host,
            BatchQueue queue,
            Progress progress) {
        this.operationId = operationId;
        this.step = step;
        this.parts = parts;
        this.system = parts.system();
        this.host = host;
        this.queue = queue;
        this.progress = progress;
        var asked =
                Duration.ofSeconds(step.getDeadline().getSeconds(), step.getDeadline().getNanos());
        this.deadline = asked.isPositive() ? asked : DEFAULT_DEADLINE;
        this.endNanos = system.clock().nanoTime() + deadline.toNanos();
    }

    public String operationId() {
        return operationId;
    }

    public Step step() {
        return step;
    }

    public HostSystem system() {
        return system;
    }

    public LiveHost host() {
        return host;
    }

    public EnginePorts ports() {
        return parts.ports();
    }

    public Path stateDirectory() {
        return parts.state().directory();
    }

    public Ledger ledger() {
        return parts.state().ledger().ledger();
    }

    /** Changes the ledger; it is on the disk when this returns. */
    public void ledger(UnaryOperator<Ledger> change) throws IOException {
        parts.state().ledger().change(change);
    }

    /** Writes down that these paths are about to be ours. */
    public void claim(String role, List<String> paths) throws IOException {
        parts.state().ledger().change(before -> before.withPaths(role, paths));
    }

    public void progress(String detail) {
        progress.tell(detail, List.of());
    }

    public void progress(String detail, List<String> logLines) {
        progress.tell(detail, logLines);
    }

    /** Time left; never negative. */
    public Duration left() {
        return Duration.ofNanos(Math.max(0, endNanos - system.clock().nanoTime()));
    }

    /** Time left for one part of the step. */
    public Duration left(Duration atMost) {
        Duration left = left();
        return left.compareTo(atMost) < 0 ? left : atMost;
    }

    public boolean overdue() {
        return left().isZero();
    }

    public Duration deadline() {
        return deadline;
    }

    /**
     * For steps that wait and would leave nothing half-done.
     *
     * @param left what it waited for, for people
     */
    public void endIfCancelled(String left) throws StepEnded {
        if (queue.isCancelled(operationId)) {
            throw StepEnded.retry(Duration.ZERO, "cancelled: " + left);
        }
    }

    /** Waits a moment; ends the step where it is if the agent is stopping. */
    public void pause(Duration duration) throws InterruptedException {
        endIfClosed();
        system.clock().sleep(duration);
        endIfClosed();
    }

    private void endIfClosed() throws InterruptedException {
        if (queue.isClosed()) {
            throw new InterruptedException("the agent is stopping");
        }
    }

    /** Runs a program outside the agent's sandbox, in a unit named after this step. */
    public Finished outside(String what, List<String> argv)
            throws IOException, InterruptedException {
        return system.transientUnits()
                .run(
                        TransientUnits.name(operationId, step.getStepId(), what),
                        argv,
                        left(Duration.ofMinutes(10)).plusSeconds(1));
    }

    /** As {@link #outside}, and anew while another program has a lock that this one needs. */
    public Finished patiently(String doing, String what, List<String> argv)
            throws StepEnded, IOException, InterruptedException {
        String told = "";
        while (true) {
            Finished finished = outside(what, argv);
            var held = HeldLock.in(finished);
            if (held.isEmpty()) {
                return finished;
            }
            String why = "cannot %s yet: %s".formatted(doing, held.get());
            if (overdue()) {
                throw StepEnded.retry(Duration.ofSeconds(10), why);
            }
            endIfCancelled(why);
            if (!why.equals(told)) {
                progress(why);
                told = why;
            }
            pause(LOCK_POLL);
        }
    }

    /** As {@link #patiently}, and the step fails if the program does. */
    public Finished mustDo(String doing, String what, List<String> argv)
            throws StepEnded, IOException, InterruptedException {
        Finished finished = patiently(doing, what, argv);
        if (!finished.ok()) {
            throw StepEnded.failed("cannot " + doing + ": " + finished.cause());
        }
        return finished;
    }
}
