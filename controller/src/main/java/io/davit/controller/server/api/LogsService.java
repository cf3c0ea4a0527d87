package io.davit.controller.server.api;

import io.davit.common.HostId;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.HostLogs;
import io.davit.controller.model.spec.Role;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.LogsGrpc;
import io.davit.proto.operator.v1.ReadLogsRequest;
import io.davit.proto.operator.v1.ReadLogsResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Serves the logs of the agent and of the services that Davit runs on a host. */
public final class LogsService extends LogsGrpc.LogsImplBase {

    private static final String AGENT = "davit-agent";
    private static final int MOST_TAIL = 10_000;
    private static final int LONGEST_CURSOR = 256;

    private final Hosts hosts;
    private final AcceptedClusters clusters;
    private final HostLogs logs;

    public LogsService(Hosts hosts, AcceptedClusters clusters, HostLogs logs) {
        this.hosts = hosts;
        this.clusters = clusters;
        this.logs = logs;
    }

    /** A host, with its place in a cluster if it has one. */
    private record Target(HostRecord record, Optional<HostBinding> place) {

        String name() {
            return place.map(HostBinding::name).orElse(record.description().hostname());
        }

        String uniqueName() {
            return place.map(it -> it.cluster() + "/" + it.name())
                    .orElse(record.id().substring(0, 12));
        }

        boolean matches(String given) {
            return Hosts.isIdPrefix(given, record.id())
                    || place.map(it -> it.isNamed(given)).orElse(given.equals(name()));
        }
    }

    @Override
    public void read(ReadLogsRequest request, StreamObserver<ReadLogsResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    check(request);
                    Target host = find(request.getHost());
                    var query =
                            new HostLogs.Query(
                                    units(host, request.getUnit()),
                                    request.getCursor(),
                                    request.getTail(),
                                    Duration.ofSeconds(request.getSince().getSeconds()));
                    return page(host, query);
                });
    }

    private static void check(ReadLogsRequest request) {
        if (request.getTail() < 0 || request.getTail() > MOST_TAIL) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot read %s log lines: the limit is 10,000"
                            .formatted(Integer.toUnsignedString(request.getTail())),
                    "request fewer lines, or run journalctl on the host");
        }
        if (request.getCursor().length() > LONGEST_CURSOR) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot read logs: the field cursor is too long",
                    "use the cursor from the previous response, or leave it empty");
        }
        if (request.getSince().getSeconds() < 0) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot read logs: the field since is negative; expected a duration such as"
                            + " 10m");
        }
    }

    /** Hosts in no cluster are visible only to operators with rights in all clusters. */
    private Target find(String given) {
        var actor = Peer.current().actor();
        var places = hosts.bindings();
        List<Target> visible =
                hosts.all().stream()
                        .filter(host -> host.state() != HostState.BANNED)
                        .map(host -> new Target(host, Optional.ofNullable(places.get(host.id()))))
                        .filter(host ->
                                host.place()
                                        .map(it -> actor.sees(it.cluster()))
                                        .orElse(actor.clusters().isEmpty()))
                        .toList();
        List<Target> found = visible.stream().filter(host -> host.matches(given)).toList();
        if (found.isEmpty()) {
            throw Answers.refusal(
                    Status.NOT_FOUND,
                    "cannot find host \"%s\"%s"
                            .formatted(
                                    Names.printable(given),
                                    Nearest.hint(
                                            given, visible.stream().map(Target::name).toList())),
                    "run `davit hosts` to list the hosts");
        }
        if (found.size() > 1) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "%d hosts match \"%s\"".formatted(found.size(), Names.printable(given)),
                    "use CLUSTER/NAME or a host ID, such as " + found.getFirst().uniqueName());
        }
        return found.getFirst();
    }

    /** A unit that no role of the host uses may belong to the user, so it is not readable. */
    private List<String> units(Target host, String given) {
        var units = new ArrayList<>(List.of(AGENT));
        host.place()
                .ifPresent(place ->
                        clusters.find(place.cluster()).stream()
                                .flatMap(cluster -> cluster.spec().cluster().hosts().stream())
                                .filter(spec -> spec.name().equals(place.name()))
                                .flatMap(spec -> spec.roles().stream())
                                .sorted()
                                .forEach(role -> units.addAll(unitsOf(role))));
        if (units.contains("k3s")) {
            units.remove("k3s-agent"); // a server also does the work of a worker
        }
        if (given.isEmpty()) {
            return units;
        }
        String unit = given.replaceFirst("\\.service$", "");
        if (unit.equals("k3s") && units.contains("k3s-agent")) {
            return List.of("k3s-agent");
        }
        if (!units.contains(unit)) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot read the log of \"%s\": Davit does not run this unit on host %s"
                            .formatted(Names.printable(given), host.name()),
                    "use one of " + String.join(", ", units));
        }
        return List.of(unit);
    }

    private static List<String> unitsOf(Role role) {
        return switch (role) {
            case ETCD -> List.of("etcd");
            case LOAD_BALANCER -> List.of("haproxy", "keepalived");
            case CONTROL_PLANE -> List.of("k3s");
            case WORKER -> List.of("k3s-agent");
        };
    }

    private ReadLogsResponse page(Target host, HostLogs.Query query) throws InterruptedException {
        String failed = "cannot read the logs of host " + host.name() + ": ";
        String byHand = "on the host, run `journalctl -u " + query.units().getFirst() + "`";
        try {
            return switch (logs.read(new HostId(host.record().id()), query)) {
                case HostLogs.Page page -> message(page);
                case HostLogs.Failed(String cause) ->
                        throw Answers.refusal(Status.FAILED_PRECONDITION, failed + cause, byHand);
                case HostLogs.AgentTooOld() ->
                        throw Answers.refusal(
                                Status.FAILED_PRECONDITION,
                                failed + "its agent is too old",
                                "run `davit agents upgrade`; or, " + byHand);
            };
        } catch (HostAwayException e) {
            throw Answers.refusal(
                    Status.FAILED_PRECONDITION,
                    failed + "its agent is offline or does not respond",
                    byHand);
        }
    }

    private static ReadLogsResponse message(HostLogs.Page page) {
        var answer = ReadLogsResponse.newBuilder().setCursor(page.cursor()).setMore(page.more());
        for (HostLogs.Line line : page.lines()) {
            answer.addLinesBuilder()
                    .setAt(Answers.timestamp(line.at()))
                    .setUnit(line.unit())
                    .setText(line.text());
        }
        return answer.build();
    }
}
