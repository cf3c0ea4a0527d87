package io.davit.controller.simulate;

import io.davit.common.ConfigYaml;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.VirtualIp;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.RoleInventory.BackendState;
import io.davit.controller.model.observed.RoleInventory.LoadBalancerState;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.ProbeCall;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What follows from the hosts' state: which etcd member serves, which server answers, which node is
 * ready. It also notes what must never happen.
 */
final class SimulatedWorld {

    private final Collection<SimulatedHost> hosts;

    private static final Pattern ENDPOINT = Pattern.compile("https://([0-9.]+):2379");

    private final List<String> violations = new ArrayList<>();

    /** Were away when etcd's members changed. */
    private final Set<SimulatedHost> unheard = new HashSet<>();

    private boolean bootstrapKey;

    final SimulatedApi api = new SimulatedApi();

    /** Addresses of machines that belong to somebody else. */
    final Set<String> takenAddresses = new HashSet<>();

    /** A firewall between the load balancers lets no VRRP through. */
    boolean vrrpDropped;

    /** The agent token as the datastore's copy of the users' file has it. */
    private String storedToken = "";

    /** By a test, through the API. */
    String written = "";

    private final SimulatedSnapshots snapshots = new SimulatedSnapshots();
    private String firstServer = "";
    private final Map<String, Set<String>> departing = new TreeMap<>();
    private final SimulatedNodes nodes;
    private final SimulatedVersions versions;
    private final SimulatedServerTokens tokens = new SimulatedServerTokens();
    private final SimulatedEtcd etcd;
    private final SimulatedReboots reboots;

    private final Map<String, String> names;

    SimulatedWorld(Collection<SimulatedHost> hosts, Map<String, String> nodeNames) {
        this.hosts = hosts;
        this.names = nodeNames;
        this.nodes = new SimulatedNodes(hosts, nodeNames, violations);
        this.versions = new SimulatedVersions(hosts, violations);
        this.etcd = new SimulatedEtcd(hosts, violations::add);
        this.reboots = new SimulatedReboots(hosts, this);
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    void departing(String role, Collection<String> names) {
        departing.put(role, Set.copyOf(names));
    }

    private Set<String> departing(String role) {
        return departing.getOrDefault(role, Set.of());
    }

    void violation(String what) {
        violations.add(what);
    }

    SimulatedServerTokens tokens() {
        return tokens;
    }

    SimulatedSnapshots snapshots() {
        return snapshots;
    }

    /** What etcd holds now. */
    SimulatedSnapshots.Data data() {
        return new SimulatedSnapshots.Data(
                written, bootstrapKey, storedToken, nodes.save(), tokens.save());
    }

    /** A member's unit starts, or starts again. */
    void etcdStarts(SimulatedHost host, String directory) {
        snapshots
                .begin(directory)
                .filter(start -> etcd.beginsWith(host, directory, start.parameters()))
                .ifPresent(start -> load(start.data()));
        etcd.starts(host, directory);
    }

    /** Everything is as in a snapshot; no server may run meanwhile. */
    private void load(SimulatedSnapshots.Data data) {
        hosts.stream()
                .filter(host -> host.runs("control-plane", "k3s") && !host.enrolment.retired())
                .forEach(host ->
                        violations.add(
                                host.address + " runs while the cluster's data are replaced"));
        versions.forget();
        written = data.written();
        bootstrapKey = data.bootstrapKey();
        storedToken = data.users();
        firstServer = "";
        nodes.load(data.nodes());
        tokens.load(data.tokens());
    }

    SimulatedVersions versions() {
        return versions;
    }

    SimulatedReboots reboots() {
        return reboots;
    }

    /** It has been found ready. */
    private void seen(SimulatedHost host) {
        versions.seen(host);
        reboots.seen(host);
    }

    /** The same, by what systemd says. */
    String seenActive(SimulatedHost host) {
        seen(host);
        return "active";
    }

    SimulatedEtcd etcd() {
        return etcd;
    }

    SimulatedNodes nodes() {
        return nodes;
    }

    /** A server does something to a Node object. */
    StepOutcome node(SimulatedHost server, AgentWork.RunAction work) {
        hosts.forEach(this::serverAnswers);
        nodes.register();
        return serverAnswers(server)
                ? api.holds(work).orElseGet(() -> nodes.act(work))
                : new StepOutcome.Failed("connection refused", List.of());
    }

    /** A server stops for good: nobody may be brought to it any more, and another must answer. */
    void serverLeaves(SimulatedHost server) {
        String name = nodeName(server);
        if (!serverAnswers(server)) {
            return;
        }
        if (hosts.stream().noneMatch(other -> other != server && serverAnswers(other))) {
            violations.add("the last server that answers leaves: " + name);
        }
        for (SimulatedHost balancer : hosts) {
            if (bringsClients(balancer) && knows(balancer, name)) {
                violations.add(
                        name + " leaves while " + balancer.address + " brings clients there");
            }
        }
    }

    /** One that leaves has let go of the virtual IP before anything else. */
    private boolean bringsClients(SimulatedHost balancer) {
        return balancer.connected
                && balancer.runs("load-balancer", "haproxy")
                && !departing("load-balancer")
                        .contains(names.getOrDefault(balancer.id.value(), ""));
    }

    /** Its configuration, as HAProxy read it last, has this backend. */
    private static boolean knows(SimulatedHost balancer, String server) {
        var config = balancer.role("load-balancer").slots.get("load-balancer.haproxy-config");
        return config != null
                && new String(config.content, StandardCharsets.UTF_8)
                        .contains("    server " + server + " ");
    }

    /** A role and all that it had goes. */
    void roleGoes(SimulatedHost host, String role, boolean wholeCluster) {
        boolean runs = host.role(role).units.values().stream().anyMatch(unit -> unit.started);
        boolean givenUp = !host.enrolment.approved(); // it runs on until somebody ends it there
        if (!wholeCluster
                && !givenUp
                && runs
                && (role.equals("control-plane") || role.equals("worker"))) {
            violations.add(role + " of " + host.address + " goes while it runs");
        }
        if (!wholeCluster && role.equals("etcd")) {
            etcd.roleGoes(host);
        }
    }

    /** A server's unit starts, or starts again. */
    void serverStarts(SimulatedHost host, boolean again, Map<String, String> parameters) {
        if (again) {
            behindItsBalancers(host);
        }
        tokens.starts(host);
        String token = agentToken(host, "control-plane", "control-plane.agent-token");
        storedToken = storedToken.isEmpty() ? token : storedToken;
        if (!token.equals(storedToken) && !"true".equals(parameters.get("users-anew"))) {
            violations.add(
                    host.address
                            + " would die at its next start: cred/passwd newer than datastore");
        }
        if (!bootstrapKey) {
            boolean another =
                    hosts.stream().anyMatch(h -> h != host && h.runs("control-plane", "k3s"));
            if (another || !firstServer.isEmpty() && !firstServer.equals(host.address)) {
                violations.add(
                        "a second server first-boots on an empty datastore: " + host.address);
            }
            firstServer = host.address;
        }
    }

    /** Its users' file is stored with the first server's start, and never again. */
    private static String agentToken(SimulatedHost host, String role, String slot) {
        var file = host.role(role).slots.get(slot);
        return file == null ? "" : new String(file.content, StandardCharsets.UTF_8);
    }

    /** While one restarts, every load balancer that runs must have it drained, and no other. */
    void behindItsBalancers(SimulatedHost server) {
        String name = nodeName(server);
        long servers =
                hosts.stream()
                        .filter(h -> h.runs("control-plane", "k3s") && !h.enrolment.retired())
                        .count();
        for (SimulatedHost balancer : hosts) {
            if (!bringsClients(balancer) || servers < 2) {
                continue;
            }
            var staying = new TreeSet<>(balancer.role("load-balancer").drained);
            staying.removeAll(departing("control-plane"));
            if (!staying.equals(Set.of(name))) {
                violations.add(
                        name
                                + " restarts while "
                                + balancer.address
                                + " has drained "
                                + balancer.role("load-balancer").drained);
            }
        }
    }

    /** A load balancer reads its configuration anew, and knows nothing of drains any more. */
    void balancerReloads(SimulatedHost.Role role) {
        role.drained.clear();
    }

    /** As its own configuration says. */
    private static String nodeName(SimulatedHost server) {
        var config = server.role("control-plane").slots.get("control-plane.config");
        return config == null
                ? ""
                : String.valueOf(
                        ConfigYaml.parse(new String(config.content, StandardCharsets.UTF_8))
                                .get("node-name"));
    }

    /** What a load balancer would say of the servers. */
    LoadBalancerState balancer(SimulatedHost.Role role) {
        var backends = new TreeMap<String, BackendState>();
        for (SimulatedHost server : hosts) {
            String name = nodeName(server);
            if (!name.isEmpty()) {
                String status =
                        role.maintenance.contains(name)
                                ? "MAINT"
                                : serverAnswers(server) ? "UP" : "DOWN";
                backends.put(
                        name, new BackendState(name, status, "", 0, role.drained.contains(name)));
            }
        }
        return new LoadBalancerState(true, "", backends);
    }

    private boolean backendUp(SimulatedHost balancer, String name) {
        return balancer.runs("load-balancer", "haproxy")
                && !balancer.role("load-balancer").drained.contains(name)
                && !balancer.role("load-balancer").maintenance.contains(name)
                && hosts.stream().anyMatch(h -> nodeName(h).equals(name) && serverAnswers(h));
    }

    boolean ready(SimulatedHost host, String unit) {
        return switch (unit) {
            case "etcd" -> etcd.has(host) && etcd.hasQuorum();
            case "k3s" -> serverAnswers(host);
            case "haproxy", "keepalived" -> host.runs("load-balancer", unit);
            default -> host.runs("worker", unit) && anyServer();
        };
    }

    boolean serverAnswers(SimulatedHost host) {
        boolean up =
                host.runs("control-plane", "k3s")
                        && etcd.databases.alarms().isEmpty() // K3s exits if it cannot write
                        && endpoints(host.role("control-plane").unit("k3s").read).stream()
                                .anyMatch(etcd::servesAt);
        if (up) {
            bootstrapKey = true;
        }
        return up;
    }

    /** The addresses of etcd in a server's configuration. */
    private static List<String> endpoints(Map<String, byte[]> files) {
        byte[] config = files.getOrDefault("control-plane.config", new byte[0]);
        return ENDPOINT.matcher(new String(config, StandardCharsets.UTF_8))
                .results()
                .map(it -> it.group(1))
                .toList();
    }

    /** A server may start at any moment, with what lies on its disk, and has to find etcd. */
    void needEndpoints() {
        if (!etcd.hasQuorum()) {
            return;
        }
        for (SimulatedHost host : hosts) {
            if (!host.connected) {
                unheard.add(host); // it is told of other members when somebody applies again
                continue;
            }
            if (!host.runs("control-plane", "k3s")) {
                continue;
            }
            var lost = endpointsWithoutMember(host);
            if (lost.isEmpty()) {
                unheard.remove(host);
            } else if (!unheard.contains(host)) {
                violations.add(host.address + " finds no member of etcd at " + lost);
            }
        }
    }

    /** Those that it has read, or would at its next start, if no member is at any of them. */
    private List<String> endpointsWithoutMember(SimulatedHost host) {
        var onDisk = new TreeMap<String, byte[]>();
        host.role("control-plane").slots.forEach((slot, file) -> onDisk.put(slot, file.content));
        return Stream.of(host.role("control-plane").unit("k3s").read, onDisk)
                .map(SimulatedWorld::endpoints) // none where somebody has deleted the file
                .filter(all -> !all.isEmpty() && all.stream().noneMatch(etcd::votesAt))
                .findFirst()
                .orElse(List.of());
    }

    private boolean anyServer() {
        return hosts.stream().anyMatch(this::serverAnswers);
    }

    ProbeReading probe(
            SimulatedHost host, String role, ProbeCall call, Map<String, String> nodeNames) {
        hosts.forEach(this::serverAnswers);
        if (anyServer()) {
            nodes.register();
        }
        if (call.probe().equals("storage")) {
            var storage = etcd.databases.probe(host);
            if (storage.ok()) {
                seen(host);
            }
            return storage;
        }
        if (call.probe().equals("health") && etcd.has(host) && !etcd.databases.alarms().isEmpty()) {
            String error = "GET /health answered 503: ALARM " + etcd.databases.alarms();
            return new ProbeReading(role, call.probe(), false, error, ProbeDetails.NONE);
        }
        boolean ok =
                switch (role + " " + call.probe()) {
                    case "host reaches" -> true;
                    case "host file-missing" ->
                            host.missingFiles.contains(call.args().getOrDefault("path", ""));
                    case "host address-taken" ->
                            takenAddresses.contains(call.args().getOrDefault("address", ""))
                                    || hosts.stream()
                                            .anyMatch(it -> it.runs("load-balancer", "keepalived"));
                    case "load-balancer virtual-ip" -> host.runs("load-balancer", "keepalived");
                    case "etcd health", "etcd member", "etcd numbers" -> etcd.serves(host);
                    case "etcd bootstrap-key" -> etcd.serves(host) && bootstrapKey;
                    case "control-plane ping", "control-plane readyz" -> serverAnswers(host);
                    case "control-plane node-ready", "control-plane node-registered" ->
                            serverAnswers(host)
                                    && (addons().hasNetwork()
                                            || call.probe().equals("node-registered"))
                                    && node(call.args().getOrDefault("name", ""), nodeNames);
                    case "control-plane node-version" ->
                            serverAnswers(host)
                                    && nodes.kubeletVersion(call.args().getOrDefault("name", ""))
                                            .equals(call.args().get("version"));
                    case "control-plane node-booted" ->
                            serverAnswers(host)
                                    && hosts.stream()
                                            .filter(it ->
                                                    call.args()
                                                            .getOrDefault("name", "")
                                                            .equals(nodeNames.get(it.id.value())))
                                            .anyMatch(it ->
                                                    !it.facts
                                                            .bootId()
                                                            .equals(call.args().get("before")));
                    case "control-plane local-data", "worker local-data", "etcd local-data" -> true;
                    case "control-plane node-states",
                            "control-plane node-page",
                            "control-plane workloads" ->
                            serverAnswers(host);
                    case "control-plane requested-apis",
                            "control-plane webhooks",
                            "control-plane packaged-charts",
                            "control-plane persistent-volumes",
                            "control-plane held-pods" ->
                            serverAnswers(host) && !api.refuses(call);
                    case "control-plane workload" -> serverAnswers(host) && api.isWell(call);
                    case "control-plane kubelet" -> host.runs("control-plane", "k3s");
                    case "load-balancer backends" ->
                            host.runs("load-balancer", "haproxy") && anyServer();
                    case "etcd log",
                            "control-plane log",
                            "worker log",
                            "load-balancer log",
                            "load-balancer keepalived-log" ->
                            true;
                    case "worker kubelet" -> host.runs("worker", "k3s-agent");
                    case "worker endpoint" -> anyServer();
                    case "load-balancer haproxy-serving" -> host.runs("load-balancer", "haproxy");
                    case "load-balancer keepalived-serving" ->
                            host.runs("load-balancer", "keepalived");
                    case "load-balancer lb-backend-up" ->
                            backendUp(host, call.args().getOrDefault("server", ""));
                    default -> throw new IllegalArgumentException("no probe " + role + "." + call);
                };
        if (ok && Set.of("readyz", "health", "haproxy-serving").contains(call.probe())) {
            seen(host);
        }
        return new ProbeReading(
                role,
                call.probe(),
                ok,
                ok ? "" : api.refuses(call) ? api.error : error(host, call),
                switch (call.probe()) {
                    case "member" -> etcd.reading(host);
                    case "log" ->
                            new ProbeDetails.LogLines(
                                    !host.role(role).damaged
                                            ? List.of()
                                            : List.of(
                                                    role.equals("etcd")
                                                            ? "panic: failed to open database"
                                                            : "containerd exited"));
                    case "virtual-ip" -> virtualIp(host);
                    case "node-states", "node-page" -> api.nodes(nodes.all(), call);
                    case "local-data" ->
                            new ProbeDetails.LocalData(
                                    role.equals("etcd") ? List.of() : host.userData, "");
                    case "workloads" ->
                            api.systemWorkloads(
                                    host.unit(role, "k3s").map(it -> it.program).orElse(""));
                    default -> api.details(call);
                });
    }

    private String error(SimulatedHost host, ProbeCall call) {
        String node = call.args().getOrDefault("name", "");
        boolean missing =
                call.probe().equals("node-ready")
                        && serverAnswers(host)
                        && nodes.find(node).isEmpty();
        return missing ? "GET /api/v1/nodes/" + node + " answered 404" : "connection refused";
    }

    /** The first that runs has it; where they do not hear each other, each of them. */
    private ProbeDetails virtualIp(SimulatedHost host) {
        var running = hosts.stream().filter(it -> it.runs("load-balancer", "keepalived")).toList();
        boolean held = running.contains(host) && (vrrpDropped || running.getFirst() == host);
        var config = host.role("load-balancer").slots.get("load-balancer.keepalived-config");
        var found =
                Pattern.compile("virtual_ipaddress \\{\\s+([0-9.]+)")
                        .matcher(
                                config == null
                                        ? ""
                                        : new String(config.content, StandardCharsets.UTF_8));
        return new VirtualIp(found.find() ? found.group(1) : "", held);
    }

    private boolean node(String name, Map<String, String> nodeNames) {
        return nodes.find(name).isPresent()
                && hosts.stream()
                        .filter(host -> name.equals(nodeNames.get(host.id.value())))
                        .anyMatch(host ->
                                host.runs("control-plane", "k3s")
                                        || host.runs("worker", "k3s-agent"));
    }

    SimulatedAddons addons() {
        return nodes.addons;
    }
}
