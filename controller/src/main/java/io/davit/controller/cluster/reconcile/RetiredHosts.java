package io.davit.controller.cluster.reconcile;

import io.davit.common.HostId;
import io.davit.controller.cluster.change.OperationIds;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.AgentWork.RemoveRole;
import io.davit.controller.plan.step.Deadlines;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends what a host that was given up still runs, once its agent comes back, with nobody typing.
 * Level-triggered: looked at every few seconds, and a controller that dies in it begins anew.
 *
 * <ol>
 *   <li>Only a host that was given up as a worker, and of which a person approved then that its
 *       data are destroyed. Others are left as they are, and may stay connected.
 *   <li>It is observed. Where it has the worker role, one step ends it: unit, pods, files, data.
 *       The step names the HostId that was approved. It never erases volumes: an agent that cannot
 *       keep them gets a step that keeps all data.
 *   <li>A host without the role is wiped; that is stored. It is looked at again when it has been
 *       away: its disk may be an older one.
 *   <li>A failure is told, and tried again after a pause.
 * </ol>
 */
public final class RetiredHosts implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RetiredHosts.class);

    private static final String WORKER = Role.WORKER.text();
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(2);
    private static final Duration OBSERVE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMinutes(1);

    private final Hosts hosts;
    private final Agents agents;
    private final Epoch epoch;
    private final OperationIds ids;
    private final EventLog events;
    private final Timer timer;
    private final PeriodicTask task;

    /** Those that have nothing of a cluster since they connected. */
    private final Set<HostId> settled = new HashSet<>();

    /** When wiping them failed last. */
    private final Map<HostId, Moment> failedAt = new HashMap<>();

    public RetiredHosts(
            Hosts hosts,
            Agents agents,
            Epoch epoch,
            OperationIds ids,
            EventLog events,
            Timer timer) {
        this.hosts = hosts;
        this.agents = agents;
        this.epoch = epoch;
        this.ids = ids;
        this.events = events;
        this.timer = timer;
        this.task = PeriodicTask.every(BETWEEN_LOOKS, "retired-hosts", this::look, PAUSE);
    }

    /** Begins to look. */
    public void start() {
        task.start();
    }

    /** Looks once. */
    void look() throws InterruptedException {
        var retired =
                hosts.all().stream()
                        .filter(host -> host.state() == HostState.RETIRED)
                        .map(HostRecord::id)
                        .map(HostId::new)
                        .filter(host -> hosts.retirement(host).filter(Retirement::wipe).isPresent())
                        .toList();
        if (retired.isEmpty()) {
            return;
        }
        var here =
                agents.hosts().stream()
                        .filter(ObservedHost::connected)
                        .map(ObservedHost::hostId)
                        .collect(Collectors.toSet());
        settled.retainAll(here);
        for (HostId host : retired) {
            var last = Optional.ofNullable(failedAt.get(host));
            boolean due = last.filter(it -> !timer.isOver(it, PAUSE)).isEmpty();
            if (here.contains(host) && !settled.contains(host) && due) {
                lookAt(host);
            }
        }
    }

    private void lookAt(HostId host) throws InterruptedException {
        ObservedHost seen;
        try {
            seen = agents.observe(host, OBSERVE);
        } catch (HostAwayException e) {
            return; // it comes back, and is looked at then
        }
        if (seen.role(WORKER).installed()) {
            wipe(
                    host,
                    seen.supports(AgentFeature.KEEPS_VOLUMES) ? Disposal.DESTROY : Disposal.KEEP);
        } else {
            settle(host, "the worker role is no longer installed on the host");
        }
    }

    private void settle(HostId host, String text) {
        settled.add(host);
        failedAt.remove(host);
        boolean news = hosts.retirement(host).flatMap(Retirement::wipedAt).isEmpty();
        if (news) {
            hosts.wiped(host, timer.now());
            LOG.info("retired host {}: {}", host, text);
            events.add(host, EventLog.Kind.WIPED, WORKER, "retired: " + text);
        }
    }

    private void wipe(HostId host, Disposal data) throws InterruptedException {
        var ended = new Ended();
        var end =
                agents.execute(
                        host,
                        new Batch(
                                ids.next(),
                                epoch.number(),
                                epoch.nextOperationSequence(),
                                List.of(command(host, data))),
                        ended);
        var outcome =
                switch (end) {
                    case BatchEnd.Finished _ -> ended.outcome;
                    case BatchEnd.ContactLost _ -> Optional.<StepOutcome>empty();
                    case BatchEnd.Refused refused ->
                            Optional.<StepOutcome>of(
                                    new StepOutcome.Blocked(
                                            refused.why(), "check the agent's log on the host"));
                };
        outcome.ifPresentOrElse(
                it -> told(host, data, it), () -> failed(host, "the agent returned no result"));
    }

    private static Command command(HostId host, Disposal data) {
        return new Command(
                "retired/" + WORKER + "/remove",
                1,
                WORKER,
                "the host was force-removed from its cluster",
                Deadlines.REMOVE,
                new RemoveRole(new Ref.Known(host.value()), data, false, false),
                Optional.empty());
    }

    private void told(HostId host, Disposal data, StepOutcome outcome) {
        switch (outcome) {
            case StepOutcome.Changed _, StepOutcome.Unchanged _ -> {
                var was = hosts.retirement(host);
                settle(
                        host,
                        "uninstalled the worker role from the host, which was node %s of cluster %s; %s"
                                .formatted(
                                        was.map(Retirement::name).orElse("?"),
                                        was.map(Retirement::cluster).orElse("?"),
                                        data == Disposal.DESTROY
                                                ? "any local volumes remain in /var/lib/rancher"
                                                : "the host's agent is too old to delete the K3s"
                                                        + " data and keep the local volumes, so all"
                                                        + " of /var/lib/rancher remains"));
            }
            case StepOutcome.Retry retry -> failed(host, retry.why());
            case StepOutcome.Blocked blocked ->
                    failed(host, blocked.why() + "; " + blocked.remedy());
            case StepOutcome.Failed failed -> failed(host, failed.why());
            case StepOutcome.Stale stale -> failed(host, stale.why());
            case StepOutcome.Unknown unknown -> failed(host, unknown.why());
        }
    }

    private void failed(HostId host, String why) {
        failedAt.put(host, timer.moment());
        String text = "cannot clean up the host that was removed from its cluster: " + why;
        LOG.warn("host {}: {}", host, text);
        events.add(
                host,
                EventLog.Kind.FAILED,
                WORKER,
                text + "; retrying in " + PAUSE.toSeconds() + " s");
    }

    /** Keeps how the one step ended. */
    private static final class Ended implements BatchListener {

        private volatile Optional<StepOutcome> outcome = Optional.empty();

        @Override
        public void progress(
                String stepId, int attempt, String phase, String detail, List<String> logLines) {}

        @Override
        public void result(String stepId, int attempt, StepOutcome told, Duration took) {
            outcome = Optional.of(told);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
