package io.davit.controller.server.startup;

import com.google.protobuf.ByteString;
import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.Csr;
import io.davit.common.HostId;
import io.davit.common.JoinToken;
import io.davit.common.K3sKeys;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.fleet.session.SessionTiming;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.access.OperatorRecord;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.pki.ControllerNames;
import io.davit.proto.operator.v1.AddOperatorRequest;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.NewAdminRequest;
import io.davit.proto.operator.v1.NewAdminResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A whole controller on loopback with free ports, in a directory of its own. */
public final class ControllerRig implements AutoCloseable {

    /** A beat that tests can wait for. */
    public static final SessionTiming QUICK =
            new SessionTiming(
                    Duration.ofMillis(200),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(2),
                    Duration.ofMillis(600));

    private final Path directory;
    private final AtomicReference<Duration> later = new AtomicReference<>(Duration.ZERO);
    private final AtomicReference<@Nullable Foundation> foundation = new AtomicReference<>();
    private ServeWiring serving;

    private ControllerRig(Path directory, Function<Foundation, Engine> engine) throws IOException {
        this.directory = directory;
        Initialization.run(
                new Initialization.Request(
                        new ControllerNames(java.util.List.of("127.0.0.1")),
                        directory.resolve("controller.yaml"),
                        directory.resolve("controller.key"),
                        directory.resolve("state"),
                        directory.resolve("run/admin.sock"),
                        Optional.empty(),
                        Map.of()));
        this.serving = start(engine);
    }

    public static ControllerRig start(Path directory) throws IOException {
        return new ControllerRig(directory, _ -> IdleEngine.create());
    }

    public static ControllerRig start(Path directory, Function<Foundation, Engine> engine)
            throws IOException {
        return new ControllerRig(directory, engine);
    }

    private ServeWiring start(Function<Foundation, Engine> engine) throws IOException {
        return ServeWiring.start(
                config(),
                base -> {
                    foundation.set(base);
                    return engine.apply(base);
                },
                QUICK,
                clock(),
                new SecureRandom());
    }

    private ControllerConfig config() {
        var anyPort = new InetSocketAddress("127.0.0.1", 0);
        return new ControllerConfig(
                new ControllerNames(java.util.List.of("127.0.0.1")),
                anyPort,
                anyPort,
                anyPort,
                anyPort,
                directory.resolve("run/admin.sock"),
                directory.resolve("state"),
                directory.resolve("controller.key"),
                directory.resolve("monitoring.token"),
                releases("k3s").toString(),
                releases("etcd").toString(),
                Optional.empty(),
                Optional.empty(),
                1000,
                100,
                3,
                new SnapshotSettings(Optional.empty(), Optional.empty()));
    }

    /** Where releases of a product are looked for; made by tests that publish some. */
    public Path releases(String product) {
        return directory.resolve("releases").resolve(product);
    }

    /** What lies in the controller's artifact directory. */
    List<Path> artifactFiles() throws IOException {
        try (var files = java.nio.file.Files.list(directory.resolve("state/artifacts"))) {
            return files.toList();
        }
    }

    /** Stops it and starts it again on the same state. */
    public void restart() throws IOException {
        serving.close();
        serving = start(_ -> IdleEngine.create());
    }

    /** Starts it on what is on the disk now, after {@link #close}. */
    public void startAgain(Function<Foundation, Engine> engine) throws IOException {
        serving = start(engine);
    }

    /** Moves the controller's clock on. */
    public void advance(Duration by) {
        later.updateAndGet(by::plus);
    }

    public ServeWiring serving() {
        return serving;
    }

    public Foundation foundation() {
        return java.util.Objects.requireNonNull(foundation.get());
    }

    public Path socket() {
        return directory.resolve("run/admin.sock");
    }

    public Path socketDirectory() {
        return directory.resolve("run");
    }

    public Credential newAdmin(String name) {
        try (Connection local = Connection.local(socket())) {
            NewAdminResponse made =
                    local.ask(c ->
                            c.onThisHost()
                                    .newAdmin(NewAdminRequest.newBuilder().setName(name).build()));
            return new Credential(
                    Secret.ofText(made.getPrivateKeyPem()),
                    made.getCertificateChainPem(),
                    made.getCaBundlePem(),
                    made.getAddress());
        }
    }

    /** What an admin does for somebody who has made a key. */
    Credential newOperator(
            Credential admin, String name, AccessLevel level, List<String> clusters) {
        var pair = Keys.newP256(new SecureRandom());
        var request =
                AddOperatorRequest.newBuilder()
                        .setName(name)
                        .setAccess(level.text())
                        .addAllClusters(clusters)
                        .setCsr(ByteString.copyFrom(Csr.of(pair)))
                        .build();
        try (var connection = Connection.open(admin)) {
            var made = connection.ask(c -> c.operators().add(request));
            return new Credential(
                    Pem.ofPrivateKey(pair.getPrivate()),
                    made.getCertificateChainPem(),
                    made.getCaBundlePem(),
                    admin.address());
        }
    }

    /**
     * Gives an operator another level.
     *
     * @param keepSerials else none of its certificates counts any more
     */
    public void setLevel(String operator, AccessLevel level, boolean keepSerials) {
        foundation()
                .changes()
                .make(
                        new Change(Actor.controller(), "test", "operator/" + operator, ""),
                        transaction -> {
                            var record =
                                    transaction.find(OperatorRecord.TABLE, operator).orElseThrow();
                            transaction.put(
                                    OperatorRecord.TABLE,
                                    operator,
                                    new OperatorRecord(
                                            record.name(),
                                            level,
                                            List.of(),
                                            keepSerials ? record.certificateSerials() : List.of(),
                                            record.createdBy(),
                                            record.createdAt()));
                            return level;
                        });
    }

    /** A cluster as if it had been applied, whose hosts are these. */
    void accept(String specYaml, Map<String, HostId> hosts) {
        byte[] yaml = specYaml.getBytes(StandardCharsets.UTF_8);
        var spec = new SpecReader(K3sKeys.standard()).read(yaml).spec().orElseThrow();
        String name = spec.cluster().name();
        var operation =
                OperationRecord.start(
                        "op-" + name,
                        name,
                        1,
                        new Envelope(1, Map.of(), Set.of(), Set.of()),
                        Approval.of(false),
                        "test",
                        Instant.now());
        new Acceptance(foundation().changes(), foundation().records())
                .apply(
                        Actor.controller(),
                        "",
                        Optional.empty(),
                        yaml,
                        spec,
                        new Bindings(hosts),
                        operation);
    }

    public JoinToken newToken(Credential admin, CreateTokenRequest request) {
        try (Connection connection = Connection.open(admin)) {
            return JoinToken.parse(connection.ask(c -> c.tokens().create(request)).getToken());
        }
    }

    @Override
    public void close() {
        serving.close();
    }

    private Clock clock() {
        InstantSource source = () -> Instant.now().plus(later.get());
        return source.withZone(ZoneOffset.UTC);
    }
}
