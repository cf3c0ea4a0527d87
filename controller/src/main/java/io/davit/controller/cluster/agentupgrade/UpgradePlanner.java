package io.davit.controller.cluster.agentupgrade;

import io.davit.common.DavitVersion;
import io.davit.common.HostId;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Accepted;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Answer;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.NothingToDo;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Refused;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.Request;
import io.davit.controller.cluster.agentupgrade.AgentUpgrades.View;
import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.Health;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.AgentBuilds;
import io.davit.controller.fleet.session.AgentBuilds.RunningAgent;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.audit.Actor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Says what an upgrade of agents would do: which hosts get which build, in which order, or all that
 * is in the way. Changes nothing.
 */
final class UpgradePlanner {

    private final AgentPackages packages;
    private final AgentBuilds agents;
    private final Fleet fleet;
    private final Timer timer;
    private final String controllerVersion;
    private final Supplier<String> ids;

    /**
     * @param ids of upgrades; they sort by time
     */
    UpgradePlanner(
            AgentPackages packages,
            AgentBuilds agents,
            Fleet fleet,
            Timer timer,
            String controllerVersion,
            Supplier<String> ids) {
        this.packages = packages;
        this.agents = agents;
        this.fleet = fleet;
        this.timer = timer;
        this.controllerVersion = controllerVersion;
        this.ids = ids;
    }

    /** For whoever asks. */
    Answer plan(Actor actor, Request request) throws InterruptedException {
        var refused = new ArrayList<Blocker>();
        var members = members(request.hosts(), refused);
        var targets = targets(request.version(), refused);
        if (!refused.isEmpty()) {
            return new Refused(refused);
        }
        var chosen = new HashMap<HostId, AgentPackage>();
        var upgraded = new ArrayList<Member>();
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
                chosen.put(member.id(), target.get());
                upgraded.add(member);
            }
        }
        // where all are meant, one that cannot, or says so, holds up nobody else
        if (!unable.isEmpty() && (upgraded.isEmpty() || !request.hosts().isEmpty())) {
            unable.forEach((member, why) -> refused.add(why.at(member.shown())));
            return new Refused(refused);
        }
        return upgraded.isEmpty()
                ? new NothingToDo()
                : new Accepted(leavingOut(unable, view(actor, request, upgraded, chosen)));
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

    /** The same, and these are told in the end like those that are away. */
    private View leavingOut(Map<Member, Blocker> unable, View view) {
        var hosts = new ArrayList<>(view.hosts());
        var last = hosts.getLast();
        unable.forEach((member, why) ->
                hosts.add(
                        HostUpgrade.waiting(member, hosts.size(), last.batch(), last.target())
                                .ended(
                                        HostUpgrade.State.AWAY,
                                        why.cause() + "; " + why.remedy(),
                                        List.of(),
                                        timer.now())));
        return new View(view.upgrade(), hosts, view.waitsFor());
    }

    private View view(
            Actor actor, Request request, List<Member> members, Map<HostId, AgentPackage> targets)
            throws InterruptedException {
        var hosts = new ArrayList<HostUpgrade>();
        var health = new HashMap<String, Health>();
        var batches = Batches.of(members);
        for (int batch = 0; batch < batches.size(); batch++) {
            for (Member member : batches.get(batch)) {
                var target = Optional.ofNullable(targets.get(member.id())).orElseThrow();
                var host = HostUpgrade.waiting(member, hosts.size(), batch, target);
                hosts.add(
                        agents.agent(member.id())
                                .map(it -> host.runs(it.version(), it.build()))
                                .orElse(host));
                if (!member.cluster().isEmpty() && !health.containsKey(member.cluster())) {
                    fleet.condition(member.cluster())
                            .map(ClusterCondition::withoutDrift)
                            .ifPresent(now -> health.put(member.cluster(), now.health()));
                }
            }
        }
        return new View(
                new UpgradeRecord(
                        ids.get(),
                        hosts.getFirst().target().version(),
                        UpgradeRecord.State.RUNNING,
                        actor.name(),
                        request.again(),
                        health,
                        timer.now(),
                        Optional.empty(),
                        List.of()),
                hosts,
                "");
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
                || name.length() >= 6 && member.id().value().startsWith(name);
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
