package io.davit.cli.support;

import com.google.protobuf.Message;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.proto.operator.v1.ClusterStatus;
import io.davit.proto.operator.v1.EventsRequest;
import io.davit.proto.operator.v1.GetSpecRequest;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.HostStatus;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.ListHostsResponse;
import io.davit.proto.operator.v1.ListOperationsRequest;
import io.davit.proto.operator.v1.ListOperationsResponse;
import io.davit.proto.operator.v1.ListSnapshotsRequest;
import io.davit.proto.operator.v1.Operation;
import io.davit.proto.operator.v1.OperationEvent;
import io.davit.proto.operator.v1.StatusRequest;
import io.davit.proto.operator.v1.StatusResponse;
import io.davit.proto.operator.v1.VersionRequest;
import io.davit.proto.operator.v1.WatchOperationRequest;
import io.davit.proto.operator.v1.WhyRequest;
import io.grpc.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Collects diagnostic data into one archive. It calls only methods that return no secrets. A part
 * that cannot be read is reported and does not stop the others.
 */
public final class SupportBundle {

    /** Unless hosts are named, logs are read from at most this many. */
    static final int MOST_HOSTS = 50;

    private static final int OPERATIONS = 20;
    private static final int OPERATIONS_WITH_STEPS = 5;
    private static final Duration EVENTS = Duration.ofDays(7);

    /**
     * Selects the contents.
     *
     * @param cluster empty for all clusters
     * @param hosts the hosts whose logs are read; empty to let the bundle choose
     * @param lines log lines per host
     */
    public record Selection(String cluster, List<String> hosts, int lines) {}

    private final Connection controller;
    private final Selection selection;
    private final BundleArchive archive;
    private final List<String> missing = new ArrayList<>();

    private SupportBundle(Connection controller, Selection selection, BundleArchive archive) {
        this.controller = controller;
        this.selection = selection;
        this.archive = archive;
    }

    /**
     * Writes the archive and closes the stream.
     *
     * @return one line for each part that is missing, with the reason
     * @throws CliException if the controller is unreachable, or the cluster does not exist
     */
    public static List<String> write(Connection controller, Selection selection, OutputStream out)
            throws IOException {
        try (var archive = new BundleArchive(out)) {
            var bundle = new SupportBundle(controller, selection, archive);
            bundle.collect();
            return List.copyOf(bundle.missing);
        }
    }

    private void collect() throws IOException {
        String only = selection.cluster();
        StatusResponse status =
                controller.ask(it ->
                        it.clusters().status(StatusRequest.newBuilder().setCluster(only).build()));
        archive.addJson("status.json", status);
        add("version.json", it -> it.controller().version(VersionRequest.getDefaultInstance()));
        var events = EventsRequest.newBuilder().setCluster(only);
        events.getSinceBuilder().setSeconds(EVENTS.toSeconds());
        add("events.json", it -> it.health().events(events.build()));
        addOperations();
        for (ClusterStatus cluster : status.getClustersList()) {
            addCluster(cluster.getName());
        }
        var hosts =
                add("hosts.json", this::hosts)
                        .map(ListHostsResponse::getHostsList)
                        .orElse(List.of());
        for (String host :
                selection.hosts().isEmpty() ? chosen(hosts, status) : selection.hosts()) {
            addLog(host);
        }
        if (!missing.isEmpty()) {
            archive.addText("missing.txt", String.join("\n", missing) + "\n");
        }
    }

    private ListHostsResponse hosts(Connection connection) {
        var selected =
                connection
                        .hosts()
                        .list(ListHostsRequest.getDefaultInstance())
                        .getHostsList()
                        .stream()
                        .filter(host ->
                                selection.cluster().isEmpty()
                                        || host.getCluster().equals(selection.cluster()));
        return ListHostsResponse.newBuilder().addAllHosts(selected.toList()).build();
    }

    private void addOperations() throws IOException {
        var request =
                ListOperationsRequest.newBuilder()
                        .setCluster(selection.cluster())
                        .setLimit(OPERATIONS)
                        .build();
        var operations =
                add("operations.json", it -> it.operations().list(request))
                        .map(ListOperationsResponse::getOperationsList)
                        .orElse(List.of());
        for (Operation operation : operations.stream().limit(OPERATIONS_WITH_STEPS).toList()) {
            String id = operation.getId();
            add("operations/" + fileName(id) + ".json", it -> withSteps(it, id));
        }
    }

    /** A watch starts with the whole operation. The rest of the stream is not needed. */
    private static OperationEvent withSteps(Connection connection, String id) {
        try (var call = Context.current().withCancellation()) {
            var previous = call.attach();
            try {
                return connection
                        .operations()
                        .watch(WatchOperationRequest.newBuilder().setOperationId(id).build())
                        .next();
            } finally {
                call.detach(previous);
            }
        }
    }

    private void addCluster(String name) throws IOException {
        String folder = "clusters/" + fileName(name);
        add(
                folder + "/why.json",
                it -> it.health().why(WhyRequest.newBuilder().setSubject(name).build()));
        add(
                folder + "/snapshots.json",
                it ->
                        it.snapshots()
                                .list(ListSnapshotsRequest.newBuilder().setCluster(name).build()));
        var spec =
                ask(
                        folder + "/spec.yaml",
                        it ->
                                it.clusters()
                                        .getSpec(
                                                GetSpecRequest.newBuilder()
                                                        .setCluster(name)
                                                        .build()));
        if (spec.isPresent()) {
            archive.addText(folder + "/spec.yaml", spec.get().getSpecYaml());
        }
    }

    /** Chooses unhealthy hosts first, then hosts that are not only workers. */
    private List<String> chosen(List<Host> hosts, StatusResponse status) {
        var ranks = new HashMap<String, Integer>();
        for (ClusterStatus cluster : status.getClustersList()) {
            cluster.getHostsList().forEach(host -> ranks.put(host.getHostId(), rank(host)));
        }
        List<Host> active =
                hosts.stream().filter(host -> host.getState().equals("active")).toList();
        if (active.size() > MOST_HOSTS) {
            missing.add(
                    "logs of %d more hosts: the bundle reads at most %d, unhealthy hosts first; select others with --host"
                            .formatted(active.size() - MOST_HOSTS, MOST_HOSTS));
        }
        return active.stream()
                .sorted(
                        Comparator.comparing((Host host) -> !host.getConnected())
                                .thenComparing(host -> ranks.getOrDefault(host.getHostId(), 3)))
                .limit(MOST_HOSTS)
                .map(host ->
                        host.getNameInCluster().isEmpty()
                                ? host.getHostId()
                                : host.getCluster() + "/" + host.getNameInCluster())
                .toList();
    }

    private static int rank(HostStatus host) {
        if (host.getRoleStatusList().stream().anyMatch(role -> !role.getOk())) {
            return 0;
        }
        return host.getRolesList().equals(List.of("worker")) ? 2 : 1;
    }

    private void addLog(String host) throws IOException {
        String name = "logs/" + fileName(host) + ".log";
        Optional<String> log =
                ask(
                        name,
                        connection -> {
                            var text = new StringBuilder();
                            new LogReader(
                                            connection.logs()::read,
                                            host,
                                            "",
                                            selection.lines(),
                                            Duration.ZERO)
                                    .read(
                                            selection.lines(),
                                            line -> text.append(LogReader.text(line)).append('\n'));
                            return text.toString();
                        });
        if (log.isPresent()) {
            archive.addText(name, log.get());
        }
    }

    private <M extends Message> Optional<M> add(String name, Function<Connection, M> question)
            throws IOException {
        Optional<M> answer = ask(name, question);
        if (answer.isPresent()) {
            archive.addJson(name, answer.get());
        }
        return answer;
    }

    private <A> Optional<A> ask(String name, Function<Connection, A> question) {
        try {
            return Optional.of(controller.ask(question));
        } catch (CliException e) {
            missing.add(name + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    private static String fileName(String name) {
        return name.replaceAll("[^A-Za-z0-9-]", "_");
    }
}
