package io.davit.controller.cluster.agentupgrade;

import static java.util.Objects.requireNonNull;

import io.davit.common.DavitVersion;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Accepted;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Answer;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.NothingToDo;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Refused;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Request;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.View;
import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.fleet.session.AgentBuilds.RunningAgent;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.FleetWork.AwaitClusters;
import io.davit.controller.plan.step.FleetWork.Baseline;
import io.davit.controller.plan.step.FleetWork.Build;
import io.davit.controller.plan.step.FleetWork.UpgradeAgent;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Step;
import io.davit.controller.security.audit.Actor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Plans an agent upgrade: which hosts get which build, and in which order. Changes nothing. */
record UpgradePlanner(
        AgentPackages packages,
        AgentBuilds agents,
        Fleet fleet,
        Timer timer,
        String controllerVersion,
        Supplier<String> ids) {

    private static final Reason ASKED = new Reason(Reason.Why.ASKED, "");

    Answer plan(Actor actor, Request request) throws InterruptedException {
        var refused = new ArrayList<Blocker>();
        var members = members(request.hosts(), refused);
        var targets = targets(request.version(), refused);
        if (!refused.isEmpty()) {
            return new Refused(refused);
        }
        var upgraded = new LinkedHashMap<Member, Build>();
        var unable = new LinkedHashMap<Member, Blocker>();
        for (Member member : members) {
            var agent = agents.agent(member.id());
            var target = target(agent, targets);
            if (target.isEmpty()) {
                unable.put(member, noBuildFor(agent, request.version()));
            } else if (agent.isPresent() && agent.get().build().isEmpty()) {
                unable.put(member, notByController(agent.get()));
            } else if (agent.isEmpty()
                    || agent.get().onTrial()
                    || !agent.get().build().equals(target.get().build())) {
                var to = target.get();
                upgraded.put(
                        member, new Build(to.version(), to.build(), to.sha256(), to.sizeBytes()));
            }
        }
        // A host that cannot be upgraded blocks the others only if it was named.
        if (!unable.isEmpty() && (upgraded.isEmpty() || !request.hosts().isEmpty())) {
            unable.forEach((member, why) -> refused.add(why.at(member.shown())));
            return new Refused(refused);
        }
        if (upgraded.isEmpty()) {
            return new NothingToDo();
        }
        var intent =
                new Intent.UpgradeAgents(
                        upgraded.firstEntry().getValue().version(),
                        request.again(),
                        health(upgraded.keySet()),
                        false);
        var upgrade = operation(ids.get(), intent, actor.name(), timer.now());
        return new Accepted(new View(upgrade, HostUpgrade.of(steps(upgraded, unable)), ""));
    }

    static OperationRecord operation(String id, Intent intent, String operator, Instant start) {
        var noCluster = new Envelope(0, Map.of(), Set.of(), Set.of());
        return OperationRecord.start(id, "", 0, noCluster, Approval.of(intent), operator, start);
    }

    /** The build for its architecture; any, where that is not known yet. */
    private static Optional<AgentPackage> target(
            Optional<RunningAgent> agent, Map<String, AgentPackage> targets) {
        return agent.isEmpty()
                ? targets.values().stream().findFirst()
                : Optional.ofNullable(targets.get(agent.get().arch()));
    }

    private Blocker noBuildFor(Optional<RunningAgent> agent, String version) {
        return Blocker.of(
                "the controller has no agent package of version %s for the host's architecture %s"
                        .formatted(
                                version.isEmpty() ? controllerVersion : version,
                                agent.map(RunningAgent::arch).orElse("")),
                "run `davit agents import FILE` on the controller's host");
    }

    private static Blocker notByController(RunningAgent agent) {
        return Blocker.of(
                "the host's agent (version %s) does not support upgrades by the controller"
                        .formatted(agent.version()),
                "run `install.sh --agent` from the latest release on that host once, or select the"
                        + " other hosts with --host");
    }

    /** Returns one step per host. The hosts that cannot be upgraded come last, and are left out. */
    private List<StepRecord> steps(Map<Member, Build> targets, Map<Member, Blocker> unable) {
        var steps = new ArrayList<StepRecord>();
        var batches = Batches.of(List.copyOf(targets.keySet()));
        for (int batch = 0; batch < batches.size(); batch++) {
            for (Member member : batches.get(batch)) {
                steps.add(step(member, steps.size(), batch, requireNonNull(targets.get(member))));
            }
        }
        var last = (UpgradeAgent) steps.getLast().step().work();
        unable.forEach((member, why) -> {
            var step = step(member, steps.size(), last.batch(), last.target());
            String detail = why.cause() + "; " + why.remedy();
            steps.add(step.ended(StepState.LEFT_OUT, detail, "", List.of(), timer.now()));
        });
        return steps;
    }

    private StepRecord step(Member host, int position, int batch, Build target) {
        var from =
                agents.agent(host.id())
                        .map(it -> new Baseline(it.version(), it.build(), List.of(), 0))
                        .orElse(new Baseline("", "", List.of(), 0));
        var work =
                new UpgradeAgent(
                        host.id().value(),
                        host.shown(),
                        host.cluster(),
                        position,
                        batch,
                        target,
                        from);
        // The step names no host, because hosts with equal hostnames would share a queue.
        var step = Step.of("agent/" + position, work, ASKED, AgentSwitch.DEADLINE);
        return StepRecord.waiting(step.about("", "agent"));
    }

    /**
     * Adds a gate before each batch that has waiting hosts. The first gate depends on all hosts
     * that have started, so a resumed upgrade finishes those before it starts another.
     */
    static List<StepRecord> withGates(List<HostUpgrade> hosts) {
        var plan = new ArrayList<StepRecord>();
        var previous = new ArrayList<String>();
        hosts.stream()
                .filter(host -> host.state() != HostUpgrade.State.WAITING)
                .forEach(host -> previous.add(host.step().step().id()));
        int gated = -1;
        for (HostUpgrade host : hosts) {
            if (host.state() != HostUpgrade.State.WAITING) {
                plan.add(host.step().withoutDependencies());
                continue;
            }
            if (host.work().batch() != gated) {
                gated = host.work().batch();
                plan.add(StepRecord.waiting(gate(hosts, gated).after(previous)));
                previous.clear();
            }
            plan.add(StepRecord.waiting(host.step().step().after(List.of("gate/" + gated))));
            previous.add(host.step().step().id());
        }
        return plan;
    }

    /** Returns a step that checks the clusters of this batch and of all earlier batches. */
    private static Step gate(List<HostUpgrade> hosts, int batch) {
        var clusters =
                hosts.stream()
                        .filter(it -> it.work().batch() <= batch && !it.work().cluster().isEmpty())
                        .map(it -> it.work().cluster());
        var work = new AwaitClusters(clusters.distinct().sorted().toList());
        return Step.of("gate/" + batch, work, ASKED, UpgradeGate.OPERATION_LIMIT);
    }

    private Map<String, String> health(Set<Member> members) throws InterruptedException {
        var health = new HashMap<String, String>();
        for (Member member : members) {
            if (!member.cluster().isEmpty() && !health.containsKey(member.cluster())) {
                fleet.condition(member.cluster())
                        .map(ClusterCondition::withoutDrift)
                        .ifPresent(now -> health.put(member.cluster(), now.health().name()));
            }
        }
        return health;
    }

    private List<Member> members(List<String> names, List<Blocker> refused) {
        var all = fleet.members();
        if (names.isEmpty()) {
            return all;
        }
        var found = new ArrayList<Member>();
        for (String name : names) {
            var these = all.stream().filter(member -> isCalled(member, name)).toList();
            if (these.size() == 1) {
                found.addAll(these);
            } else {
                refused.add(
                        Blocker.of(
                                "cannot upgrade host \"%s\": %s"
                                        .formatted(
                                                name,
                                                these.isEmpty()
                                                        ? "no approved host has this name"
                                                        : these.size() + " hosts have this name"),
                                "run `davit agents` to list the hosts; identify one by CLUSTER/NAME"
                                        + " or by the first digits of its ID"));
            }
        }
        return found.stream().distinct().toList();
    }

    private static boolean isCalled(Member member, String name) {
        return name.equals(member.shown())
                || name.equals(member.name())
                || name.equals(member.hostname())
                || (name.length() >= 6 && member.id().value().startsWith(name));
    }

    /** By architecture. */
    private Map<String, AgentPackage> targets(String version, List<Blocker> refused) {
        var found = new HashMap<String, AgentPackage>();
        for (AgentPackage each : packages.all()) {
            boolean wanted =
                    version.isEmpty()
                            ? each.builtIn() || each.version().equals(controllerVersion)
                            : version.equals(each.version()) || version.equals(each.build());
            if (wanted) {
                found.putIfAbsent(each.arch(), each);
            }
        }
        if (found.isEmpty()) {
            refused.add(
                    Blocker.of(
                            version.isEmpty()
                                    ? "this controller was installed without an agent package"
                                    : "the controller has no agent package of version " + version,
                            "run `davit agents` to list the packages; to add one, run `davit agents"
                                    + " import FILE` on the controller's host"));
        }
        for (AgentPackage each : found.values()) {
            unfit(each).ifPresent(refused::add);
        }
        return found;
    }

    private Optional<Blocker> unfit(AgentPackage target) {
        var next = DavitVersion.parse(target.version());
        var ours = DavitVersion.parse(controllerVersion);
        if (next.isEmpty() || ours.isEmpty()) {
            return Optional.empty();
        }
        if (next.get().compareTo(ours.get()) > 0) {
            return Optional.of(
                    Blocker.of(
                            "agent %s is newer than this controller (%s)"
                                    .formatted(next.get(), ours.get()),
                            "upgrade the controller first: run `install.sh --controller` from the"
                                    + " newer release"));
        }
        return next.get().worksWith(ours.get())
                ? Optional.empty()
                : Optional.of(
                        Blocker.of(
                                "agent %s is more than one minor version older than this controller (%s)"
                                        .formatted(next.get(), ours.get()),
                                "choose a newer version; the controller cannot manage hosts with an"
                                        + " agent this old"));
    }
}
