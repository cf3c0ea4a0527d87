package io.davit.agent.session;

import io.davit.agent.health.ProbeReading;
import io.davit.agent.health.ProbeToWire;
import io.davit.agent.step.context.BatchAnswer;
import io.davit.agent.step.engine.Engine;
import io.davit.agent.system.UnitJournal;
import io.davit.agent.upgrade.SelfUpgrade;
import io.davit.common.Names;
import io.davit.proto.agent.v1.AgentMessage;
import io.davit.proto.agent.v1.BatchRefused;
import io.davit.proto.agent.v1.CannotTell;
import io.davit.proto.agent.v1.CheckBatch;
import io.davit.proto.agent.v1.CheckResult;
import io.davit.proto.agent.v1.ControllerMessage;
import io.davit.proto.agent.v1.ExecuteBatch;
import io.davit.proto.agent.v1.JournalRequest;
import io.davit.proto.agent.v1.ObserveRequest;
import io.davit.proto.agent.v1.ProbeReport;
import io.davit.proto.agent.v1.ProbeRequest;
import io.davit.proto.agent.v1.ResultAck;
import io.davit.proto.agent.v1.Step;
import io.davit.proto.agent.v1.UpgradeAgent;
import io.davit.proto.agent.v1.UpgradeProgress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the controller may ask, each kind with an executor of its own, so that a long CHECK delays
 * no heartbeat, no probe and no batch. A full one answers that the agent is busy.
 */
final class Requests implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
    private static final Duration LONGEST_PROBE = Duration.ofSeconds(60);
    private static final String BUSY = "the agent is busy with earlier requests";

    private final Engine engine;
    private final CertificateRequests certificates;
    private final SelfUpgrade upgrade;
    private final UnitJournal journal;
    private final Supplier<Optional<Connection>> connections;
    private final BoundedExecutor observations = new BoundedExecutor("observe", 1, 4);
    private final BoundedExecutor checks = new BoundedExecutor("check", 2, 8);
    private final BoundedExecutor probes = new BoundedExecutor("probe", 4, 32);
    private final BoundedExecutor logs = new BoundedExecutor("logs", 1, 8);

    /** One at a time, so that batches, cancellations and acknowledgements keep their order. */
    private final BoundedExecutor work = new BoundedExecutor("work", 1, 256);

    /** One at a time, each until this process ends or it is refused. */
    private final BoundedExecutor upgrades = new BoundedExecutor("upgrade", 1, 1);

    /**
     * @param connections the one of the moment, for what outlives the one that asked
     */
    Requests(
            Engine engine,
            CertificateRequests certificates,
            SelfUpgrade upgrade,
            UnitJournal journal,
            Supplier<Optional<Connection>> connections) {
        this.engine = engine;
        this.certificates = certificates;
        this.upgrade = upgrade;
        this.journal = journal;
        this.connections = connections;
    }

    void handle(Connection from, ControllerMessage message) {
        switch (message.getKindCase()) {
            case OBSERVE -> observe(from, message.getObserve());
            case CHECK -> check(from, message.getCheck());
            case PROBE -> probe(from, message.getProbe());
            case JOURNAL -> readJournal(from, message.getJournal());
            case EXECUTE -> execute(from, message.getExecute());
            case CANCEL -> inOrder(() -> engine.cancel(message.getCancel().getOperationId()));
            case RESULT_ACK -> inOrder(() -> acknowledge(from, message.getResultAck()));
            case CERTIFICATE_REPLY -> certificates.answered(message.getCertificateReply());
            case UPGRADE -> upgrade(message.getUpgrade());
            case COMMIT ->
                    inOrder(() ->
                            upgrade.commit(message.getCommit(), progress -> tell(from, progress)));
            case WELCOME ->
                    throw new IllegalArgumentException("the controller sent a second Welcome");
            case HEARTBEAT_ACK, RENEW, KIND_NOT_SET ->
                    LOG.debug("ignoring a message of kind {}", message.getKindCase());
        }
    }

    private void observe(Connection from, ObserveRequest request) {
        boolean taken =
                observations.take(
                        guarded(
                                "observe",
                                from,
                                () ->
                                        Messages.observation(
                                                        request.getRequestId(), engine.observe())
                                                .forEach(from::answer)));
        if (!taken) {
            LOG.warn("skipping host inspection {}: {}", request.getRequestId(), BUSY);
        }
    }

    private void check(Connection from, CheckBatch request) {
        boolean taken =
                checks.take(() -> {
                    if (from.isOpen()) {
                        from.answer(Messages.check(request.getRequestId(), checked(request)));
                    }
                });
        if (!taken) {
            from.answer(Messages.check(request.getRequestId(), cannotTell(request, BUSY)));
        }
    }

    private List<CheckResult> checked(CheckBatch request) {
        try {
            return engine.check(request.getStepsList());
        } catch (RuntimeException e) {
            LOG.error("cannot check steps", e);
            return cannotTell(request, "the check itself failed: " + e);
        }
    }

    private static List<CheckResult> cannotTell(CheckBatch request, String why) {
        var answer = CannotTell.newBuilder().setWhy(why).setRemedy("run the command again");
        return request.getStepsList().stream()
                .map(step ->
                        CheckResult.newBuilder()
                                .setStepId(step.getStepId())
                                .setCannotTell(answer)
                                .build())
                .toList();
    }

    private void probe(Connection from, ProbeRequest request) {
        boolean taken =
                probes.take(() -> {
                    if (from.isOpen()) {
                        from.answer(reading(request, probed(request)));
                    }
                });
        if (!taken) {
            from.answer(reading(request, ProbeReading.failed(BUSY)));
        }
    }

    private ProbeReading probed(ProbeRequest request) {
        var asked =
                Duration.ofSeconds(
                        request.getDeadline().getSeconds(), request.getDeadline().getNanos());
        var deadline = asked.isZero() || asked.compareTo(LONGEST_PROBE) > 0 ? LONGEST_PROBE : asked;
        try {
            return engine.probe(request.getRole(), request.getCall(), deadline);
        } catch (RuntimeException e) {
            LOG.error("cannot probe", e);
            return ProbeReading.failed("the probe itself failed: " + e);
        }
    }

    private static AgentMessage reading(ProbeRequest request, ProbeReading reading) {
        return AgentMessage.newBuilder()
                .setProbe(
                        ProbeReport.newBuilder()
                                .setRequestId(request.getRequestId())
                                .setReading(
                                        ProbeToWire.reading(
                                                request.getRole(),
                                                request.getCall().getProbe(),
                                                reading)))
                .build();
    }

    private void readJournal(Connection from, JournalRequest request) {
        var answer = AgentMessage.newBuilder();
        Runnable reading =
                () -> {
                    try {
                        from.answer(answer.setJournal(journal.read(request)).build());
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                };
        if (!logs.take(guarded("read the journal", from, reading))) {
            answer.getJournalBuilder().setRequestId(request.getRequestId()).setError(BUSY);
            from.answer(answer.build());
        }
    }

    private void execute(Connection from, ExecuteBatch batch) {
        LOG.info(
                "operation {}: received {} {}",
                Names.printable(batch.getOperationId()),
                batch.getStepsCount(),
                batch.getStepsCount() == 1 ? "step" : "steps");
        boolean taken =
                work.take(() -> {
                    if (submitted(batch) instanceof BatchAnswer.Refused refused) {
                        refuse(from, batch, refused);
                    }
                });
        if (!taken) {
            refuse(from, batch, refusal(batch, BUSY));
        }
    }

    private BatchAnswer submitted(ExecuteBatch batch) {
        try {
            return engine.submit(batch);
        } catch (RuntimeException e) {
            LOG.error("cannot accept a batch of steps", e);
            return refusal(batch, "the agent cannot accept the steps now: " + e);
        }
    }

    private static BatchAnswer.Refused refusal(ExecuteBatch batch, String why) {
        return new BatchAnswer.Refused(
                "busy", why, batch.getStepsList().stream().map(Step::getStepId).toList());
    }

    private static void refuse(Connection from, ExecuteBatch batch, BatchAnswer.Refused refused) {
        LOG.warn(
                "refused operation {}: {} ({})",
                Names.printable(batch.getOperationId()),
                Names.printable(refused.why()),
                refused.code());
        from.answer(
                AgentMessage.newBuilder()
                        .setBatchRefused(
                                BatchRefused.newBuilder()
                                        .setOperationId(batch.getOperationId())
                                        .setCode(refused.code())
                                        .setWhy(refused.why())
                                        .addAllStepIds(refused.stepIds()))
                        .build());
    }

    private void upgrade(UpgradeAgent order) {
        boolean taken =
                upgrades.take(() -> {
                    try {
                        upgrade.upgrade(
                                order,
                                progress -> connections.get().ifPresent(to -> tell(to, progress)));
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (RuntimeException e) {
                        LOG.error("cannot process an upgrade request", e);
                    }
                });
        if (!taken) {
            LOG.info("refused upgrade request {}: {}", Names.printable(order.getOrderId()), BUSY);
        }
    }

    private static void tell(Connection to, UpgradeProgress progress) {
        to.answer(AgentMessage.newBuilder().setUpgrade(progress).build());
    }

    private void acknowledge(Connection from, ResultAck ack) {
        engine.acknowledge(ack.getOperationId(), ack.getStepId(), ack.getAttempt());
        from.acknowledged(
                new Outbox.Attempt(ack.getOperationId(), ack.getStepId(), ack.getAttempt()));
    }

    /**
     * After what came before; in the stream's own thread when too much waits, which slows the
     * stream.
     */
    private void inOrder(Runnable task) {
        Runnable safe =
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException e) {
                        LOG.error("cannot process a request from the controller", e);
                    }
                };
        if (!work.take(safe)) {
            safe.run();
        }
    }

    private static Runnable guarded(String what, Connection from, Runnable task) {
        return () -> {
            try {
                if (from.isOpen()) {
                    task.run();
                }
            } catch (RuntimeException e) {
                LOG.error("cannot {}", what, e);
            }
        };
    }

    @Override
    public void close() {
        observations.close();
        checks.close();
        probes.close();
        logs.close();
        work.close();
        upgrades.close();
    }
}
