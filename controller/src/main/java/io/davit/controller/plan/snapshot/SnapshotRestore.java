package io.davit.controller.plan.snapshot;

import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.Span;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.material.SettledMaterial;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ControllerWork.MarkEtcdRestored;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import io.davit.controller.plan.step.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plans that a cluster's data are those of a snapshot again.
 *
 * <ol>
 *   <li>New machines get programs and users. Every member makes a data directory of the snapshot
 *       while all still runs: what cannot be restored is found out before anything has stopped.
 *   <li>Every k3s server stops, then every member: whoever writes now would mix two histories.
 *   <li>The controller notes which data directories count. Who stops before that starts again with
 *       the data of before; afterwards nobody ever does.
 *   <li>All else is an apply like any other, planned on what is so by then: members start together,
 *       one server first, then the others, and workers restart.
 * </ol>
 *
 * Nobody leaves the cluster meanwhile: that takes servers that answer.
 */
public final class SnapshotRestore {

    /** The step from which the data of the snapshot count. */
    static final String MARK = "cluster/etcd/restored";

    private static final Map<Role, String> UNITS =
            Map.of(Role.CONTROL_PLANE, "k3s", Role.ETCD, "etcd", Role.WORKER, "k3s-agent");

    private final PlanContext bound;
    private final Intent.Restore snapshot;
    private final Bootstrapped next;

    /** Version of k3s that runs, if it gets an older one. */
    private final Optional<K3sVersion> newest;

    /**
     * @param bound with a machine for each host
     * @param next members that begin with the data
     */
    public SnapshotRestore(PlanContext bound, Intent.Restore snapshot, Bootstrapped next) {
        this.bound = bound;
        this.snapshot = snapshot;
        this.next = next;
        this.newest =
                new RunningVersions(bound)
                        .ofServers()
                        .map(Span::newest)
                        .filter(it -> it.compareTo(bound.spec().k3sVersion()) > 0);
    }

    /** The same input without the hosts that leave. */
    public static PlanInput staying(PlanInput input) {
        var bindings = input.bindings();
        var staying = new TreeMap<>(bindings.byName());
        staying.keySet().removeAll(bindings.leaving(input.spec().cluster()));
        return with(
                input,
                new Bindings(staying, bindings.roles(), bindings.replaced()),
                input.record(),
                input.observed());
    }

    private static PlanInput with(
            PlanInput input, Bindings bindings, ClusterRecord record, ObservedCluster observed) {
        return new PlanInput(
                input.spec(),
                bindings,
                record,
                observed,
                input.catalog(),
                SettledMaterial.of(input.material()),
                input.now(),
                input.approval(),
                input.rollout());
    }

    /** As it will be when all has stopped and the snapshot's data count. */
    public PlanInput outcome(PlanInput input) {
        var hosts = new ArrayList<ObservedHost>();
        for (ObservedHost host : input.observed().hosts().values()) {
            var then = host;
            for (Role role : stopping()) {
                then = then.withStopped(role.text(), UNITS.getOrDefault(role, ""));
            }
            for (EtcdState.Member member : next.members()) {
                if (member.hostId().equals(host.hostId())) {
                    then = then.withData(Role.ETCD.text(), member.dataDirectory());
                }
            }
            hosts.add(then);
        }
        return with(
                staying(input),
                staying(input).bindings(),
                input.record().restored(next, snapshot),
                ObservedCluster.of(hosts));
    }

    /** No kubelet may be newer than an API server, so workers stop where servers go back. */
    private List<Role> stopping() {
        return newest.isPresent()
                ? List.of(Role.WORKER, Role.CONTROL_PLANE, Role.ETCD)
                : List.of(Role.CONTROL_PLANE, Role.ETCD);
    }

    /** Who cannot be stopped, or cannot get the data. */
    public void check(PlanBuilder draft) {
        for (BoundHost member : bound.hosts(Role.ETCD)) {
            if (!member.here()) {
                draft.block(
                        Blocker.of(
                                        "the host is offline, and the snapshot must be restored on"
                                                + " every etcd member",
                                        "bring the host back online, or replace it with another"
                                                + " machine: add --replace "
                                                + member.name())
                                .at(member.name(), Role.ETCD.text()));
            }
        }
        all().filter(host -> host.has(Role.CONTROL_PLANE) && !host.here())
                .filter(host -> !snapshot.off().contains(host.name()))
                .forEach(host ->
                        draft.block(
                                notOff(
                                        host,
                                        "if its K3s server is still running, that server would"
                                                + " write to the restored data")));
        if (newest.isPresent()) {
            all().filter(host -> host.isNode() && !host.here())
                    .forEach(host -> keepsNewerK3s(host, draft));
        }
        if (bound.here(Role.CONTROL_PLANE).isEmpty()) {
            draft.block(
                    Blocker.of(
                            "no control-plane host is online",
                            "bring at least one control-plane host back online"));
        }
        draft.warn(
                "everything written to this cluster's API since %s is lost (snapshot %s); to keep a copy, take a new snapshot first. A new snapshot can cause the oldest one to be deleted, so check that the snapshot to restore still exists"
                        .formatted(snapshot.takenAt(), snapshot.name()));
        if (bound.record().restored().times() > 0) {
            draft.warn(
                    "the etcd members still have the old data directories that the previous restore"
                        + " replaced, and this restore deletes them; if you may need them, first"
                        + " copy them out of /var/lib/etcd");
        }
        newest.ifPresent(version ->
                draft.warn(
                        "K3s is rolled back from %s to %s on all hosts"
                                .formatted(version, bound.spec().k3sVersion())));
        draft.warn(
                "the Kubernetes API is unavailable from the moment that the servers begin to stop"
                    + " until one server has started again; Pods keep running, but Pods that are"
                    + " not in the snapshot stop afterwards");
        formerNodes()
                .forEach(name ->
                        draft.warn(
                                "%s was a node when the snapshot was taken but has since been removed; after the restore, run `kubectl delete node %s`"
                                        .formatted(name, name)));
    }

    /** Also one that was away all along: nobody knows what it runs by now. */
    private void keepsNewerK3s(BoundHost away, PlanBuilder draft) {
        if (snapshot.off().contains(away.name())) {
            draft.warn(
                    away.name()
                            + " is offline and may keep the newer K3s version; apply again as soon"
                            + " as it is back online");
        } else if (!away.has(Role.CONTROL_PLANE) && bound.hosts().containsKey(away.name())) {
            draft.block(notOff(away, "its kubelet would be newer than the API servers"));
        }
    }

    private static Blocker notOff(BoundHost away, String cause) {
        return Blocker.of(
                        "the host is offline, and " + cause,
                        "bring the host back online, or power it off and add --off " + away.name())
                .at(away.name(), away.k3sRole().text());
    }

    private Stream<BoundHost> all() {
        return Stream.concat(bound.hosts().values().stream(), bound.leaving().values().stream());
    }

    private Stream<String> formerNodes() {
        return snapshot.joined().keySet().stream()
                .filter(ClusterRecord::isOfNode)
                .map(key -> key.substring(key.indexOf('/') + 1))
                .filter(name -> bound.spec().host(name).isEmpty())
                .distinct()
                .sorted();
    }

    /**
     * Drafts it.
     *
     * @param then the steps of an apply on {@link #outcome}
     * @param makeData drafts the members' data directories; the ids of these steps
     */
    public void plan(List<Step> then, PlanBuilder draft, Supplier<List<String>> makeData) {
        var later = new ArrayList<Step>();
        for (Step step : then) {
            if (isPreparation(step)
                    && !bringsOlderProgram(step)
                    && step.dependsOn().stream().allMatch(draft::has)) {
                draft.add(step);
            } else {
                later.add(step);
            }
        }
        var data = new ArrayList<>(makeData.get());
        draft.steps().stream()
                .filter(step -> step.work() instanceof AgentWork.FetchArtifact)
                .forEach(step -> data.add(step.id()));
        // clients before what they talk to
        List<String> before = data;
        for (Role role : stopping()) {
            before = stop(role, before, draft);
        }
        draft.add(
                Step.of(
                                MARK,
                                new MarkEtcdRestored(next, snapshot),
                                new Reason(Why.ASKED, "the cluster now uses the snapshot's data"),
                                Deadlines.CONTROLLER)
                        .after(before.stream().distinct().toList()));
        for (Step step : later) {
            var after = new ArrayList<>(step.dependsOn());
            after.add(MARK);
            draft.add(step.after(after));
        }
    }

    /** An older one comes once nothing can start with it on the data of today. */
    private boolean bringsOlderProgram(Step step) {
        return step.work() instanceof AgentWork.EnsureArtifact
                && (step.role().equals(Role.ETCD.text())
                        ? new RunningVersions(bound)
                                .etcd(bound.host(step.host()))
                                .filter(it -> it.compareTo(bound.spec().etcdVersion()) > 0)
                                .isPresent()
                        : newest.isPresent());
    }

    /** It touches nothing that runs, and nothing could start again without it. */
    private static boolean isPreparation(Step step) {
        return step.work().has(Trait.PREPARES_HOST);
    }

    /** All that run, at once; the ids to wait for, those before where nothing runs. */
    private List<String> stop(Role role, List<String> after, PlanBuilder draft) {
        String unit = UNITS.getOrDefault(role, "");
        var ids = new ArrayList<String>();
        all().filter(BoundHost::here)
                .forEach(host -> {
                    var state = host.inventory(role.text()).unit(unit);
                    if (state.filter(UnitState::isWanted).isPresent()) {
                        String id = host.name() + "/" + role.text() + "/stop";
                        ids.add(id);
                        draft.add(
                                Step.of(
                                                id,
                                                EnsureService.stoppedEverywhere(unit),
                                                new Reason(
                                                        Why.ASKED, "the restore replaces its data"),
                                                Deadlines.SERVICE)
                                        .on(host, role.text())
                                        .with(Effect.STOP)
                                        .withDowntime(
                                                role == Role.CONTROL_PLANE
                                                        ? "the Kubernetes API is unavailable"
                                                        : "")
                                        .after(after));
                    }
                });
        return ids.isEmpty() ? after : List.copyOf(ids);
    }
}
