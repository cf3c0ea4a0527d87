package io.davit.controller.plan.rollout;

import io.davit.common.NodeState;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.FirstServer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * When k3s may get another version, judged by what runs and not by what was accepted: an upgrade
 * may have stopped anywhere.
 *
 * <ol>
 *   <li>Up, and one minor version at a time. Down within a minor version, and to the one before
 *       only while no server has run the newer: what an API server has written, that of an older
 *       minor version may not know.
 *   <li>No kubelet newer than an API server, nor more than three minor versions older.
 *   <li>All servers are here; and before the first restart all nodes are well.
 * </ol>
 *
 * @see <a href="https://kubernetes.io/releases/version-skew-policy/">Kubernetes' version skew
 *     policy</a>
 */
public final class K3sUpgradeRules {

    /** How many minor versions a kubelet may be older than an API server. */
    private static final int OLDEST_KUBELET = 3;

    private static final String ONLY_WHERE =
            "the host is offline; changing the K3s version requires ";

    private final PlanContext context;
    private final PlanBuilder draft;
    private final RunningVersions running;
    private final K3sVersion wanted;

    private K3sUpgradeRules(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.draft = draft;
        this.running = new RunningVersions(context);
        this.wanted = context.spec().k3sVersion();
    }

    public static void check(PlanContext context, PlanBuilder draft) {
        new K3sUpgradeRules(context, draft).check();
    }

    private void check() {
        heldWorkers();
        var servers = servers();
        if (servers.isEmpty()
                || context.isRestoring()
                || !(context.record().firstServer() instanceof FirstServer.Started)) {
            return; // nothing serves that could be worse afterwards
        }
        var oldest = servers.firstEntry();
        var newest = servers.lastEntry();
        if (K3sMinor.of(newest.getKey()).compareTo(K3sMinor.of(wanted)) > 0) {
            draft.block(back(newest.getKey(), newest.getValue()));
        } else if (oldest.getKey().minor() + 1 < wanted.minor()) {
            draft.block(leap(oldest.getKey(), oldest.getValue()));
        } else if (context.touched().stream().anyMatch(running::isOtherK3s)) {
            skew();
            if (context.touched().stream().anyMatch(running::isOlderK3s)) {
                awayServers();
            }
            leavingServers(newest.getKey());
            // one that is away may have begun
            if (newest.getKey().compareTo(wanted) < 0
                    && context.hosts(Role.CONTROL_PLANE).stream().allMatch(BoundHost::here)) {
                wellBefore(newest.getKey());
            }
        }
    }

    /** Of a version that others come before: nodes that nobody upgrades until then. */
    static void checkLater(PlanContext context, PlanBuilder draft) {
        var rules = new K3sUpgradeRules(context, draft);
        rules.heldWorkers();
        context.nodes().stream()
                .flatMap(nodes -> nodes.values().stream())
                .filter(node ->
                        Optional.ofNullable(context.hosts().get(node.name()))
                                .filter(BoundHost::here)
                                .isEmpty())
                .forEach(node ->
                        K3sVersion.parse(node.kubeletVersion())
                                .ifPresent(it -> rules.skew(node.name(), it)));
    }

    private void heldWorkers() {
        var held = context.spec().workerVersion();
        if (held.minor() + OLDEST_KUBELET < wanted.minor()) {
            draft.block(
                    Blocker.of(
                            "workers cannot stay at %s, which is more than three minor versions older than %s"
                                    .formatted(held, wanted),
                            "set upgrade.holdWorkersAt to a newer version, or remove the field"));
        } else if (context.spec().holdsWorkers()) {
            draft.warn(
                    "workers stay at %s until you remove upgrade.holdWorkersAt from the spec"
                            .formatted(held));
        }
    }

    /** Those that are known to have run k3s, also if they leave: one host by version. */
    private TreeMap<K3sVersion, String> servers() {
        var versions = new TreeMap<K3sVersion, String>();
        var servers = new ArrayList<>(context.hosts(Role.CONTROL_PLANE));
        servers.addAll(context.leaving(Role.CONTROL_PLANE));
        for (BoundHost server : servers) {
            running.k3s(server).ifPresent(it -> versions.putIfAbsent(it, server.name()));
        }
        return versions;
    }

    private Blocker back(K3sVersion newest, String server) {
        return Blocker.of(
                "cannot downgrade K3s to %s: %s has run %s, and the older version may not be able to read the data that the newer version wrote to etcd"
                        .formatted(wanted, server, newest),
                "set k3s.version: %s in the spec; to roll back to an older version and its data, run `davit etcd restore SNAPSHOT --with-versions`"
                        .formatted(newest));
    }

    private Blocker leap(K3sVersion oldest, String server) {
        var between =
                IntStream.range(oldest.minor() + 1, wanted.minor())
                        .mapToObj(minor -> new K3sMinor(wanted.major(), minor).toString())
                        .toList();
        return Blocker.of(
                "K3s must be upgraded one minor version at a time: cannot go directly from %s (running on %s) to %s, because there %s %s in between"
                        .formatted(
                                oldest,
                                server,
                                wanted,
                                between.size() == 1 ? "is" : "are",
                                String.join(", ", between)),
                "first set k3s.version: %s.x+k3s1 in the spec, using the newest patch that `davit versions` lists, and apply"
                        .formatted(between.getFirst()));
    }

    /** Nodes that this plan leaves as they are, or upgrades last. */
    private void skew() {
        context.nodes()
                .ifPresent(nodes ->
                        nodes.values()
                                .forEach(node ->
                                        K3sVersion.parse(node.kubeletVersion())
                                                .ifPresent(it -> skew(node.name(), it))));
    }

    private void skew(String node, K3sVersion kubelet) {
        boolean upgraded = Optional.ofNullable(context.hosts().get(node)).isPresent();
        if (kubelet.minor() + OLDEST_KUBELET < wanted.minor()) {
            draft.block(
                    Blocker.of(
                                    "the node's kubelet is %s, which is more than three minor versions older than %s"
                                            .formatted(kubelet, wanted),
                                    "upgrade the node to the servers' current version first, or"
                                            + " remove it from the cluster")
                            .at(node));
        } else if (!upgraded && kubelet.minor() > wanted.minor()) {
            draft.block(
                    Blocker.of(
                                    "the node's kubelet is %s, which would be newer than the API servers"
                                            .formatted(kubelet),
                                    "remove the node from the cluster with `kubectl delete node "
                                            + node
                                            + "`")
                            .at(node));
        }
    }

    /** One that comes back would have an API server that is older than kubelets. */
    private void awayServers() {
        context.missed(Role.CONTROL_PLANE, ONLY_WHERE + "all servers to be online")
                .forEach(draft::block);
    }

    /** They serve until workers are done, and would be older than the kubelets by then. */
    private void leavingServers(K3sVersion newest) {
        context.leaving(Role.CONTROL_PLANE).stream()
                .filter(BoundHost::here)
                .forEach(host ->
                        running.k3s(host)
                                .filter(it -> it.minor() < wanted.minor())
                                .ifPresent(it -> draft.block(leavesTooOld(host, it, newest))));
    }

    private static Blocker leavesTooOld(BoundHost host, K3sVersion its, K3sVersion newest) {
        return Blocker.of(
                        "this server is being removed and runs %s, and a newer kubelet must not connect to it"
                                .formatted(its),
                        its.minor() == newest.minor()
                                ? "first apply with k3s.version: %s to remove this server, then upgrade"
                                        .formatted(newest)
                                : "put this host back into the spec until the upgrade has finished")
                .at(host.name(), Role.CONTROL_PLANE.text());
    }

    /** Later it is the upgrade's own work that is not finished. */
    private void wellBefore(K3sVersion ofServers) {
        context.missed(Role.ETCD, ONLY_WHERE + "all etcd members to be online")
                .forEach(draft::block);
        if (context.nodes().isEmpty()) {
            draft.block(
                    Blocker.of(
                            "no control-plane host reports the status of the nodes; changing the"
                                    + " K3s version requires a healthy cluster",
                            "repair the control plane first (see `davit status`); apply with k3s.version: %s before you upgrade"
                                    .formatted(ofServers)));
            return;
        }
        for (BoundHost host : context.touched()) {
            if (host.isNode() && host.here() && running.k3s(host).isPresent()) {
                whyNotWell(host).ifPresent(why -> draft.block(notWell(host, why, ofServers)));
            }
        }
        String cordoned =
                context.nodes().stream()
                        .flatMap(nodes -> nodes.values().stream())
                        .filter(node -> node.unschedulable() && node.cordonedBy().isEmpty())
                        .map(NodeState::name)
                        .collect(Collectors.joining(", "));
        if (!cordoned.isEmpty()) {
            draft.warn(
                    "these nodes are already cordoned; they are upgraded too and stay cordoned: "
                            + cordoned);
        }
    }

    private static Blocker notWell(BoundHost host, String why, K3sVersion ofServers) {
        return Blocker.of(
                        why + "; changing the K3s version requires a healthy cluster",
                        "run `davit why %s` for details. Then either start K3s on the host (apply with k3s.version: %s first, and change the version afterwards), or remove the host: %s"
                                .formatted(host.name(), ofServers, wayOut(host)))
                .at(host.name());
    }

    private static String wayOut(BoundHost host) {
        return host.spec().pool().isPresent()
                ? "run `davit hosts remove " + host.name() + "`"
                : "delete it from the spec and apply";
    }

    private Optional<String> whyNotWell(BoundHost host) {
        if (host.k3s().filter(UnitState::running).isEmpty()) {
            return Optional.of("K3s is not running on the host");
        }
        boolean none = context.spec().leavesCniToUser();
        var fine = none ? List.of("True", "False", "") : List.of("True", "");
        return context.node(host.name())
                .map(node -> fine.contains(node.ready()) ? "" : "the node is not Ready")
                .or(() -> Optional.of("the host has no Node object"))
                .filter(why -> !why.isEmpty());
    }

    /** Members of a pool come at any time, also while servers are of two versions. */
    public static void checkJoining(PlanContext context, PlanBuilder draft) {
        var running = new RunningVersions(context);
        var wanted = K3sMinor.of(context.spec().workerVersion());
        var older =
                context.hosts(Role.CONTROL_PLANE).stream()
                        .filter(server ->
                                running.k3s(server)
                                        .filter(it -> K3sMinor.of(it).compareTo(wanted) < 0)
                                        .isPresent())
                        .min(Comparator.comparing(BoundHost::name));
        older.ifPresent(server ->
                context.touched().stream()
                        .filter(host -> running.k3s(host).isEmpty())
                        .forEach(host ->
                                draft.block(
                                        Blocker.of(
                                                        "server %s still runs %s, so a node with a newer kubelet cannot join"
                                                                .formatted(
                                                                        server.name(),
                                                                        running.k3s(server)
                                                                                .map(
                                                                                        Object
                                                                                                ::toString)
                                                                                .orElse("")),
                                                        "finish the upgrade first with `davit"
                                                                + " apply`")
                                                .at(host.name()))));
    }
}
