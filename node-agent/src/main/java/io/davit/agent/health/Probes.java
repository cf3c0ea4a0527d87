package io.davit.agent.health;

import io.davit.agent.profile.Action;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.profile.Probe;
import io.davit.agent.system.HostSystem;
import io.davit.agent.system.LocalSocket;
import io.davit.agent.system.Printable;
import io.davit.common.Names;
import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the probes of all profiles. */
public final class Probes {

    private static final Duration LONGEST = Duration.ofSeconds(30);
    private static final int LOG_LINES = 8;
    private static final Duration REACH = Duration.ofSeconds(3);

    private final Catalogue catalogue;
    private final HostSystem system;
    private final Etcd etcd;
    private final K3sProbes k3s;
    private final SystemWorkloads workloads;

    public Probes(Catalogue catalogue, HostSystem system) {
        this.catalogue = catalogue;
        this.system = system;
        this.etcd = new Etcd(system.files(), system.processes());
        this.k3s = new K3sProbes(system.files(), system.kubeApi());
        this.workloads = new SystemWorkloads(system.clock());
    }

    /** One reading. Unknown names and bad arguments are readings too: not ok, with the reason. */
    public ProbeReading read(String role, ProbeCall call, Duration deadline)
            throws InterruptedException {
        try {
            var probe =
                    catalogue
                            .profile(role)
                            .flatMap(profile -> profile.probe(call.getProbe()))
                            .orElseThrow(() ->
                                    new ProbeFailedException(
                                            "role %s has no probe \"%s\""
                                                    .formatted(
                                                            Names.printable(role),
                                                            Names.printable(call.getProbe()))));
            check(probe.arguments(), call.getArgsMap());
            return ProbeReading.ok(ask(probe, call.getArgsMap(), bounded(deadline)));
        } catch (ProbeFailedException e) {
            return new ProbeReading(false, oneLine(e), e.details());
        } catch (IOException e) {
            return ProbeReading.failed(oneLine(e));
        }
    }

    private static Duration bounded(Duration deadline) {
        if (deadline.isZero() || deadline.isNegative()) {
            return Duration.ofSeconds(5);
        }
        return deadline.compareTo(LONGEST) > 0 ? LONGEST : deadline;
    }

    private static void check(Map<String, Pattern> grammars, Map<String, String> arguments)
            throws ProbeFailedException {
        if (!grammars.keySet().equals(arguments.keySet())) {
            throw new ProbeFailedException(
                    "expected the arguments %s".formatted(new TreeMap<>(grammars).keySet()));
        }
        for (var argument : arguments.entrySet()) {
            Pattern grammar = grammars.get(argument.getKey());
            if (grammar == null || !grammar.matcher(argument.getValue()).matches()) {
                throw new ProbeFailedException(
                        "argument %s has the invalid value \"%s\""
                                .formatted(
                                        argument.getKey(), Names.printable(argument.getValue())));
            }
        }
    }

    private ProbeDetails ask(Probe probe, Map<String, String> arguments, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        String address = arguments.getOrDefault("address", "");
        String port = arguments.getOrDefault("port", "");
        String page = arguments.getOrDefault("page", "");
        return switch (probe) {
            case Probe.Reaches _ -> {
                if (Integer.parseInt(port) > 65535) {
                    throw new ProbeFailedException("invalid port " + port);
                }
                system.network().reach(address, Integer.parseInt(port), shorter(REACH, deadline));
                yield ProbeDetails.NONE;
            }
            case Probe.Taken _ -> {
                if (!system.network().isTaken(address)) {
                    throw new ProbeFailedException("no host responds at " + address);
                }
                yield ProbeDetails.NONE;
            }
            case Probe.FileMissing _ ->
                    MissingFile.check(arguments.getOrDefault("path", ""), system.files());
            case Probe.LoopbackGet get -> loopback(get, deadline);
            case Probe.EtcdMember _ -> member(deadline);
            case Probe.EtcdStorage _ -> new EtcdDatabase(system).probe(deadline);
            case Probe.EtcdKey key -> {
                if (!etcd.hasKey(etcd.ownEndpoint(), key.prefix(), deadline)) {
                    throw new ProbeFailedException("etcd has no key " + key.prefix() + "…");
                }
                yield ProbeDetails.NONE;
            }
            case Probe.UnitActive active -> active(active.unit());
            case Probe.HaproxyServing serving -> {
                active(serving.unit());
                ask(serving.socket(), Haproxy.INFO, deadline);
                yield ProbeDetails.NONE;
            }
            case Probe.HaproxyServer server ->
                    server(server, arguments.getOrDefault("server", ""), deadline);
            case Probe.TlsGet get -> k3s.tlsGet(get, deadline);
            case Probe.ApiChecks checks -> k3s.checks(checks, deadline);
            case Probe.Node node -> k3s.node(node, arguments.getOrDefault("name", ""), deadline);
            case Probe.NodeVersion _ ->
                    k3s.nodeVersion(
                            arguments.getOrDefault("name", ""),
                            arguments.getOrDefault("version", ""),
                            deadline);
            case Probe.NodeBooted _ ->
                    k3s.nodeBooted(
                            arguments.getOrDefault("name", ""),
                            arguments.getOrDefault("before", ""),
                            deadline);
            case Probe.K3sEndpoint endpoint ->
                    k3s.endpoint(endpoint.tokenFile(), address, port, deadline);
            case Probe.EtcdNumbers _ -> EtcdNumbers.read(deadline);
            case Probe.HaproxyBackends backends -> backends(backends, deadline);
            case Probe.UnitLog log ->
                    new ProbeDetails.LogLines(system.systemd().log(log.unit(), LOG_LINES));
            case Probe.VirtualIp virtual -> VirtualIp.read(virtual, system);
            case Probe.OwnNode own -> k3s.ownNode(own.configFile(), deadline);
            case Probe.Nodes _ -> NodeLists.conditions(reader(deadline));
            case Probe.NodeStates _ -> NodeLists.all(reader(deadline));
            case Probe.NodePage _ -> NodeLists.page(reader(deadline), page);
            case Probe.PersistentVolumes _ -> PersistentVolumes.page(reader(deadline), page);
            case Probe.LocalData data ->
                    LocalData.page(data.places(), page, system.files(), system.clock(), deadline);
            case Probe.Workload _ -> NamedWorkload.read(system.kubeApi(), arguments, deadline);
            case Probe.Workloads _ -> workloads.read(reader(deadline));
            case Probe.RequestedApis _ -> RequestedApis.read(system.kubeApi(), deadline);
            case Probe.Webhooks _ -> AdmissionWebhooks.read(reader(deadline));
            case Probe.PackagedCharts _ -> PackagedCharts.read(reader(deadline));
            case Probe.HeldPods _ ->
                    HeldPods.read(reader(deadline), arguments.getOrDefault("name", ""));
            case Probe.OwnEndpoint own ->
                    k3s.ownEndpoint(own.configFile(), own.tokenFile(), deadline);
        };
    }

    private ApiReader reader(Duration deadline) {
        return new ApiReader(system.kubeApi(), system.clock(), deadline);
    }

    private ProbeDetails active(String unit)
            throws ProbeFailedException, IOException, InterruptedException {
        String state = system.systemd().unit(unit).activeState();
        if (!state.equals("active")) {
            throw new ProbeFailedException("unit %s is %s".formatted(unit, state));
        }
        return ProbeDetails.NONE;
    }

    private String ask(String socket, Action.Question question, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        String answer = LocalSocket.ask(system.files().resolve(socket), question.line(), deadline);
        if (answer.isBlank()) {
            throw new ProbeFailedException(socket + " gave an empty answer");
        }
        return answer;
    }

    private ProbeDetails server(Probe.HaproxyServer probe, String name, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        var server =
                Haproxy.servers(ask(probe.socket(), Haproxy.STAT, deadline), probe.backend())
                        .stream()
                        .filter(it -> it.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                new ProbeFailedException(
                                        "backend %s has no server %s"
                                                .formatted(probe.backend(), name)));
        if (!server.up()) {
            throw new ProbeFailedException(
                    "%s/%s is %s (%s), %d sessions"
                            .formatted(
                                    probe.backend(),
                                    name,
                                    server.status(),
                                    server.check(),
                                    server.sessions()));
        }
        return ProbeDetails.NONE;
    }

    private ProbeDetails backends(Probe.HaproxyBackends probe, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        var servers = Haproxy.servers(ask(probe.socket(), Haproxy.STAT, deadline), probe.backend());
        var details =
                new ProbeDetails.Backend(servers.stream().map(Haproxy.Server::details).toList());
        if (servers.stream().noneMatch(Haproxy.Server::up)) {
            String said =
                    servers.stream()
                            .map(it -> "%s=%s %s".formatted(it.name(), it.status(), it.check()))
                            .map(String::strip)
                            .collect(Collectors.joining(", ", "{", "}"));
            throw new ProbeFailedException(
                    "no API server passes the HAProxy health check (backend %s): %s"
                            .formatted(probe.backend(), said),
                    details);
        }
        return details;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static ProbeDetails loopback(Probe.LoopbackGet get, Duration deadline)
            throws ProbeFailedException, IOException {
        var answer = LocalHttp.get("http://127.0.0.1:" + get.port() + get.path(), deadline);
        if (answer.status() != 200 || !answer.body().contains(get.expected())) {
            throw new ProbeFailedException(
                    "GET %s answered %d: %s"
                            .formatted(
                                    get.path(),
                                    answer.status(),
                                    Printable.line(answer.body().strip(), 200)));
        }
        return ProbeDetails.NONE;
    }

    private ProbeDetails member(Duration deadline) throws IOException, InterruptedException {
        String own = etcd.ownEndpoint();
        var status = etcd.status(own, deadline);
        return new ProbeDetails.EtcdMember(
                status.memberId(),
                status.leaderId(),
                status.learner(),
                status.raftIndex(),
                status.databaseBytes(),
                servesRead(own, deadline),
                etcd.members(own, deadline).stream()
                        .map(it -> new ProbeDetails.ListedMember(it.id(), it.name(), it.learner()))
                        .toList(),
                status.downgradeTo());
    }

    private boolean servesRead(String endpoint, Duration deadline) throws InterruptedException {
        try {
            etcd.read(endpoint, deadline);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static String oneLine(Exception e) {
        String message = e.getMessage();
        return Printable.line(
                message == null ? e.getClass().getSimpleName() : message.replace('\n', ' '), 300);
    }
}
