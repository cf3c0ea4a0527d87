package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeStage;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.AgentWork.FetchArtifact;
import io.davit.controller.plan.step.AgentWork.StoreBlob;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A plan that brings another version, for somebody who has to decide at two in the morning: from
 * what to what, who restarts when, what stays up, and the way back. All of it is read from the
 * plan's own steps.
 */
public final class UpgradeOutline {

    private final PlanContext context;
    private final List<Step> steps;
    private final List<ClusterSpec> next;
    private final List<String> lines = new ArrayList<>();

    private UpgradeOutline(PlanContext context, List<Step> steps, List<ClusterSpec> next) {
        this.context = context;
        this.steps = steps;
        this.next = List.copyOf(next);
    }

    /**
     * Lines; none where no version changes.
     *
     * @param next with the versions that follow
     */
    public static List<String> of(PlanContext context, List<Step> steps, List<ClusterSpec> next) {
        return new UpgradeOutline(context, steps, next).lines();
    }

    private List<String> lines() {
        var running = new RunningVersions(context);
        var members = restarting(Role.ETCD, running::isOtherEtcd);
        var servers = restarting(Role.CONTROL_PLANE, running::isOtherK3s);
        var workers = restarting(Role.WORKER, running::isOtherK3s);
        if (members.isEmpty() && servers.isEmpty() && workers.isEmpty()) {
            return List.of();
        }
        if (!members.isEmpty()) {
            lines.add(versions("etcd", members, running::etcd, context.spec().etcdVersion()));
        }
        var nodes = new ArrayList<>(servers);
        nodes.addAll(workers);
        nodes.stream()
                .collect(
                        Collectors.groupingBy(
                                it -> context.spec().k3sVersion(it.spec()),
                                LinkedHashMap::new,
                                Collectors.toList()))
                .forEach((wanted, alike) ->
                        lines.add(
                                versions(
                                        wanted.equals(context.spec().k3sVersion())
                                                ? "k3s"
                                                : "k3s on workers",
                                        alike,
                                        running::k3s,
                                        wanted)));
        long fetching =
                steps.stream()
                        .filter(step -> step.work() instanceof FetchArtifact)
                        .map(Step::host)
                        .distinct()
                        .count();
        if (fetching > 0) {
            stage(
                    "download the new version to %d host%s"
                            .formatted(fetching, fetching == 1 ? "" : "s"));
        }
        steps.stream()
                .filter(step -> step.work() instanceof StoreBlob)
                .findFirst()
                .ifPresent(step -> stage("take an etcd snapshot on " + step.host()));
        oneAfterAnother("etcd members", members);
        pause(UpgradeStage.ETCD);
        oneAfterAnother("servers (taken out of the load balancers during the restart)", servers);
        pause(UpgradeStage.SERVERS);
        workers(workers);
        pause(UpgradeStage.CANARY);
        drained();
        lines.addAll(TurnGate.outline(context, steps));
        then();
        takes();
        staysUp(members, servers);
        byFile(members, servers, workers, running)
                .ifPresentOrElse(lines::add, () -> wayBack(members, servers, running));
        return lines;
    }

    /** Where nothing but k3s changes, and in no way that its data would know of. */
    private Optional<String> byFile(
            List<BoundHost> members,
            List<BoundHost> servers,
            List<BoundHost> workers,
            RunningVersions running) {
        if (!members.isEmpty() || context.isRestoring()) {
            return Optional.empty();
        }
        var first = (servers.isEmpty() ? workers : servers).getFirst();
        if (servers.isEmpty() && !running.isOlderK3s(first)) {
            return Optional.of("rollback: apply the previous spec; no data is lost");
        }
        var before = running.k3s(first).orElseThrow();
        if (before.minor() == context.spec().k3sVersion().minor()) {
            return Optional.of(
                    "rollback: set k3s.version: %s again and apply; no data is lost"
                            .formatted(before));
        }
        if (servers.isEmpty() && steps.stream().noneMatch(it -> it.work() instanceof StoreBlob)) {
            return Optional.of(
                    "rollback: for workers, set upgrade.holdWorkersAt: %s and apply (no data is lost); for servers, restore an earlier snapshot (see `davit etcd snapshots`)"
                            .formatted(before));
        }
        return Optional.empty();
    }

    /** The hosts whose service starts with another version, in the plan's order. */
    private List<BoundHost> restarting(Role role, Predicate<BoundHost> other) {
        return steps.stream()
                .filter(step ->
                        step.role().equals(role.text())
                                && (step.effect() == Effect.RESTART
                                        || step.effect() == Effect.START))
                .flatMap(step -> Optional.ofNullable(context.hosts().get(step.host())).stream())
                .filter(other)
                .toList();
    }

    private static <V> String versions(
            String program,
            List<BoundHost> hosts,
            Function<BoundHost, Optional<V>> running,
            V wanted) {
        String from =
                hosts.stream()
                        .flatMap(host -> running.apply(host).stream())
                        .map(Object::toString)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
        return "%s %s → %s".formatted(program, from, wanted);
    }

    private void stage(String what) {
        long number = 1 + lines.stream().filter(line -> line.startsWith("  ")).count();
        lines.add("  %d. %s".formatted(number, what));
    }

    private static String names(List<BoundHost> hosts) {
        return hosts.stream().map(BoundHost::name).collect(Collectors.joining(", "));
    }

    private void oneAfterAnother(String what, List<BoundHost> hosts) {
        if (!hosts.isEmpty()) {
            stage(
                    "restart %s%s: %s"
                            .formatted(
                                    what,
                                    hosts.size() == 1 ? "" : ", one at a time",
                                    names(hosts)));
        }
    }

    private void workers(List<BoundHost> workers) {
        if (!workers.isEmpty()) {
            String first = workers.getFirst().name();
            stage(
                    workers.size() == 1
                            ? "restart worker " + first
                            : "restart workers: %s first; if it is healthy, then %s"
                                    .formatted(first, names(workers.subList(1, workers.size()))));
        }
    }

    private void pause(UpgradeStage after) {
        steps.stream()
                .map(Step::work)
                .filter(new ControllerWork.Pause(after)::equals)
                .findFirst()
                .ifPresent(work -> stage(work.what()));
    }

    private boolean drains() {
        return steps.stream().anyMatch(NodeTurn::isDrainForUpgrade);
    }

    private void drained() {
        if (drains()) {
            lines.add(
                    "each worker is drained first"
                            + NodeTurn.rule(context, context.upgrade().drain(), "the upgrade"));
        }
    }

    private void then() {
        var before = context.spec();
        for (ClusterSpec later : next) {
            lines.add(
                    "when all hosts are healthy, repeat these steps for "
                            + ValidSpec.versions(later).textBeside(ValidSpec.versions(before)));
            before = later;
        }
    }

    private void takes() {
        long minutes = 1 + ForetoldTime.of(steps).toSeconds() / 60;
        lines.add(
                "estimated time after the downloads: %s%s"
                        .formatted(
                                minutes == 1
                                        ? "about a minute"
                                        : "about %d minutes".formatted(minutes),
                                next.isEmpty() ? "" : " for each version"));
    }

    private void staysUp(List<BoundHost> members, List<BoundHost> servers) {
        boolean alone =
                servers.size() == 1 && context.hosts(Role.CONTROL_PLANE).size() == 1
                        || members.size() == 1 && context.hosts(Role.ETCD).size() == 1;
        lines.add(
                "stays available: "
                        + (drains() ? "workloads with Pods on other nodes" : "running containers")
                        + (alone
                                ? "; the Kubernetes API is unavailable while the only server or"
                                        + " etcd member restarts"
                                : " and the Kubernetes API"));
    }

    private void wayBack(
            List<BoundHost> members, List<BoundHost> servers, RunningVersions running) {
        boolean begins = steps.stream().anyMatch(step -> step.work() instanceof StoreBlob);
        if (begins && members.isEmpty() && servers.isEmpty()) {
            lines.add("rollback: only by restoring the snapshot; data written after it is lost");
            return; // the machines of all servers are new
        }
        boolean etcdAlone =
                !members.isEmpty() && context.touched().stream().noneMatch(running::isOtherK3s);
        var lossless =
                members.stream()
                        .flatMap(it -> running.etcd(it).stream())
                        .filter(context.spec().etcdVersion()::goesBackTo)
                        .findFirst();
        if (etcdAlone && lossless.isPresent() && !context.isRestoring()) {
            lines.add(
                    "rollback: set etcd.version: %s again and apply (no data is lost); if a member is unhealthy, use `davit etcd restore --with-versions`"
                            .formatted(lossless.get()));
            return;
        }
        if (!begins && (!etcdAlone || context.isRestoring())) {
            lines.add(
                    "rollback: only by restoring an earlier snapshot (see `davit etcd snapshots`);"
                            + " data written after it is lost");
            return;
        }
        String before =
                servers.isEmpty()
                        ? "if the last etcd member has not restarted yet, set etcd.version: "
                                + running.etcd(members.getFirst()).map(Object::toString).orElse("")
                        : "if %s has not restarted yet, set k3s.version: %s"
                                .formatted(
                                        servers.getFirst().name(),
                                        running.k3s(servers.getFirst())
                                                .map(Object::toString)
                                                .orElse(""));
        lines.add(
                "rollback: "
                        + before
                        + " again and apply; otherwise use `davit etcd restore --with-versions`,"
                        + " which loses the data written after the snapshot");
    }
}
