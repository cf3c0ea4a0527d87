package io.davit.controller.plan.role.worker;

import io.davit.common.K3sKeys;
import io.davit.common.NodeState;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeSettings;
import io.davit.controller.model.spec.UpgradeStage;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RolePlanner;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.K3sToken;
import io.davit.controller.plan.host.NodeVersion;
import io.davit.controller.plan.host.ServiceWork;
import io.davit.controller.plan.host.ServiceWork.Change;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.role.Endpoint;
import io.davit.controller.plan.role.HostInterface;
import io.davit.controller.plan.role.NodeLabelsConfig;
import io.davit.controller.plan.role.Observers;
import io.davit.controller.plan.role.RegistriesConfig;
import io.davit.controller.plan.rollout.NodeTurn;
import io.davit.controller.plan.rollout.Soak;
import io.davit.controller.plan.rollout.TurnGate;
import io.davit.controller.plan.rollout.UpgradePause;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitProbe;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.ControllerWork.MarkJoined;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plans k3s agents. Each is prepared beside everything else, tries the endpoint once it answers,
 * starts, and is waited for until its node is Ready, as a server sees it. At most {@value #BATCH}
 * join at a time, since a server serves only so many at once: the next ones wait for the end of
 * those before, good or bad. A host that is a server too has no unit of its own here: k3s runs pods
 * there anyway.
 *
 * <p>For another version of k3s they restart after all servers: one alone, then a tenth of them at
 * a time or as many as the spec says, each batch only when those before are Ready, say that version
 * and have been well for as long as the spec wants. One that fails stops the others. Each batch
 * passes a {@link TurnGate} first, and is drained where the spec wants it ({@link NodeTurn}).
 */
public final class WorkerRole implements RolePlanner {

    static final String ROLE = "worker";

    static final int BATCH = UpgradeSettings.MOST_TOGETHER;

    static final String UNIT = "k3s-agent";
    private static final SlotPlace CONFIG = SlotPlace.open("worker.config", "0600", "root", "root");
    private static final SlotPlace TOKEN = SlotPlace.secret("worker.token");

    private final K3sKeys keys;

    public WorkerRole(K3sKeys keys) {
        this.keys = keys;
    }

    @Override
    public void plan(PlanContext context, PlanBuilder draft) {
        var running = new RunningVersions(context);
        // what has been restarted for another version has to be well before the next one is
        var workers =
                context.touched().stream()
                        .filter(host -> host.has(Role.WORKER) && !host.has(Role.CONTROL_PLANE))
                        .filter(BoundHost::here)
                        .sorted(
                                Comparator.comparing(running::isOtherK3s)
                                        .thenComparing(host -> !context.isCordonedByUs(host))
                                        .thenComparing(
                                                host -> !context.upgrade().isCanary(host.name())))
                        .toList();
        var joining = Turns.joining(BATCH);
        var upgrading = Turns.upgrading(context.upgrade().batchOf(workers.size()));
        boolean upgrade = workers.stream().anyMatch(running::isOtherK3s);
        boolean ofServers = running.anyOtherServer();
        for (BoundHost host : workers) {
            boolean joined = context.record().hasJoined(ROLE, host.name(), host.id());
            join(context, draft, host, joined, upgrade && joined ? upgrading : joining, ofServers);
        }
        draft.reached(
                Milestone.WORKERS_SETTLED,
                Stream.concat(joining.all().stream(), upgrading.all().stream()).toList());
    }

    private void join(
            PlanContext context,
            PlanBuilder draft,
            BoundHost host,
            boolean joined,
            Turns turns,
            boolean serversChange) {
        var work = new HostWork(context, draft, host, ROLE);
        String version = context.spec().workerVersion().toString();
        work.prepare();
        work.program("k3s", version);
        // the servers' version names those of the Pods; a held worker has imported its own once it
        // has joined
        work.images("k3s-images", joined ? context.spec().k3sVersion().toString() : version);
        work.agentToken(TOKEN, K3sToken.agent(context));
        RegistriesConfig.draft(work, ROLE, context.spec().registries());
        NodeLabelsConfig.draft(work, ROLE, host.spec().labelsAndTaints());
        work.configuration(
                CONFIG,
                Content.text(
                        WorkerConfig.render(
                                keys,
                                context.spec(),
                                host.spec(),
                                HostInterface.of(host).map(NetworkInterface::name))),
                // Release 6719f907 did not set flannel-iface.
                Content.text(
                        WorkerConfig.render(keys, context.spec(), host.spec(), Optional.empty())),
                List.of());

        var service =
                new ServiceWork(work, UNIT, context.record().restored().parameters(), List.of());
        var awaited = NodeVersion.awaited(context, host);
        boolean ready = isReady(context, host);
        var pods = new NodeTurn(context, draft, host);
        if (joined
                && awaited.isEmpty()
                && service.settled(ready)
                && (ready || !turns.needSuccess())) {
            service.draft(true, Downtime.NONE, List.of());
            if (turns.needSuccess()) {
                pods.giveBack(draft.after(Milestone.ENDPOINT_SETTLED))
                        .ifPresent(turns::alwaysAfter);
                soak(context, draft, host).forEach(turns::alwaysAfter);
            }
            return;
        }
        if (turns.needSuccess()
                && context.record().pendingPause().isPresent()
                && followsCanary(context, host)) {
            var canary =
                    Stream.concat(turns.before().stream(), turns.all().stream())
                            .distinct()
                            .toList();
            UpgradePause.addPending(context, draft, UpgradeStage.CANARY, canary)
                    .ifPresent(turns::alwaysAfter);
        }
        var after = new ArrayList<>(draft.after(Milestone.ENDPOINT_ANSWERS));
        var before = turns.before();
        if (turns.needSuccess()) {
            after.addAll(before);
        } else if (!before.isEmpty()) {
            work.controller(
                    "turn",
                    new AwaitTurn(before),
                    new Reason(Why.ORDER, "at most " + BATCH + " workers join at a time"),
                    List.of());
        }
        if (service.change() == Change.RESTART
                || turns.needSuccess()
                || serversChange
                || context.material().agentToken().version() > 1) {
            // it may be for a new endpoint or token: what stands there comes first
            after.addAll(draft.after(Milestone.ENDPOINT_SETTLED));
        }
        String forget = StepIds.deleteNode(host.name());
        if (draft.has(forget)) {
            after.add(forget);
        }
        after.addAll(FormerMachine.forget(context, draft, host));
        if (turns.needSuccess() && service.restartsForUpgrade(ready)) {
            Supplier<List<String>> gate = () -> TurnGate.before(context, draft, host, after);
            // that of an interrupted turn has no checks, and is good for nobody else
            after.addAll(context.isCordonedByUs(host) ? gate.get() : turns.gate(gate));
            pods.drainForUpgrade(after);
        }
        if (service.change() == Change.START || service.change() == Change.RESTART) {
            awaitEndpoint(context, work, after);
        }
        service.draft(joined, Downtime.NONE, after);
        work.await(
                "await",
                List.of(ProbeCall.of("kubelet")),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the kubelet must be healthy"),
                List.of());
        awaited.ifPresent(probe -> await(context, draft, work, "await-version", probe));
        String node = await(context, draft, work, "await-node", context.nodeIsUp(host));
        var through = new ArrayList<>(List.of(node));
        if (turns.needSuccess()) {
            pods.giveBack(List.of(node)).ifPresent(through::add);
            through.addAll(soak(context, draft, host));
        }
        if (turns.needSuccess() && turns.all().isEmpty() && isCanary(context, host)) {
            UpgradePause.add(context, draft, UpgradeStage.CANARY, through)
                    .ifPresent(turns::alwaysAfter);
        }
        turns.add(through);
        if (!joined) {
            work.controller(
                    "joined",
                    new MarkJoined(host.name(), host.id(), ROLE),
                    new Reason(Why.ORDER, "first successful start"),
                    List.of());
        }
    }

    private static boolean followsCanary(PlanContext context, BoundHost host) {
        return new RunningVersions(context).isOtherK3s(host) && !isCanary(context, host);
    }

    /** The first of several workers with another version. */
    private static boolean isCanary(PlanContext context, BoundHost host) {
        var running = new RunningVersions(context);
        var others =
                context.hosts(Role.WORKER).stream()
                        .filter(it -> !it.has(Role.CONTROL_PLANE) && !it.name().equals(host.name()))
                        .filter(it -> running.k3s(it).isPresent())
                        .toList();
        return running.isOtherK3s(host)
                && !others.isEmpty()
                && others.stream().allMatch(running::isOtherK3s);
    }

    private static List<String> soak(PlanContext context, PlanBuilder draft, BoundHost host) {
        return Soak.draft(context, draft, host, ROLE, ProbeCall.of("kubelet"));
    }

    /**
     * k3s tells systemd that it is up only seconds after its node is Ready, on a busy machine much
     * later; until then its unit is "activating". Without a CNI no node gets Ready.
     */
    private static boolean isReady(PlanContext context, BoundHost host) {
        boolean none = context.awaitsNetwork();
        return context.node(host.name())
                .map(NodeState::ready)
                .filter(ready -> ready.equals("True") || none && ready.equals("False"))
                .isPresent();
    }

    private static void awaitEndpoint(PlanContext context, HostWork work, List<String> after) {
        var endpoint = Endpoint.of(context.spec());
        work.await(
                "await-endpoint",
                List.of(
                        new ProbeCall(
                                "endpoint",
                                Map.of("address", endpoint.host(), "port", "" + endpoint.port()))),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the host must be able to reach " + endpoint.url()),
                after);
    }

    /** Asks the servers; the id of the step. */
    private static String await(
            PlanContext context, PlanBuilder draft, HostWork work, String what, ProbeCall probe) {
        work.controller(
                what,
                new AwaitProbe(
                        Observers.of(
                                context,
                                draft,
                                Role.CONTROL_PLANE,
                                "whether new nodes become Ready"),
                        "control-plane",
                        probe,
                        Deadlines.NODE_READY),
                new Reason(Why.NOT_READY, "the node must be ready"),
                List.of());
        return work.stepId(what);
    }
}
