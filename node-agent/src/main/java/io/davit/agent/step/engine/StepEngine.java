package io.davit.agent.step.engine;

import io.davit.agent.health.ProbeReading;
import io.davit.agent.journal.Journal;
import io.davit.agent.journal.LedgerStore;
import io.davit.agent.journal.StepKey;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.BatchAnswer;
import io.davit.agent.step.context.BatchQueue;
import io.davit.agent.step.context.EngineParts;
import io.davit.agent.step.kind.StepKinds;
import io.davit.common.Secret;
import io.davit.proto.agent.v1.CheckResult;
import io.davit.proto.agent.v1.ExecuteBatch;
import io.davit.proto.agent.v1.Observation;
import io.davit.proto.agent.v1.ProbeCall;
import io.davit.proto.agent.v1.Step;
import io.davit.proto.agent.v1.StepResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine: one thread that owns the host.
 *
 * <ol>
 *   <li>On start, what the journal has as begun and not ended is looked at first: a transient unit
 *       of it is awaited, then its check is run. If the host is as wanted it is reported as
 *       changed, else as to be retried; what remains is sent again by the controller.
 *   <li>Then batches, one after another, their steps in order ({@link StepLoop}). The first step
 *       that is neither changed nor unchanged ends its batch.
 *   <li>A step: check; intent to the journal; apply; verify; end to the journal; report ({@link
 *       StepRunner}).
 *   <li>Who may send a batch, and when, is for {@link BatchQueue} to say. A higher epoch, or a
 *       cancel, lets the step in hand end and no other begin. A cancelled step that only waits does
 *       so no longer.
 *   <li>If the journal cannot be written, or the engine itself fails, nothing more is done until
 *       the agent is started again.
 * </ol>
 *
 * <p>Guarantees: no step is applied whose intent is not on the disk; no step is applied twice under
 * the same (operation, step, attempt) once it has ended; a result is reported until acknowledged.
 */
public final class StepEngine implements Engine {

    private static final Logger LOG = LoggerFactory.getLogger(StepEngine.class);
    private static final Duration STOPPING = Duration.ofSeconds(10);

    private final Journal journal;
    private final LedgerStore ledger;
    private final List<String> roles;
    private final HostReader reader;
    private final BatchQueue queue;
    private final Checker checker;
    private final StepLoop loop;
    private final Thread owner;

    private StepEngine(EngineParts parts, StepKinds kinds, String agentVersion) {
        this.journal = parts.state().journal();
        this.ledger = parts.state().ledger();
        this.roles = parts.catalogue().profiles().stream().map(Profile::role).toList();
        this.reader = new HostReader(parts, agentVersion);
        this.queue = new BatchQueue(journal);
        var runner = new StepRunner(kinds, parts.catalogue());
        this.checker = new Checker(runner);
        this.loop = new StepLoop(parts, reader, queue, runner);
        this.owner = Thread.ofPlatform().name("step-engine").daemon().unstarted(loop);
    }

    /**
     * Starts an engine.
     *
     * @param arch "amd64" or "arm64", as in artifacts' names
     */
    static StepEngine start(EngineParts parts, String agentVersion, String arch) {
        RenamedFiles.move(parts.system().files(), parts.state().ledger());
        var kinds = new StepKinds(parts.system(), parts.catalogue(), arch);
        var engine = new StepEngine(parts, kinds, agentVersion);
        engine.owner.start();
        return engine;
    }

    @Override
    public BatchAnswer submit(ExecuteBatch batch) {
        return queue.submit(batch);
    }

    @Override
    public void cancel(String operationId) {
        queue.cancel(operationId);
    }

    @Override
    public Optional<String> epoch(long epoch, String epochId) {
        return queue.epoch(epoch, epochId);
    }

    @Override
    public String epochId() {
        return journal.epoch().id();
    }

    @Override
    public long highestEpoch() {
        return journal.epoch().number();
    }

    @Override
    public boolean rest(String why) {
        return queue.rest(why);
    }

    @Override
    public void holdBack(String why) {
        queue.holdBack(why);
    }

    @Override
    public void goOn() {
        queue.goOn();
    }

    @Override
    public List<CheckResult> check(List<Step> steps) {
        return interruptibly(() -> checker.check(steps, reader.host()));
    }

    @Override
    public Observation observe() {
        return interruptibly(reader::observe);
    }

    @Override
    public ProbeReading probe(String role, ProbeCall call, Duration deadline) {
        return interruptibly(() -> reader.probe(role, call, deadline));
    }

    private interface Reading<T> {
        T read() throws IOException, InterruptedException;
    }

    private static <T> T interruptibly(Reading<T> reading) {
        try {
            return reading.read();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot inspect this host: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the inspection of the host was interrupted", e);
        }
    }

    @Override
    public Set<String> installedRoles() {
        var installed = ledger.ledger();
        return roles.stream().filter(installed::holds).collect(Collectors.toSet());
    }

    @Override
    public void inventoryKey(Secret key) {
        reader.inventoryKey(key);
    }

    @Override
    public List<StepResult> unacknowledged() {
        var results = new ArrayList<StepResult>();
        journal.unacknowledged().forEach(done -> StepLoop.result(done).ifPresent(results::add));
        return results;
    }

    @Override
    public void acknowledge(String operationId, String stepId, int attempt) {
        try {
            journal.acknowledge(new StepKey(operationId, stepId, attempt));
        } catch (IOException e) {
            queue.journalFailed(e);
        }
    }

    @Override
    public Optional<RunningStep> inHand() {
        return loop.inHand();
    }

    @Override
    public void close() {
        queue.close();
        try {
            if (!owner.join(STOPPING)) {
                owner.interrupt();
                owner.join(STOPPING);
            }
        } catch (InterruptedException e) {
            owner.interrupt();
            Thread.currentThread().interrupt();
        }
        try {
            journal.close();
        } catch (IOException e) {
            LOG.warn("cannot close the journal: {}", e.getMessage());
        }
    }
}
