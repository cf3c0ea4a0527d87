package io.davit.controller.plan.host;

import io.davit.common.HostNeeds;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.HostFacts.FileSystem;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureArtifact;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Step;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** What must be so on a host before anything is touched, told with its remedy. */
public final class HostChecks {

    private static final long MEBI = 1L << 20;

    private static final String K3S_DATA = "/var/lib/rancher";

    /** Free room that a role's data needs to begin with. */
    private static final Map<Role, Room> ROOMS =
            Map.of(
                    Role.ETCD, new Room("/var/lib/etcd", HostNeeds.ETCD_ROOM_BYTES),
                    Role.CONTROL_PLANE, new Room(K3S_DATA, HostNeeds.K3S_ROOM_BYTES),
                    Role.WORKER, new Room(K3S_DATA, HostNeeds.K3S_ROOM_BYTES));

    private static final String ARTIFACTS = "/opt/davit";

    private record Room(String directory, long bytes) {}

    private HostChecks() {}

    public static void check(PlanContext context, PlanBuilder draft) {
        for (BoundHost host : context.touched()) {
            if (!host.here()) {
                draft.away(host.name());
                if (host.isEvicted()) {
                    draft.warn(
                            host.name()
                                    + ": the machine was revoked with `davit hosts evict` but still"
                                    + " has the cluster's credentials; "
                                    + nextStep(host));
                }
                host.senseless()
                        .filter(_ -> host.observed().connected())
                        .ifPresent(why ->
                                draft.warn(
                                        host.name() + ": the host is treated as offline: " + why));
                continue;
            }
            var facts = host.observed().observation().orElseThrow().facts();
            clock(host, draft);
            SetAside.warn(host, draft);
            agent(host, draft);
            for (Role role : host.ownRoles()) {
                if (!host.inventory(role.text()).installed()) {
                    supported(host, role, facts, draft);
                    obstacles(context, host, role, draft);
                    if (role == Role.LOAD_BALANCER) {
                        balancerPort(context, host, facts, draft);
                    }
                } else {
                    additions(host, role, draft);
                }
            }
            if (host.isNode()) {
                KubeletChecks.check(context, host, facts, draft);
            }
        }
        context.leaving().values().stream()
                .filter(host -> context.approval().touches(host.name()) && host.here())
                .forEach(host -> agent(host, draft));
        sameMachine(context, draft);
    }

    private static String nextStep(BoundHost evicted) {
        return evicted.spec().pool().isPresent()
                ? "run `davit hosts remove " + evicted.name() + "`"
                : "remove it from the spec and apply";
    }

    private static void clock(BoundHost host, PlanBuilder draft) {
        var offset = host.observed().clockOffset().abs();
        String text =
                "the host's clock is off by "
                        + offset.toMillis() / 1000
                        + "."
                        + offset.toMillis() % 1000 / 100
                        + " s";
        if (offset.compareTo(HostNeeds.CLOCK_LIMIT) > 0) {
            block(
                    draft,
                    host,
                    "host",
                    text,
                    "set the clock, and run a time service (NTP) on all hosts");
        } else if (offset.compareTo(HostNeeds.CLOCK_WARNING) > 0) {
            draft.warn(host.name() + ": " + text);
        }
    }

    /** Also of a host that only leaves: it gets steps as well. */
    private static void agent(BoundHost host, PlanBuilder draft) {
        String why = host.observed().enrolment().noSteps();
        if (!why.isEmpty()) {
            block(
                    draft,
                    host,
                    "host",
                    why,
                    "upgrade the controller first, then run `davit agents upgrade`");
        }
    }

    private static void supported(BoundHost host, Role role, HostFacts facts, PlanBuilder draft) {
        if (!HostNeeds.supports(facts.osId(), facts.osVersion())) {
            block(
                    draft,
                    host,
                    role.text(),
                    "unsupported OS " + facts.osId() + " " + facts.osVersion(),
                    "use a supported OS: " + HostNeeds.SYSTEMS_TEXT);
        }
    }

    private static void obstacles(
            PlanContext context, BoundHost host, Role role, PlanBuilder draft) {
        host.inventory(role.text()).obstacles().stream()
                .filter(obstacle ->
                        obstacle.kind() != Obstacle.Kind.UNSUPPORTED_SYSTEM) // told by supported()
                .filter(obstacle -> !isHeld(obstacle, host, context))
                .filter(obstacle -> !isPassedOver(obstacle, context))
                .forEach(obstacle ->
                        block(
                                draft,
                                host,
                                role.text(),
                                obstacle.text(),
                                obstacle.kind() == Obstacle.Kind.PORT_IN_USE
                                        ? freePort(context, host, obstacle.remedy())
                                        : obstacle.remedy()));
    }

    /** It may be that of a role which the host is to lose. */
    private static String freePort(PlanContext context, BoundHost host, String otherwise) {
        var lost = Optional.ofNullable(context.losing().get(host.name()));
        return lost.map(it ->
                        "if the host's current role %s uses the port, first remove that role and apply, then add the new role and apply again; otherwise %s"
                                .formatted(
                                        String.join(
                                                ", ",
                                                it.spec().roles().stream()
                                                        .map(Role::text)
                                                        .toList()),
                                        otherwise))
                .orElse(otherwise);
    }

    /**
     * Reports the obstacles of an installed role. Only missing data blocks the plan, because an
     * apply would write to the empty mount point. Additions to a service may be intended.
     */
    private static void additions(BoundHost host, Role role, PlanBuilder draft) {
        for (Obstacle added : host.inventory(role.text()).obstacles()) {
            if (added.kind() == Obstacle.Kind.DATA_MISSING) {
                String ifLost = "; if the data is lost, run `davit repair " + host.name() + "`";
                block(draft, host, role.text(), added.why(), added.remedy() + ifLost);
            } else {
                draft.added(Blocker.of(added.why(), added.remedy()).at(host.name(), role.text()));
            }
        }
    }

    /** A host without a source of packages needs none where the controller holds them. */
    private static boolean isHeld(Obstacle obstacle, BoundHost host, PlanContext context) {
        return obstacle.kind() == Obstacle.Kind.NO_PACKAGE_SOURCE
                && host.packageSet(context.catalog(), obstacle.what()).isPresent();
    }

    /** K3s' flannel reads its network from a folder of its own. */
    private static boolean isPassedOver(Obstacle obstacle, PlanContext context) {
        return obstacle.what().equals("/etc/cni/net.d")
                && context.spec().network().cni().equals("flannel");
    }

    /** The spec may choose this port, so that the role's profile does not know it. */
    private static void balancerPort(
            PlanContext context, BoundHost host, HostFacts facts, PlanBuilder draft) {
        int port = context.spec().balancerPort();
        if (facts.listeningPorts().contains(port)) {
            block(
                    draft,
                    host,
                    Role.LOAD_BALANCER.text(),
                    "port in use: another program is listening on port " + port,
                    freePort(
                            context,
                            host,
                            "stop that program (find it with `ss -ltnp`), or choose a different"
                                    + " loadBalancer.port"));
        }
    }

    private static void sameMachine(PlanContext context, PlanBuilder draft) {
        var seen = new HashMap<String, String>();
        for (BoundHost host : context.hosts().values()) {
            String machine =
                    host.observed().observation().map(o -> o.facts().machineId()).orElse("");
            var other = machine.isEmpty() ? null : seen.putIfAbsent(machine, host.name());
            if (other != null) {
                draft.warn(
                        "%s has the same machine-id as %s; one may be a clone of the other"
                                .formatted(host.name(), other));
            }
        }
    }

    /** After the steps are drafted: does what they bring fit? */
    public static void checkRoom(PlanContext context, PlanBuilder draft) {
        for (BoundHost host : context.touched()) {
            if (!host.here()) {
                continue;
            }
            var steps = draft.steps().stream().filter(s -> s.host().equals(host.name())).toList();
            // what is fetched first and put in place later comes once
            long artifacts =
                    steps.stream()
                            .flatMap(HostChecks::fetched)
                            .distinct()
                            .mapToLong(ArtifactFile::sizeBytes)
                            .sum();
            if (artifacts > 0) {
                room(host, new Room(ARTIFACTS, 2 * artifacts + 512 * MEBI), "host", draft);
            }
            boolean upgrades =
                    host.ownRoles().stream()
                            .filter(role -> role == Role.CONTROL_PLANE || role == Role.WORKER)
                            .anyMatch(role -> host.inventory(role.text()).installed());
            long images =
                    steps.stream()
                            .filter(step -> step.work() instanceof EnsureArtifact)
                            .flatMap(HostChecks::fetched)
                            .filter(file -> file.artifact().equals("k3s-images"))
                            .mapToLong(ArtifactFile::sizeBytes)
                            .sum();
            if (images > 0 && upgrades) {
                room(host, new Room(K3S_DATA, HostNeeds.K3S_ROOM_BYTES + images), "host", draft);
            }
            for (Role role : host.ownRoles()) {
                var wanted = ROOMS.get(role);
                boolean starts =
                        !host.inventory(role.text()).installed()
                                || steps.stream()
                                        .anyMatch(s ->
                                                s.role().equals(role.text())
                                                        && s.effect() == Effect.START);
                if (wanted != null && starts) {
                    room(host, wanted, role.text(), draft);
                }
            }
        }
    }

    private static Stream<ArtifactFile> fetched(Step step) {
        return step.work() instanceof AgentWork work ? work.published().stream() : Stream.empty();
    }

    private static void room(BoundHost host, Room wanted, String role, PlanBuilder draft) {
        for (FileSystem fs : host.observed().observation().orElseThrow().facts().fileSystems()) {
            boolean below =
                    fs.directory().equals(wanted.directory())
                            || fs.directory().startsWith(wanted.directory() + "/");
            if (below && fs.sizeBytes() > 0 && fs.freeBytes() < wanted.bytes()) {
                block(
                        draft,
                        host,
                        role,
                        "not enough disk space: "
                                + fs.freeBytes() / MEBI
                                + " MiB free in "
                                + fs.directory()
                                + ", "
                                + wanted.bytes() / MEBI
                                + " MiB required",
                        "free up disk space, or mount a larger disk at " + wanted.directory());
                return;
            }
        }
    }

    static void block(PlanBuilder draft, BoundHost host, String role, String cause, String remedy) {
        draft.block(Blocker.of(cause, remedy).at(host.name(), role));
    }
}
