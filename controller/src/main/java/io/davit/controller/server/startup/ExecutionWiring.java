package io.davit.controller.server.startup;

import io.davit.common.K3sKeys;
import io.davit.controller.cluster.credentials.ClusterSecrets;
import io.davit.controller.cluster.credentials.HostCertificates;
import io.davit.controller.cluster.status.RemainingProblems;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.ports.HealthCheck;
import io.davit.controller.engine.run.Executor;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.PlanChecks;
import io.davit.controller.engine.run.RunningSteps;
import io.davit.controller.plan.Planner;
import io.davit.controller.plan.context.Roles;
import io.davit.controller.plan.role.controlplane.ControlPlaneRole;
import io.davit.controller.plan.role.etcd.EtcdRole;
import io.davit.controller.plan.role.loadbalancer.LoadBalancerRole;
import io.davit.controller.plan.role.reboot.Reboots;
import io.davit.controller.plan.role.repair.HostRepair;
import io.davit.controller.plan.role.worker.WorkerRole;
import io.davit.controller.server.metrics.TimedOperationStore;

/** Builds the planner with its roles, and the executor. */
record ExecutionWiring(
        LivePlanner planner,
        PlanChecks checks,
        RunningSteps running,
        HealthCheck health,
        Operations operations) {

    static ExecutionWiring of(Foundation base, StorageWiring stored) {
        var agents = base.agents();
        var timer = new SystemTimer(base.clock());
        var material = stored.material();
        var secrets = new ClusterSecrets(base.records(), base.secrets());
        var certificates =
                new HostCertificates(
                        base.changes(),
                        base.records(),
                        base.secrets(),
                        base.clock(),
                        base.random());
        var snapshots = stored.snapshotStore();
        var planner =
                new LivePlanner(
                        agents,
                        material,
                        base.releases(),
                        new Planner(roles(stored.k3sKeys())),
                        snapshots,
                        timer,
                        base.metrics()::planned);
        var running = new RunningSteps(certificates, snapshots);
        var health = new RemainingProblems(agents, agents.health(), base.clock());
        var executor =
                new Executor(
                        agents,
                        stored.clusters(),
                        new TimedOperationStore(stored.operations(), base.metrics()),
                        material,
                        secrets,
                        base.artifacts(),
                        running,
                        base.epoch(),
                        planner,
                        health,
                        timer);
        var checks = new PlanChecks(agents, material, secrets, Version.current());
        var operations = new Operations(executor, stored.operations(), agents);
        return new ExecutionWiring(planner, checks, running, health, operations);
    }

    private static Roles roles(K3sKeys keys) {
        return new Roles(
                new EtcdRole(),
                new LoadBalancerRole(),
                new ControlPlaneRole(keys),
                new WorkerRole(keys),
                new Reboots(),
                HostRepair::plan);
    }
}
