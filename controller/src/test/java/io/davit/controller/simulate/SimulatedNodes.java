package io.davit.controller.simulate;

import io.davit.common.HostId;
import io.davit.common.LabelsAndTaints;
import io.davit.common.NodeState;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.plan.step.AgentWork.RunAction;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The Node objects. One comes to be when its k3s runs; it stays when that ends, until somebody
 * deletes it. Called with the fleet's lock held.
 */
final class SimulatedNodes {
    final SimulatedAddons addons = new SimulatedAddons();

    private final Collection<SimulatedHost> hosts;
    private final Map<String, String> names;
    private final List<String> violations;
    private final Map<String, NodeState> nodes = new TreeMap<>();

    /** By node: K3s refuses who comes with another one. */
    private final Map<String, String> passwords = new TreeMap<>();

    /**
     * By HostId, how often k3s had been started when its node was deleted: it takes another start.
     */
    private final Map<String, Integer> deletedAt = new TreeMap<>();

    /** Nodes without Pods, until they take some again. */
    private final Set<String> emptied = new TreeSet<>();

    private int made;

    /**
     * @param names node name by HostId
     */
    SimulatedNodes(
            Collection<SimulatedHost> hosts, Map<String, String> names, List<String> violations) {
        this.hosts = hosts;
        this.names = names;
        this.violations = violations;
    }

    /** As etcd holds them. */
    record Saved(Map<String, NodeState> nodes, Map<String, String> passwords) {}

    Saved save() {
        return new Saved(new TreeMap<>(nodes), new TreeMap<>(passwords));
    }

    /** They are those of a snapshot; who runs since before registers when its k3s starts again. */
    void load(Saved saved) {
        nodes.clear();
        nodes.putAll(saved.nodes());
        passwords.clear();
        passwords.putAll(saved.passwords());
        hosts.stream()
                .filter(SimulatedNodes::runs)
                .forEach(h -> deletedAt.put(h.id.value(), starts(h)));
    }

    void register() {
        for (SimulatedHost host : hosts) {
            if (starts(host) == 0) {
                deletedAt.remove(host.id.value()); // its role has gone, and the count with it
            }
            var name = Optional.ofNullable(names.get(host.id.value()));
            if (name.isPresent()
                    && runs(host)
                    && !host.enrolment.retired() // it has another password, or an old token
                    && starts(host) > deletedAt.getOrDefault(host.id.value(), 0)) {
                String owner = passwords.computeIfAbsent(name.get(), _ -> host.password());
                // a server lets itself in (K3s, pkg/nodepassword/validate.go)
                if (!owner.equals(host.password()) && !host.runs("control-plane", "k3s")) {
                    violations.add("k3s started with another password as the node " + name.get());
                }
                nodes.computeIfAbsent(
                        name.get(),
                        _ -> new NodeState(name.get(), "uid-" + ++made, false, "", "", "", ""));
            }
        }
    }

    private static int starts(SimulatedHost host) {
        return host.unit("control-plane", "k3s").map(unit -> unit.starts).orElse(0)
                + host.unit("worker", "k3s-agent").map(unit -> unit.starts).orElse(0);
    }

    /** k3s ends no container when its unit stops; the removal of its role does. */
    private static boolean mayHaveContainers(SimulatedHost host) {
        return host.connected
                && starts(host) > 0
                && Stream.of("control-plane", "worker").anyMatch(role -> host.role(role).installed);
    }

    private static boolean runs(SimulatedHost host) {
        return host.runs("control-plane", "k3s") || host.runs("worker", "k3s-agent");
    }

    Optional<NodeState> find(String name) {
        return Optional.ofNullable(nodes.get(name));
    }

    List<NodeState> all() {
        return nodes.values().stream().map(this::withReady).toList();
    }

    /** A kubelet that does not run has been silent for long enough. */
    private NodeState withReady(NodeState node) {
        boolean runs =
                hosts.stream()
                        .anyMatch(host ->
                                node.name().equals(names.get(host.id.value())) && runs(host));
        return new NodeState(
                node.name(),
                node.uid(),
                node.unschedulable(),
                node.cordonedBy(),
                node.labelsAndTaints(),
                !runs ? "Unknown" : addons.hasNetwork() ? "True" : "False",
                kubeletVersion(node.name()));
    }

    /** As it was told when k3s started there last; of two machines by the one that runs. */
    String kubeletVersion(String name) {
        return hosts.stream()
                .filter(host -> name.equals(names.get(host.id.value())))
                .sorted(Comparator.comparing(host -> !runs(host) || host.enrolment.retired()))
                .flatMap(host ->
                        Stream.concat(
                                host.unit("control-plane", "k3s").stream(),
                                host.unit("worker", "k3s-agent").stream()))
                .map(unit -> unit.program)
                .findFirst()
                .orElse("");
    }

    void delete(String name) {
        nodes.remove(name);
        passwords.remove(name);
        hosts.stream()
                .filter(h -> name.equals(names.get(h.id.value())) && runs(h))
                .forEach(h -> deletedAt.put(h.id.value(), starts(h)));
    }

    /** Nothing runs there but what belongs to the node; also where there is none. */
    boolean isEmptied(SimulatedHost host) {
        String name = names.getOrDefault(host.id.value(), "");
        return !nodes.containsKey(name) || emptied.contains(name);
    }

    /** Whose password K3s keeps for this node. */
    Optional<HostId> passwordOf(String name) {
        return Optional.ofNullable(passwords.get(name))
                .map(password -> new HostId(password.substring(0, password.indexOf('/'))));
    }

    void cordon(String name) {
        nodes.computeIfPresent(
                name,
                (_, node) ->
                        new NodeState(
                                name,
                                node.uid(),
                                true,
                                node.cordonedBy(),
                                node.labelsAndTaints(),
                                "",
                                ""));
    }

    void unmark(String name) {
        nodes.computeIfPresent(
                name,
                (_, node) ->
                        new NodeState(
                                name,
                                node.uid(),
                                node.unschedulable(),
                                node.cordonedBy(),
                                LabelsAndTaints.DIFFERENT,
                                "",
                                ""));
    }

    StepOutcome act(RunAction work) {
        String name = work.args().getOrDefault("name", "");
        if (work.action().equals("node-forget-password")) {
            passwords.remove(name);
            hosts.stream()
                    .filter(h -> name.equals(names.get(h.id.value())) && h.connected && runs(h))
                    .forEach(h -> passwords.put(name, h.password()));
            return new StepOutcome.Changed(work.action());
        }
        var node = find(name);
        boolean labels = work.action().equals("node-label");
        if (node.isEmpty()) {
            return labels
                    ? new StepOutcome.Failed("there is no node " + name + " yet", List.of())
                    : new StepOutcome.Unchanged();
        }
        String uid = work.args().getOrDefault("uid", "");
        if (!node.get().uid().equals(uid) && !(labels && uid.isEmpty())) {
            return new StepOutcome.Stale("stale, plan again: node " + name);
        }
        String by = work.args().getOrDefault("by", "");
        switch (work.action()) {
            case "node-cordon" ->
                    nodes.put(
                            name,
                            new NodeState(
                                    name,
                                    node.get().uid(),
                                    true,
                                    by,
                                    node.get().labelsAndTaints(),
                                    "",
                                    ""));
            case "node-uncordon" -> {
                emptied.remove(name);
                nodes.put(
                        name,
                        new NodeState(
                                name,
                                node.get().uid(),
                                false,
                                "",
                                node.get().labelsAndTaints(),
                                "",
                                ""));
            }
            case "node-drain", "node-evict" -> {
                emptied.add(name);
                if (!node.get().unschedulable()) {
                    violations.add("node " + name + " is drained and not cordoned");
                }
            }
            case "node-delete" -> {
                if (hosts.stream()
                        .filter(h -> !h.enrolment.retired()) // it runs on whatever is done here
                        .anyMatch(h ->
                                name.equals(names.get(h.id.value())) && mayHaveContainers(h))) {
                    violations.add("node " + name + " is deleted while containers may run there");
                }
                if (hosts.stream()
                        .filter(h -> !h.enrolment.retired())
                        .anyMatch(h ->
                                name.equals(names.get(h.id.value())) && h.connected && runs(h))) {
                    violations.add("node " + name + " is deleted while it runs");
                }
                delete(name);
            }
            case "node-label" -> {
                var wanted =
                        LabelsAndTaints.parse(work.args().getOrDefault("labels-and-taints", ""));
                var was = node.get();
                nodes.put(
                        name,
                        new NodeState(
                                name,
                                was.uid(),
                                was.unschedulable(),
                                was.cordonedBy(),
                                wanted.digest(),
                                "",
                                ""));
            }
            default -> throw new IllegalArgumentException("no action " + work.action());
        }
        return new StepOutcome.Changed(work.action());
    }
}
