package io.davit.controller.cluster.reconcile;

import io.davit.common.HostId;
import io.davit.controller.cluster.change.OperationIds;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.AgentWork.RemoveRole;
import io.davit.controller.plan.step.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uninstalls the worker role from a force-removed host when its agent reconnects. The key is the
 * host ID, because a retired host can outlive its cluster.
 *
 * <ol>
 *   <li>Only a worker whose wipe an operator approved is touched. Other hosts may stay connected.
 *   <li>One step, which names the approved host ID, removes the unit, Pods, files and data. It
 *       never erases volumes: an agent that cannot keep them gets a step that keeps all data.
 *   <li>The host is checked again whenever it reconnects, because it may have an older disk.
 * </ol>
 */
public final class RetiredHostReconciler implements Reconciler {

    private static final Logger LOG = LoggerFactory.getLogger(RetiredHostReconciler.class);

    private static final String WORKER = Role.WORKER.text();
    private static final Duration OBSERVE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofMinutes(1);

    private final ReconcileContext context;
    private final Hosts hosts;
    private final Epoch epoch;
    private final OperationIds ids;
    private @Nullable Moment failedAt;

    public RetiredHostReconciler(
            ReconcileContext context, Hosts hosts, Epoch epoch, OperationIds ids) {
        this.context = context;
        this.hosts = hosts;
        this.epoch = epoch;
        this.ids = ids;
    }

    @Override
    public Optional<Duration> reconcile(String key) throws InterruptedException {
        if (failedAt != null && !context.timer().isOver(failedAt, RETRY)) {
            return Optional.of(INTERVAL);
        }
        var host = new HostId(key);
        var retirement = hosts.retirement(host).filter(Retirement::wipe);
        if (retirement.isEmpty()
                || hosts.find(host).filter(it -> it.state() == HostState.RETIRED).isEmpty()
                || !context.agents().isConnected(host)) {
            return Optional.empty();
        }
        try {
            var observed = context.agents().observe(host, OBSERVE_TIMEOUT);
            return observed.role(WORKER).installed()
                    ? wipe(host, retirement.get(), observed.supports(AgentFeature.KEEPS_VOLUMES))
                    : wiped(host, "the worker role is no longer installed on the host");
        } catch (HostAwayException e) {
            return Optional.of(INTERVAL);
        }
    }

    private Optional<Duration> wipe(HostId host, Retirement was, boolean keepsVolumes)
            throws InterruptedException {
        String left =
                keepsVolumes
                        ? "any local volumes remain in /var/lib/rancher"
                        : "the host's agent is too old to delete the K3s data and keep the local"
                                + " volumes, so all of /var/lib/rancher remains";
        return switch (removeWorker(host, keepsVolumes ? Disposal.DESTROY : Disposal.KEEP)) {
            case StepOutcome.Changed _, StepOutcome.Unchanged _ ->
                    wiped(
                            host,
                            "uninstalled the worker role from the host, which was node %s of cluster %s; %s"
                                    .formatted(was.name(), was.cluster(), left));
            case StepOutcome.Retry it -> failed(host, it.why());
            case StepOutcome.Blocked it -> failed(host, it.why() + "; " + it.remedy());
            case StepOutcome.Failed it -> failed(host, it.why());
            case StepOutcome.Stale it -> failed(host, it.why());
            case StepOutcome.Unknown it -> failed(host, it.why());
        };
    }

    private StepOutcome removeWorker(HostId host, Disposal data) throws InterruptedException {
        var step =
                new Command(
                        "retired/" + WORKER + "/remove",
                        1,
                        WORKER,
                        "the host was force-removed from its cluster",
                        Deadlines.REMOVE,
                        new RemoveRole(new Ref.Known(host.value()), data, false, false),
                        Optional.empty());
        var batch =
                new Batch(ids.next(), epoch.number(), epoch.nextOperationSequence(), List.of(step));
        var listener = new ResultListener();
        return switch (context.agents().execute(host, batch, listener)) {
            case BatchEnd.Finished _ -> listener.outcome;
            case BatchEnd.ContactLost _ -> ResultListener.NONE;
            case BatchEnd.Refused refused ->
                    new StepOutcome.Blocked(refused.why(), "check the agent's log on the host");
        };
    }

    private Optional<Duration> wiped(HostId host, String text) {
        if (hosts.retirement(host).flatMap(Retirement::wipedAt).isEmpty()) {
            hosts.wiped(host, context.timer().now());
            LOG.info("retired host {}: {}", host, text);
            context.events().add(host, EventLog.Kind.WIPED, WORKER, "retired: " + text);
        }
        return Optional.empty();
    }

    private Optional<Duration> failed(HostId host, String why) {
        failedAt = context.timer().moment();
        String text =
                "cannot clean up the host that was removed from its cluster: %s; retrying in %d s"
                        .formatted(why, RETRY.toSeconds());
        LOG.warn("host {}: {}", host, text);
        context.events().add(host, EventLog.Kind.FAILED, WORKER, text);
        return Optional.of(RETRY);
    }

    private static final class ResultListener implements BatchListener {

        static final StepOutcome NONE = new StepOutcome.Unknown("the agent returned no result");

        volatile StepOutcome outcome = NONE;

        @Override
        public void progress(
                String stepId, int attempt, String phase, String detail, List<String> logLines) {}

        @Override
        public void result(String stepId, int attempt, StepOutcome result, Duration took) {
            outcome = result;
        }
    }
}
