package io.davit.controller.server.startup;

import io.davit.controller.backup.archive.RestoredMark;
import io.davit.controller.fleet.enroll.EnrollmentService;
import io.davit.controller.fleet.session.AgentGatewayService;
import io.davit.controller.fleet.session.MessageLimit;
import io.davit.controller.fleet.trust.AuthorityRotation;
import io.davit.controller.security.access.AccessTable;
import io.davit.controller.security.access.Gate;
import io.davit.controller.security.access.PeerClass;
import io.davit.controller.security.access.UnknownFieldCheck;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.controller.security.pki.ControllerCertificate;
import io.davit.controller.server.api.AuditService;
import io.davit.controller.server.api.AuthoritiesService;
import io.davit.controller.server.api.ControllerService;
import io.davit.controller.server.api.HostsService;
import io.davit.controller.server.api.LocalService;
import io.davit.controller.server.api.OperatorsService;
import io.davit.controller.server.api.TokensService;
import io.davit.controller.server.listen.AddressAdmission;
import io.davit.controller.server.listen.GrpcListener;
import io.davit.controller.server.listen.ListenerLimits;
import io.davit.controller.server.listen.MonitoringListener;
import io.davit.controller.server.listen.MonitoringToken;
import io.davit.controller.server.listen.Tls;
import io.davit.controller.server.metrics.MonitoringPages;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Opens the listeners with their TLS settings, limits and services. TCP methods return the port.
 */
final class ListenerWiring {

    private final AccessTable table = new AccessTable();
    private final Map<String, AddressAdmission> admissions = new ConcurrentHashMap<>();
    private final Foundation base;
    private final Engine engine;
    private final ControllerCertificate certificate;
    private final ScheduledExecutorService timer;
    private final RunningParts parts;

    ListenerWiring(
            Foundation base,
            Engine engine,
            ControllerCertificate certificate,
            ScheduledExecutorService timer,
            RunningParts parts) {
        this.base = base;
        this.engine = engine;
        this.certificate = certificate;
        this.timer = timer;
        this.parts = parts;
    }

    int listenToAgents() throws IOException {
        var gateway =
                new AgentGatewayService(
                        base.agents(),
                        engine.signer(),
                        engine.gate(),
                        engine.files(),
                        engine.blobs(),
                        base.renewals(),
                        base.clock());
        ListenerLimits limits = ListenerLimits.agents(base.config().connectionsPerAddress());
        GrpcListener listener =
                parts.add(
                        "agent listener",
                        GrpcListener.onAddress(
                                base.config().agents(),
                                Tls.mutual(certificate, base.pki()::agentIssuers),
                                offer(PeerClass.AGENT, List.of(gateway)),
                                limits,
                                admission("agents", limits)));
        parts.add("sessions", () -> base.agents().endAll("the controller is stopping"));
        return listener.port();
    }

    int listenForEnrollment() throws IOException {
        var enrolment =
                new EnrollmentService(
                        base.changes(),
                        base.pki(),
                        base.renewals(),
                        base.agents(),
                        base.epoch().number(),
                        base.config().enrolmentsPerSecond(),
                        base.clock(),
                        base.random());
        ListenerLimits limits = ListenerLimits.enrolment(base.config().connectionsPerAddress());
        GrpcListener.Offer offer =
                offer(
                        PeerClass.ENROLLING,
                        List.of(enrolment),
                        Optional.of(enrolment.connectionFilter()),
                        List.of(enrolment.connectionInterceptor()));
        return parts.add(
                        "enrollment listener",
                        GrpcListener.onAddress(
                                base.config().enrolment(),
                                Tls.serverOnly(certificate),
                                offer,
                                limits,
                                admission("enrolment", limits)))
                .port();
    }

    int listenToOperators() throws IOException {
        var services = new ArrayList<BindableService>();
        services.add(
                new ControllerService(
                        Version.current(),
                        base.epoch().number(),
                        base.clock(),
                        engine.agentVersions()));
        services.add(new HostsService(base.hosts(), base.agents()));
        services.add(
                new TokensService(
                        base.hosts(),
                        base.changes(),
                        base.records(),
                        base.pki(),
                        base.clock(),
                        base.random()));
        services.add(new OperatorsService(base.operators(), base.pki()));
        services.add(
                new AuthoritiesService(
                        new AuthorityRotation(
                                base.changes(),
                                base.records(),
                                base.pki(),
                                base.hosts(),
                                base.operators(),
                                base.agents()::renewCertificates,
                                base.clock())));
        services.add(new AuditService(new AuditTrail(base.records()), base.audit()));
        services.addAll(engine.operatorServices());
        ListenerLimits limits = ListenerLimits.operators(base.config().connectionsPerAddress());
        return parts.add(
                        "operator listener",
                        GrpcListener.onAddress(
                                base.config().operators(),
                                Tls.mutual(certificate, base.pki()::operatorIssuers),
                                offer(PeerClass.OPERATOR, services),
                                limits,
                                admission("operators", limits)))
                .port();
    }

    int listenToPrometheus() throws IOException {
        ListenerLimits limits = ListenerLimits.monitoring();
        return parts.add(
                        "monitoring listener",
                        new MonitoringListener(
                                base.config().monitoring(),
                                Tls.http(certificate),
                                new MonitoringPages(
                                        new MonitoredFleet(
                                                base,
                                                engine.clusters(),
                                                certificate,
                                                this::refused),
                                        base.metrics(),
                                        base.clock()),
                                new MonitoringToken(base.config().monitoringToken()),
                                limits,
                                admission("monitoring", limits)))
                .port();
    }

    private AddressAdmission admission(String port, ListenerLimits limits) {
        var admission = new AddressAdmission(limits, base.clock());
        admissions.put(port, admission);
        return admission;
    }

    /** Returns the number of connections that the limits have refused, by listener. */
    private Map<String, Integer> refused() {
        var counts = new TreeMap<String, Integer>();
        admissions.forEach((port, admission) -> counts.put(port, admission.refused()));
        return counts;
    }

    void listenOnSocket(int operatorsPort) throws IOException {
        Path socket = base.config().socket();
        prepareDirectory(socket);
        var local =
                new LocalService(
                        base.operators(),
                        base.pki(),
                        base.agents(),
                        base.agentPackages(),
                        Version.current(),
                        base.epoch().number(),
                        base.restored().isPresent() ? "adopting" : "serving",
                        base.config().names().first() + ":" + operatorsPort);
        var services = new ArrayList<BindableService>(engine.localServices());
        services.add(local);
        parts.add(
                "admin socket",
                GrpcListener.onSocket(
                        socket, offer(PeerClass.LOCAL, services), ListenerLimits.socket()));
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    }

    /** Requires that only the owner can access the directory, and deletes a stale socket. */
    private static void prepareDirectory(Path socket) throws IOException {
        Path directory = socket.getParent();
        if (directory == null) {
            throw new IOException(
                    "cannot listen on " + socket + ": the path has no parent directory");
        }
        var ownerOnly = PosixFilePermissions.fromString("rwx------");
        if (!Files.exists(directory)) {
            Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(ownerOnly));
        }
        if (!ownerOnly.containsAll(Files.getPosixFilePermissions(directory))) {
            throw new IOException(
                    "cannot listen on %s: directory %s is accessible to other users; restrict it with chmod 0700"
                            .formatted(socket, directory));
        }
        Files.deleteIfExists(socket);
    }

    private GrpcListener.Offer offer(PeerClass peers, List<? extends BindableService> services) {
        return offer(peers, services, Optional.empty(), List.of());
    }

    private GrpcListener.Offer offer(
            PeerClass peers,
            List<? extends BindableService> services,
            Optional<ServerTransportFilter> filter,
            List<ServerInterceptor> afterGate) {
        List<ServerServiceDefinition> definitions = GrpcListener.Offer.definitions(services);
        table.requireRows(peers, definitions);
        var interceptors = new ArrayList<ServerInterceptor>();
        interceptors.add(base.metrics().calls());
        interceptors.add(
                new Gate(
                        peers,
                        table,
                        new StoredCredentialChecks(
                                base.records(), base.unknownAgents(), base.operators()::mustRenew),
                        base.operatorCalls(),
                        base.changes(),
                        timer,
                        base.restored().map(RestoredMark::why)));
        if (peers == PeerClass.AGENT || peers == PeerClass.ENROLLING) {
            interceptors.add(new MessageLimit());
        } else {
            interceptors.add(new UnknownFieldCheck());
        }
        interceptors.addAll(afterGate);
        return new GrpcListener.Offer(definitions, interceptors, filter);
    }
}
