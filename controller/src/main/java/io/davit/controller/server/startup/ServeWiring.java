package io.davit.controller.server.startup;

import io.davit.controller.backup.archive.RestoredMark;
import io.davit.controller.fleet.enroll.EnrollmentService;
import io.davit.controller.fleet.session.AgentGatewayService;
import io.davit.controller.fleet.session.MessageLimit;
import io.davit.controller.fleet.session.SessionTiming;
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
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running controller: builds the graph in start order, and takes it down in the opposite one.
 * Listeners come last, the agents' listener last of all: nobody is served by half a controller.
 */
public final class ServeWiring implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ServeWiring.class);

    private final Deque<Part> parts = new ArrayDeque<>();
    private final AccessTable table = new AccessTable();
    private final Map<String, AddressAdmission> admissions = new ConcurrentHashMap<>();
    private int agentsPort;
    private int enrolmentPort;
    private int operatorsPort;
    private int monitoringPort;

    /** Something to take down. */
    private record Part(String name, AutoCloseable closing) {}

    private ServeWiring() {}

    /**
     * Starts a controller.
     *
     * @param engine makes what plans and executes, once the foundation stands
     * @throws IOException if the state cannot be used or an address not be listened on
     */
    public static ServeWiring start(ControllerConfig config, Function<Foundation, Engine> engine)
            throws IOException {
        return start(config, engine, SessionTiming.usual(), Clock.systemUTC(), new SecureRandom());
    }

    /** The same with another beat and clock. */
    static ServeWiring start(
            ControllerConfig config,
            Function<Foundation, Engine> engine,
            SessionTiming timing,
            Clock clock,
            SecureRandom random)
            throws IOException {
        var wiring = new ServeWiring();
        try {
            wiring.build(config, engine, timing, clock, random);
            return wiring;
        } catch (IOException | RuntimeException failure) {
            wiring.close();
            throw failure;
        }
    }

    private void build(
            ControllerConfig config,
            Function<Foundation, Engine> makeEngine,
            SessionTiming timing,
            Clock clock,
            SecureRandom random)
            throws IOException {
        Foundation foundation = part("state", Foundation.open(config, timing, clock, random));
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().name("timer").daemon().factory());
        part("timer", timer::shutdownNow);

        var certificate =
                new ControllerCertificate(foundation.pki(), config.names(), clock, random);
        timer.scheduleWithFixedDelay(
                () -> quietly("renew the certificate", certificate::renewIfDue),
                1,
                1,
                TimeUnit.MINUTES);

        timer.scheduleWithFixedDelay(
                () -> quietly("maintain the audit log", foundation.audit()::look),
                1,
                5,
                TimeUnit.MINUTES);

        Engine engine = makeEngine.apply(foundation);
        part("engine", engine.stop()::run);
        timer.scheduleWithFixedDelay(
                () -> quietly("close unresponsive agent sessions", foundation.agents()::endSilent),
                1,
                1,
                TimeUnit.SECONDS);

        operatorsPort = listenToOperators(foundation, engine, certificate, timer);
        listenOnSocket(foundation, engine, timer);
        enrolmentPort = listenToNewcomers(foundation, certificate, timer);
        monitoringPort = listenToPrometheus(foundation, engine, certificate);
        agentsPort = listenToAgents(foundation, engine, certificate, timer);
        LOG.info(
                "serving agents on {}, enrollment on {}, the davit command on {}, monitoring on {};"
                        + " epoch {}",
                agentsPort,
                enrolmentPort,
                operatorsPort,
                monitoringPort,
                foundation.epoch().number());
        foundation.restored().ifPresent(mark -> LOG.warn("adopt mode: {}", mark.why()));
    }

    private int listenToAgents(
            Foundation base,
            Engine engine,
            ControllerCertificate certificate,
            ScheduledExecutorService timer)
            throws IOException {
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
                part(
                        "agent listener",
                        GrpcListener.onAddress(
                                base.config().agents(),
                                Tls.mutual(certificate, base.pki()::agentIssuers),
                                offer(base, PeerClass.AGENT, List.of(gateway), timer),
                                limits,
                                admission("agents", limits, base)));
        part("sessions", () -> base.agents().endAll("the controller is stopping"));
        return listener.port();
    }

    private int listenToNewcomers(
            Foundation base, ControllerCertificate certificate, ScheduledExecutorService timer)
            throws IOException {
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
                        base,
                        PeerClass.ENROLLING,
                        List.of(enrolment),
                        timer,
                        Optional.of(enrolment.connectionFilter()),
                        List.of(enrolment.connectionInterceptor()));
        return part(
                        "enrollment listener",
                        GrpcListener.onAddress(
                                base.config().enrolment(),
                                Tls.serverOnly(certificate),
                                offer,
                                limits,
                                admission("enrolment", limits, base)))
                .port();
    }

    private int listenToOperators(
            Foundation base,
            Engine engine,
            ControllerCertificate certificate,
            ScheduledExecutorService timer)
            throws IOException {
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
        return part(
                        "operator listener",
                        GrpcListener.onAddress(
                                base.config().operators(),
                                Tls.mutual(certificate, base.pki()::operatorIssuers),
                                offer(base, PeerClass.OPERATOR, services, timer),
                                limits,
                                admission("operators", limits, base)))
                .port();
    }

    private int listenToPrometheus(
            Foundation base, Engine engine, ControllerCertificate certificate) throws IOException {
        ListenerLimits limits = ListenerLimits.monitoring();
        return part(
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
                                        base.clock()),
                                new MonitoringToken(base.config().monitoringToken()),
                                limits,
                                admission("monitoring", limits, base)))
                .port();
    }

    private AddressAdmission admission(String port, ListenerLimits limits, Foundation base) {
        var admission = new AddressAdmission(limits, base.clock());
        admissions.put(port, admission);
        return admission;
    }

    /** Connections that limits refused since the start, by port. */
    private Map<String, Integer> refused() {
        var counts = new TreeMap<String, Integer>();
        admissions.forEach((port, admission) -> counts.put(port, admission.refused()));
        return counts;
    }

    private void listenOnSocket(Foundation base, Engine engine, ScheduledExecutorService timer)
            throws IOException {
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
        part(
                "admin socket",
                GrpcListener.onSocket(
                        socket,
                        offer(base, PeerClass.LOCAL, services, timer),
                        ListenerLimits.socket()));
        Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    }

    /** The directory is for its owner alone; a socket that a dead controller left is removed. */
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

    private GrpcListener.Offer offer(
            Foundation base,
            PeerClass peers,
            List<? extends BindableService> services,
            ScheduledExecutorService timer) {
        return offer(base, peers, services, timer, Optional.empty(), List.of());
    }

    private GrpcListener.Offer offer(
            Foundation base,
            PeerClass peers,
            List<? extends BindableService> services,
            ScheduledExecutorService timer,
            Optional<ServerTransportFilter> filter,
            List<ServerInterceptor> afterGate) {
        List<ServerServiceDefinition> definitions = GrpcListener.Offer.definitions(services);
        table.requireRows(peers, definitions);
        var interceptors = new ArrayList<ServerInterceptor>();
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

    private <T extends AutoCloseable> T part(String name, T closing) {
        parts.push(new Part(name, closing));
        return closing;
    }

    private static void quietly(String what, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            LOG.error("cannot {}", what, e);
        }
    }

    /** Where agents connect. */
    public int agentsPort() {
        return agentsPort;
    }

    /** Where new machines enrol. */
    public int enrolmentPort() {
        return enrolmentPort;
    }

    /** Where Prometheus connects. */
    public int monitoringPort() {
        return monitoringPort;
    }

    /** Where operators connect. */
    public int operatorsPort() {
        return operatorsPort;
    }

    @Override
    public void close() {
        while (!parts.isEmpty()) {
            Part part = parts.pop();
            try {
                part.closing().close();
            } catch (Exception e) {
                LOG.error("cannot stop {}", part.name(), e);
            }
        }
    }
}
