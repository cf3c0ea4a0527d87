package io.davit.controller.plan;

import io.davit.controller.plan.addon.AddonPhase;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.host.HostChecks;
import io.davit.controller.plan.host.ReferenceChecks;
import io.davit.controller.plan.membership.Binder;
import io.davit.controller.plan.membership.Conversions;
import io.davit.controller.plan.membership.Removals;
import io.davit.controller.plan.rollout.EtcdUpgradeRules;
import io.davit.controller.plan.rollout.K3sUpgradeRules;
import io.davit.controller.plan.rollout.LaterVersions;
import io.davit.controller.plan.rollout.SystemWorkloads;
import io.davit.controller.plan.rollout.Upgrade;
import io.davit.controller.plan.rollout.UpgradeOutline;
import io.davit.controller.plan.rollout.UpgradePause;
import io.davit.controller.plan.rotation.Rotation;
import io.davit.controller.plan.rotation.ServerRotation;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;

/**
 * The phases that bring a cluster to its spec. Each phase adds steps or blockers to one plan, and a
 * step waits only for the steps that it depends on. A phase that changes the hosts' roles or
 * credentials returns the cluster as later phases will find it.
 */
final class ApplyPhases {

    private final Roles roles;
    private final PlanInput input;
    private final PlanBuilder plan;

    ApplyPhases(Roles roles, PlanInput input, PlanBuilder plan) {
        this.roles = roles;
        this.input = input;
        this.plan = plan;
    }

    /** Plans the whole cluster. New hosts and roles are added before old ones are removed. */
    void planCluster() {
        var bound = bindHosts();
        var current = Conversions.before(bound);
        checkHosts(current);
        var rotation = checkServerCredentials(rotateAgentToken(current));
        var cluster = rotation.begin(plan);
        checkRemovals(cluster);
        if (cluster.complete()) { // every host in the spec has a machine
            createCertificateAuthorities(cluster);
            checkConnectivity(bound);
            checkVersions(cluster, current);
            prepareUpgrade(cluster);
            distributeNewCredentials(cluster, rotation);
            cluster = resetUnjoinedNodes(cluster);
            releaseVirtualIp(cluster);
            reconcileEtcd(cluster);
            reconcileLoadBalancers(cluster);
            new AddonPhase(input, cluster, plan).updateNetwork();
            reconcileServers(cluster);
            cluster = reconcileWorkers(cluster);
            cluster = convertWorkersToServers(cluster);
            awaitSystemWorkloads(cluster);
            removeServersFromLoadBalancers(cluster);
            cluster = convertServersToWorkers(cluster);
            var removals = startRemovals(cluster);
            drainLeavingNodes(removals);
            removeEtcdMembers(cluster);
            uninstallRemovedRoles(removals);
            revokeOldCredentials(cluster, rotation);
            releaseForceRemovedHosts(removals);
            new AddonPhase(input, cluster, plan).reconcile();
            pauseBetweenVersions(cluster);
            stopIfWorkerWentOffline();
        }
        checkReferences(current);
        checkDiskSpace(current);
        summarizeUpgrade(current);
    }

    /** Plans only the approved workers. Other hosts get no steps and do not block the plan. */
    void planWorkers() {
        var cluster = bindApprovedHosts();
        HostChecks.check(cluster, plan);
        SecretChecks.check(input, cluster, plan);
        checkRemovals(cluster);
        if (cluster.complete()) {
            checkConnectivity(cluster);
            K3sUpgradeRules.checkJoining(cluster, plan);
            var removals = startRemovals(cluster);
            deleteReplacedNodes(removals);
            roles.workers().plan(cluster, plan);
            drainLeavingNodes(removals);
            uninstallRemovedRoles(removals);
            releaseForceRemovedHosts(removals);
        }
        checkReferences(cluster);
        checkDiskSpace(cluster);
    }

    /** Finds the machine for each host. A K3s rollback ignores windows, checks and pauses. */
    private PlanContext bindHosts() {
        return Upgrade.unhinderedOnTheWayBack(Binder.bind(input, plan));
    }

    private PlanContext bindApprovedHosts() {
        var all = new PlanBuilder();
        var cluster = Binder.bind(input, all);
        all.blockers().stream()
                .filter(it -> input.approval().touches(it.host()) || !cluster.complete())
                .forEach(plan::block);
        input.approval().onlyHosts().forEach(host -> plan.adoptMachine(all, host));
        return cluster;
    }

    private void checkHosts(PlanContext cluster) {
        HostChecks.check(cluster, plan);
        SecretChecks.check(input, cluster, plan);
        NetworkChecks.checkVirtualIp(input, plan);
    }

    /** Creates a new agent token if one was requested or a node is force-removed. */
    private PlanContext rotateAgentToken(PlanContext cluster) {
        var rotation = Rotation.of(cluster);
        rotation.check(plan);
        return rotation.begin(plan);
    }

    /** Returns the rotation of the server token and etcd CAs; it adds no steps if none is due. */
    private ServerRotation checkServerCredentials(PlanContext cluster) {
        var rotation = ServerRotation.of(cluster);
        rotation.check(plan);
        return rotation;
    }

    private void checkRemovals(PlanContext cluster) {
        new Removals(cluster, plan).check();
    }

    /** Creates the CAs, keys and passwords of a new cluster. */
    private void createCertificateAuthorities(PlanContext cluster) {
        if (!cluster.material().made()) {
            var reason = new Reason(Why.ABSENT, "");
            plan.add(
                    Step.of(
                            StepIds.MATERIAL,
                            new ControllerWork.MakeMaterial(),
                            reason,
                            Deadlines.CONTROLLER));
        }
    }

    private void checkConnectivity(PlanContext cluster) {
        NetworkChecks.probePeers(cluster, plan);
    }

    /** Checks the upgrade rules, also for the later versions of an upgrade in several steps. */
    private void checkVersions(PlanContext cluster, PlanContext current) {
        K3sUpgradeRules.check(cluster, plan);
        EtcdUpgradeRules.check(cluster, plan);
        LaterVersions.check(current, input.spec().next(), plan);
    }

    /** Downloads new versions to all hosts and takes a snapshot, before any service restarts. */
    private void prepareUpgrade(PlanContext cluster) {
        Upgrade.prepare(cluster, plan);
    }

    private void distributeNewCredentials(PlanContext cluster, ServerRotation rotation) {
        rotation.handOut(cluster, plan, roles);
    }

    /** Uninstalls K3s from hosts that change between server and worker before any has joined. */
    private PlanContext resetUnjoinedNodes(PlanContext cluster) {
        return new Conversions(roles, plan).beforeAnybodyJoined(cluster);
    }

    /** Takes the virtual IP from the load balancers that leave. */
    private void releaseVirtualIp(PlanContext cluster) {
        new Removals(cluster, plan).releaseVirtualIp();
    }

    private void reconcileEtcd(PlanContext cluster) {
        roles.etcd().plan(cluster, plan);
        UpgradePause.afterEtcd(cluster, plan);
    }

    private void reconcileLoadBalancers(PlanContext cluster) {
        roles.loadBalancers().plan(cluster, plan);
    }

    private void reconcileServers(PlanContext cluster) {
        deleteReplacedNodes(startRemovals(cluster));
        roles.controlPlane().plan(cluster, plan);
        UpgradePause.afterServers(cluster, plan);
    }

    /** Deletes the Node object of a replaced machine before K3s starts on the new machine. */
    private void deleteReplacedNodes(Removals removals) {
        removals.forgetReplaced();
    }

    /** If every server is still a worker, converts them first: a worker needs a server to join. */
    private PlanContext reconcileWorkers(PlanContext cluster) {
        var served =
                Conversions.areAllServers(cluster) ? convertWorkersToServers(cluster) : cluster;
        roles.workers().plan(served, plan);
        return served;
    }

    private PlanContext convertWorkersToServers(PlanContext cluster) {
        return new Conversions(roles, plan).toServers(cluster);
    }

    private void awaitSystemWorkloads(PlanContext cluster) {
        SystemWorkloads.await(cluster, input, plan);
    }

    /** Also releases a former virtual IP, and checks that the leaving hosts can stop safely. */
    private void removeServersFromLoadBalancers(PlanContext cluster) {
        roles.loadBalancers().releaseFormerAddress(cluster, plan);
        new Removals(cluster, plan).askGuard();
        roles.loadBalancers().forgetLeavingServers(cluster, plan);
    }

    private PlanContext convertServersToWorkers(PlanContext cluster) {
        return new Conversions(roles, plan).toWorkers(cluster);
    }

    /** Phases share the result, because it spreads their Node actions over the servers in turn. */
    private Removals startRemovals(PlanContext cluster) {
        return new Removals(cluster, plan);
    }

    private void drainLeavingNodes(Removals removals) {
        removals.empty();
    }

    private void removeEtcdMembers(PlanContext cluster) {
        roles.etcd().leave(cluster, plan);
    }

    private void uninstallRemovedRoles(Removals removals) {
        removals.remove();
    }

    private void revokeOldCredentials(PlanContext cluster, ServerRotation rotation) {
        rotation.end(cluster, plan, roles);
    }

    private void releaseForceRemovedHosts(Removals removals) {
        removals.forgetGivenUp();
    }

    private void pauseBetweenVersions(PlanContext cluster) {
        boolean more = input.rollout().hasNextVersion() || !input.spec().next().isEmpty();
        UpgradePause.betweenVersions(cluster, more, plan);
    }

    private void stopIfWorkerWentOffline() {
        Upgrade.checkCurrentBatch(input.rollout(), plan);
    }

    private void checkReferences(PlanContext cluster) {
        ReferenceChecks.check(cluster, input.observed(), plan);
    }

    private void checkDiskSpace(PlanContext cluster) {
        HostChecks.checkRoom(cluster, plan);
    }

    private void summarizeUpgrade(PlanContext cluster) {
        plan.outline(UpgradeOutline.of(cluster, plan.steps(), input.spec().next()));
    }
}
