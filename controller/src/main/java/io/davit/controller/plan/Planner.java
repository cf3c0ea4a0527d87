package io.davit.controller.plan;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.host.HostChecks;
import io.davit.controller.plan.host.OlderAgents;
import io.davit.controller.plan.membership.Binder;
import io.davit.controller.plan.membership.Conversions;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.membership.TakeDown;
import io.davit.controller.plan.rollout.EtcdUpgradeRules;
import io.davit.controller.plan.rollout.K3sUpgradeRules;
import io.davit.controller.plan.rollout.LaterVersions;
import io.davit.controller.plan.rollout.Upgrade;
import io.davit.controller.plan.rollout.UpgradeOutline;
import io.davit.controller.plan.rollout.UpgradePause;
import io.davit.controller.plan.rotation.CertificateRenewal;
import io.davit.controller.plan.rotation.Rotation;
import io.davit.controller.plan.rotation.ServerRotation;
import io.davit.controller.plan.snapshot.SnapshotRestore;
import io.davit.controller.plan.snapshot.SnapshotStep;
import io.davit.controller.plan.step.AgentWork.AwaitHealthy;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Turns what is wanted and what is seen into the work between them. Pure: same inputs, same plan.
 *
 * <ol>
 *   <li>Spec hosts are bound to agents; where one has none, the plan says so and has no steps.
 *   <li>Facts and obstacles that stand in the way become blockers, before anything is touched
 *       anywhere.
 *   <li>A host that is given up makes what it knows change first ({@link Rotation}, {@link
 *       ServerRotation}).
 *   <li>Where k3s or etcd get another version, its files are on all hosts and a snapshot is held
 *       before anything restarts for it ({@link Upgrade}). What is in the way of those that follow
 *       is told now ({@link LaterVersions}).
 *   <li>Where a machine was replaced, its Node object goes before k3s starts on the next one
 *       ({@code Replacements}).
 *   <li>Each role drafts its steps, in the order of {@link Roles}; a piece waits only for what it
 *       needs.
 *   <li>Workers become servers and servers workers ({@link Conversions}).
 *   <li>Hosts that are in the spec no more leave, and others lose roles, after what comes is there
 *       ({@link Removals}); or all of them do ({@link TakeDown}).
 *   <li>Where only some workers may be touched, the rest of the cluster stands as it stands:
 *       nothing is planned for other hosts, and what is in their way is not in the way.
 *   <li>Where a snapshot was asked for, that is the plan ({@link SnapshotStep}); so it is with
 *       certificates that end soon ({@link CertificateRenewal}).
 *   <li>Where the data of a snapshot are to come back, all stops first ({@link SnapshotRestore}).
 *   <li>Where hosts are to boot anew, that is the plan, whatever else the spec wants.
 * </ol>
 *
 * Guarantees: a step is there only where the inventory differs from what is wanted; planning on the
 * outcome of a plan gives the empty plan; every step comes after all that it depends on; a
 * destructive step names an id that is known.
 */
public final class Planner {

    private final Roles roles;

    public Planner(Roles roles) {
        this.roles = roles;
    }

    public Plan plan(PlanInput input) {
        var draft = new PlanBuilder();
        var approval = input.approval();
        if (approval.snapshot().isPresent()) {
            SnapshotStep.plan(input, approval.snapshot().get(), draft);
        } else if (approval.certificatesOnly()) {
            var whole = new PlanBuilder();
            keep(input, whole);
            CertificateRenewal.plan(whole, draft);
        } else if (approval.takeDown().isPresent()) {
            TakeDown.plan(Binder.leaveAll(input, draft), approval.takeDown().get(), draft);
        } else if (approval.reboot().isPresent()) {
            roles.reboots().plan(Binder.bind(input, new PlanBuilder()), draft);
        } else if (approval.restore().isPresent()) {
            restore(input, approval.restore().get(), draft);
        } else {
            keep(
                    input.record().restoreIsUnderWay() ? SnapshotRestore.staying(input) : input,
                    draft);
        }
        OlderAgents.check(input, draft);
        return draft.finish(input.spec().cluster().name(), input.spec().generation());
    }

    /** Which versions the hosts of a cluster run. */
    public RunningVersions running(PlanInput input) {
        return new RunningVersions(Binder.bind(input, new PlanBuilder()));
    }

    private void restore(PlanInput input, Approval.Restore snapshot, PlanBuilder draft) {
        var bound = Binder.bind(input, new PlanBuilder());
        if (snapshot.isDone(input.record()) || !bound.complete()) {
            keep(SnapshotRestore.staying(input), draft);
            return;
        }
        var next = roles.etcd().restored(bound, snapshot);
        var restore = new SnapshotRestore(bound, snapshot, next);
        restore.check(draft);
        var then = new PlanBuilder();
        keep(restore.outcome(input), then);
        draft.adopt(then);
        if (draft.blockers().isEmpty()) {
            restore.plan(
                    then.steps(), draft, () -> roles.etcd().makeData(bound, next, snapshot, draft));
        }
    }

    private void keep(PlanInput input, PlanBuilder draft) {
        if (!input.approval().onlyHosts().isEmpty()) {
            keepOnly(input, draft);
            return;
        }
        var whole = Upgrade.unhinderedOnTheWayBack(Binder.bind(input, draft));
        var bound = Conversions.before(whole);
        HostChecks.check(bound, draft);
        checkVirtualIp(input, draft);
        var rotation = Rotation.of(bound);
        rotation.check(draft);
        var servers = ServerRotation.of(rotation.begin(draft));
        servers.check(draft);
        var context = servers.begin(draft);
        new Removals(context, draft).check();
        if (context.complete()) {
            makeMaterial(context, draft);
            reachPeers(whole, draft);
            K3sUpgradeRules.check(context, draft);
            EtcdUpgradeRules.check(context, draft);
            LaterVersions.check(bound, input.spec().next(), draft);
            Upgrade.prepare(context, draft);
            servers.handOut(context, draft, roles);
            context = come(context, draft);
            Upgrade.settle(context, input.observed().lackingWorkloads(), draft);
            go(context, draft, servers);
            if (!input.spec().next().isEmpty()) {
                UpgradePause.beforeNextVersion(context.spec(), draft.steps()).ifPresent(draft::add);
            }
        }
        HostChecks.checkRoom(bound, draft);
        draft.outline(UpgradeOutline.of(bound, draft.steps(), input.spec().next()));
    }

    /**
     * Drafts all that is to be there; the context in which workers are servers that become some.
     */
    private PlanContext come(PlanContext bound, PlanBuilder draft) {
        var conversions = new Conversions(roles, draft);
        var context = conversions.beforeAnybodyJoined(bound);
        var removals = new Removals(context, draft);
        removals.releaseVirtualIp();
        roles.etcd().plan(context, draft);
        UpgradePause.afterEtcd(context, draft);
        roles.loadBalancers().plan(context, draft);
        removals.forgetReplaced();
        roles.controlPlane().plan(context, draft);
        UpgradePause.afterServers(context, draft);
        if (Conversions.areAllServers(context)) {
            context = conversions.toServers(context);
        }
        roles.workers().plan(context, draft);
        return conversions.toServers(context);
    }

    /** Drafts the end of what is to be there no more. */
    private void go(PlanContext bound, PlanBuilder draft, ServerRotation servers) {
        roles.loadBalancers().releaseFormerAddress(bound, draft);
        new Removals(bound, draft).askGuard();
        roles.loadBalancers().forgetLeavingServers(bound, draft);
        var context = new Conversions(roles, draft).toWorkers(bound);
        var removals = new Removals(context, draft);
        removals.empty();
        roles.etcd().leave(context, draft);
        removals.remove();
        servers.end(context, draft, roles);
        removals.forgetGivenUp();
    }

    /** Two machines that answer for one address make joining fail now and then. */
    private static void checkVirtualIp(PlanInput input, PlanBuilder draft) {
        input.spec()
                .cluster()
                .endpoint()
                .virtualIp()
                .filter(input.observed().takenAddresses()::contains)
                .ifPresent(address ->
                        draft.block(
                                Blocker.of(
                                        "virtual IP %s is already in use by a machine that is not a"
                                                        .formatted(address)
                                                + " load balancer of this cluster",
                                        "set endpoint.virtualIp to an unused address; to identify the machine, run `ip neigh show %s` on a"
                                                        .formatted(address)
                                                + " load balancer")));
    }

    /** Where only some workers may be touched. */
    private void keepOnly(PlanInput input, PlanBuilder draft) {
        var around = new PlanBuilder();
        var context = Binder.bind(input, around);
        around.blockers().stream()
                .filter(it -> input.approval().touches(it.host()) || !context.complete())
                .forEach(draft::block);
        input.approval().onlyHosts().forEach(host -> draft.adoptMachine(around, host));
        HostChecks.check(context, draft);
        var removals = new Removals(context, draft);
        removals.check();
        if (context.complete()) {
            reachPeers(context, draft);
            K3sUpgradeRules.checkJoining(context, draft);
            removals.forgetReplaced();
            roles.workers().plan(context, draft);
            removals.empty();
            removals.remove();
            removals.forgetGivenUp();
        }
        HostChecks.checkRoom(context, draft);
    }

    private static void makeMaterial(PlanContext context, PlanBuilder draft) {
        if (context.material().made()) {
            return;
        }
        draft.add(
                Step.of(
                        StepIds.MATERIAL,
                        new ControllerWork.MakeMaterial(),
                        new Reason(Why.ABSENT, ""),
                        Deadlines.CONTROLLER));
    }

    /**
     * A host that is about to get a role first tries its peers' ports, since a firewall shows late
     * otherwise; and so do those that will need a new member of etcd.
     */
    private static void reachPeers(PlanContext context, PlanBuilder draft) {
        for (BoundHost host : context.touched()) {
            boolean joins =
                    host.ownRoles().stream()
                            .anyMatch(role -> !host.inventory(role.text()).installed());
            var probes = joins ? peers(context, host) : newMembers(context, host);
            if (!probes.isEmpty() && host.here()) {
                draft.add(
                        Step.of(
                                        reachStep(host.name()),
                                        new AwaitHealthy(probes, Duration.ZERO),
                                        new Reason(
                                                Why.NOT_READY,
                                                "the host must be able to reach its peers"),
                                        Deadlines.REACH)
                                .on(host, "host"));
            }
        }
    }

    /** The id of the step by which a host tries whom it will need. */
    public static String reachStep(String host) {
        return host + "/host/reach";
    }

    private static List<ProbeCall> newMembers(PlanContext context, BoundHost host) {
        var probes = new ArrayList<ProbeCall>();
        context.hosts(Role.ETCD).stream()
                .filter(member -> !member.inventory(Role.ETCD.text()).installed())
                .forEach(member -> addMember(probes, host, member));
        return probes;
    }

    private static void addMember(List<ProbeCall> probes, BoundHost host, BoundHost member) {
        if (host.has(Role.ETCD)) {
            addReach(probes, host, member, 2380);
        }
        if (host.has(Role.ETCD) || host.has(Role.CONTROL_PLANE)) {
            addReach(probes, host, member, 2379);
        }
    }

    private static List<ProbeCall> peers(PlanContext context, BoundHost host) {
        var probes = new ArrayList<ProbeCall>();
        context.hosts(Role.ETCD).forEach(member -> addMember(probes, host, member));
        context.leaving(Role.ETCD).stream()
                .filter(BoundHost::here)
                .forEach(member -> addMember(probes, host, member));
        if (host.has(Role.WORKER)) {
            context.hosts(Role.CONTROL_PLANE)
                    .forEach(server -> addReach(probes, host, server, 6443));
        }
        return probes;
    }

    private static void addReach(List<ProbeCall> probes, BoundHost from, BoundHost to, int port) {
        if (!from.name().equals(to.name())) {
            probes.add(
                    new ProbeCall("reaches", Map.of("address", to.address(), "port", "" + port)));
        }
    }
}
