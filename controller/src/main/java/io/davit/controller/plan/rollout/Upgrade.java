package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RolloutProgress;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.snapshot.SnapshotStep;
import io.davit.controller.plan.step.AgentWork.StoreBlob;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans what comes before the first restart with another version of k3s or etcd.
 *
 * <ol>
 *   <li>The files are brought to all hosts. Programs are not put in place yet ({@link
 *       HostWork#program}): whatever dies meanwhile starts as it was.
 *   <li>A snapshot of etcd is taken: once a server has run the next version, nothing else is the
 *       way back.
 *   <li>From then on each role restarts in its own order: etcd's members, servers, workers.
 *   <li>It ends when kube-system has the Pods that it had before ({@link SystemWorkloads}).
 * </ol>
 *
 * What must not be, or would fail, is told before ({@link K3sUpgradeRules}, {@link
 * EtcdUpgradeRules}).
 */
public final class Upgrade {

    private static final String STEP = "/etcd/" + SnapshotStep.BLOB;

    private final PlanContext context;
    private final PlanBuilder draft;
    private final RunningVersions running;

    private Upgrade(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.draft = draft;
        this.running = new RunningVersions(context);
    }

    public static void prepare(PlanContext context, PlanBuilder draft) {
        new Upgrade(context, draft).prepare();
    }

    /** Where k3s does nothing but go back, no window, check or pause of the file's holds it up. */
    public static PlanContext unhinderedOnTheWayBack(PlanContext context) {
        var running = new RunningVersions(context);
        var others =
                context.touched().stream()
                        .filter(BoundHost::here)
                        .filter(running::isOtherK3s)
                        .toList();
        boolean back =
                !others.isEmpty()
                        && others.stream().noneMatch(running::isOlderK3s)
                        && context.here(Role.ETCD).stream().noneMatch(running::isOlderEtcd);
        return back ? context.with(context.spec().unhindered()) : context;
    }

    /**
     * Stops the rollout if a worker went offline during its own upgrade, because the new version
     * may be the cause. A worker that was offline before the rollout stops nothing.
     */
    public static void checkCurrentBatch(RolloutProgress rollout, PlanBuilder plan) {
        if (plan.steps().stream().noneMatch(it -> it.replaced("k3s").isPresent())) {
            return;
        }
        var blocker =
                Blocker.of(
                        "the host has been offline since this operation changed it, and the next"
                                + " worker may fail in the same way, so the operation does not"
                                + " continue",
                        "bring the host back online, find the cause, and resume the operation; to"
                                + " continue without the host, run `davit apply`");
        rollout.currentBatch().stream()
                .filter(plan::isOffline)
                .sorted()
                .forEach(host -> plan.block(blocker.at(host, Role.WORKER.text())));
    }

    private void prepare() {
        int before = draft.size();
        for (BoundHost host : context.touched()) {
            if (host.here()) {
                fetch(host);
            }
        }
        var fetched = draft.idsSince(before);
        draft.reached(
                Milestone.MAY_UPGRADE,
                begins() && !context.isRestoring()
                        ? snapshot(fetched).map(List::of).orElse(fetched)
                        : fetched);
    }

    private void fetch(BoundHost host) {
        if (running.isOtherK3s(host)) {
            String version = context.spec().k3sVersion(host.spec()).toString();
            var work = new HostWork(context, draft, host, host.k3sRole().text());
            work.program("k3s", version);
            work.images("k3s-images", context.spec().k3sVersion().toString());
        }
        if (host.has(Role.ETCD) && running.isOtherEtcd(host)) {
            new HostWork(context, draft, host, Role.ETCD.text())
                    .program("etcd", context.spec().etcdVersion().toString());
        }
    }

    /** No server, or no member, has run the version yet that they are to run. */
    private boolean begins() {
        return begins(
                        context.here(Role.CONTROL_PLANE).stream().map(running::k3s),
                        context.spec().k3sVersion())
                || begins(
                        context.here(Role.ETCD).stream().map(running::etcd),
                        context.spec().etcdVersion())
                || isUnknown();
    }

    /** Every server is a new machine: nobody can tell which version its data are from. */
    private boolean isUnknown() {
        var servers = context.here(Role.CONTROL_PLANE);
        return context.record().firstServer() instanceof FirstServer.Started
                && !servers.isEmpty()
                && servers.stream().allMatch(host -> running.k3s(host).isEmpty())
                && serving().isPresent();
    }

    private static <V> boolean begins(Stream<Optional<V>> running, V wanted) {
        var versions = running.flatMap(Optional::stream).toList();
        return !versions.isEmpty() && !versions.contains(wanted);
    }

    /** One with a vote: who is joining may have nothing yet. */
    private Optional<BoundHost> serving() {
        return Stream.concat(context.hosts(Role.ETCD).stream(), context.leaving(Role.ETCD).stream())
                .filter(BoundHost::here)
                .filter(host ->
                        context.record().etcd().members().stream()
                                .anyMatch(it -> it.hostId().equals(host.id())))
                .filter(host ->
                        host.inventory(Role.ETCD.text())
                                .unit("etcd")
                                .filter(unit -> unit.active())
                                .isPresent())
                .findFirst();
    }

    /** Its member answers for itself when it is asked; the id of the step. */
    private Optional<String> snapshot(List<String> fetched) {
        var member = serving();
        if (member.isEmpty()) {
            withoutSnapshot();
            return Optional.empty();
        }
        var after = new ArrayList<>(fetched);
        // days before the first restart it would be a poor way back; and no window holds up etcd on
        // its way back
        if (context.here(Role.CONTROL_PLANE).stream().anyMatch(running::isOtherK3s)
                || context.here(Role.ETCD).stream().anyMatch(running::isOlderEtcd)
                        && !isUnknown()) {
            after.addAll(TurnGate.window(context, draft, "etcd.snapshot", fetched));
        }
        draft.add(
                Step.of(
                                member.get().name() + STEP,
                                new StoreBlob(SnapshotStep.BLOB, ""),
                                new Reason(Why.ORDER, "needed for a rollback"),
                                Deadlines.SNAPSHOT)
                        .on(member.get(), Role.ETCD.text())
                        .after(after)
                        .withKnownAfter(List.of("snapshot name")));
        return Optional.of(member.get().name() + STEP);
    }

    /** There is no upgrade without a way back. */
    private void withoutSnapshot() {
        String cause =
                "cannot take the snapshot that a rollback needs: no etcd member is available";
        var away = context.hosts(Role.ETCD).stream().filter(host -> !host.here()).findFirst();
        draft.block(
                away.map(host -> host.missed(Role.ETCD, cause))
                        .orElseGet(
                                () -> Blocker.of(cause, "repair etcd first (see `davit status`)")));
    }
}
