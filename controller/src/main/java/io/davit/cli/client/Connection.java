package io.davit.cli.client;

import io.davit.common.CheckedChain;
import io.davit.common.Pem;
import io.davit.controller.security.access.RenewalNotice;
import io.davit.proto.operator.v1.AdoptionGrpc;
import io.davit.proto.operator.v1.AgentsGrpc;
import io.davit.proto.operator.v1.ArtifactsGrpc;
import io.davit.proto.operator.v1.AuditGrpc;
import io.davit.proto.operator.v1.AuthoritiesGrpc;
import io.davit.proto.operator.v1.ClustersGrpc;
import io.davit.proto.operator.v1.ControllerGrpc;
import io.davit.proto.operator.v1.EtcdMaintenanceGrpc;
import io.davit.proto.operator.v1.EtcdSnapshotsGrpc;
import io.davit.proto.operator.v1.HealthGrpc;
import io.davit.proto.operator.v1.HostsGrpc;
import io.davit.proto.operator.v1.LocalGrpc;
import io.davit.proto.operator.v1.LocalSnapshotsGrpc;
import io.davit.proto.operator.v1.LogsGrpc;
import io.davit.proto.operator.v1.OperationsGrpc;
import io.davit.proto.operator.v1.OperatorsGrpc;
import io.davit.proto.operator.v1.ReleasesGrpc;
import io.davit.proto.operator.v1.SecretsGrpc;
import io.davit.proto.operator.v1.TokensGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the controller: mutual TLS with the credential's key, trusting the credential's
 * CA only; or the unix socket of the controller's host. Every unary call has a deadline.
 */
public final class Connection implements AutoCloseable {

    private static final Duration UNARY = Duration.ofSeconds(30);
    private static final int LONGEST_ANSWER = 32 << 20;

    /** Those of the newest answer. */
    private final AtomicReference<@Nullable Metadata> trailers = new AtomicReference<>();

    private final ManagedChannel channel;
    private final Channel calls;
    private final EventLoopGroup threads;
    private final String address;

    /** Renews the credential that this is opened with. */
    private Optional<Runnable> renewal = Optional.empty();

    private Connection(ManagedChannel channel, EventLoopGroup threads, String address) {
        this.channel = channel;
        this.calls =
                ClientInterceptors.intercept(
                        channel,
                        MetadataUtils.newCaptureMetadataInterceptor(
                                new AtomicReference<>(), trailers),
                        new CallLog(Invocation.current(), address));
        this.threads = threads;
        this.address = address;
    }

    /** Connects with the credential in the usual folder, and renews that where it is due. */
    public static Connection usual() {
        return usual(Credential.usualFolder());
    }

    /** The same with the credential in this folder. */
    public static Connection usual(Path folder) {
        return usual(folder, Clock.systemUTC());
    }

    static Connection usual(Path folder, Clock clock) {
        Invocation.current().debug("using the credential in " + folder);
        var credential = Credential.read(folder);
        var connection = open(credential, CheckedChain.in(folder.resolve("controller-chain")));
        CredentialRenewal.ifDue(credential, folder, connection, clock);
        connection.renewal =
                Optional.of(() -> CredentialRenewal.now(credential, folder, connection));
        return connection;
    }

    /** Connects with a credential. */
    public static Connection open(Credential credential) {
        return open(credential, CheckedChain.none());
    }

    private static Connection open(Credential credential, CheckedChain checked) {
        int colon = credential.address().lastIndexOf(':');
        if (colon < 1 || !credential.address().substring(colon + 1).matches("\\d{1,5}")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "invalid controller address \""
                            + credential.address()
                            + "\": expected HOST:PORT",
                    "fix the file named \"address\" in the credential directory");
        }
        String host = credential.address().substring(0, colon);
        int port = Integer.parseInt(credential.address().substring(colon + 1));
        var threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            List<X509Certificate> chain = Pem.certificates(credential.certificateChainPem());
            var tls =
                    GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.OPENSSL)
                            .protocols("TLSv1.3")
                            .trustManager(
                                    ServerTrust.of(
                                            Pem.certificates(credential.caBundlePem()),
                                            credential.address(),
                                            checked))
                            // sealing the key for this process' own memory takes longer than a call
                            .keyStoreType("JKS")
                            .keyManager(
                                    Pem.ecPrivateKey(credential.privateKeyPem()),
                                    chain.toArray(X509Certificate[]::new))
                            .build();
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress(host, port)
                            .eventLoopGroup(threads)
                            .channelType(NioSocketChannel.class, InetSocketAddress.class)
                            .sslContext(tls)
                            .maxInboundMessageSize(LONGEST_ANSWER)
                            .keepAliveTime(2, TimeUnit.MINUTES)
                            .build();
            return new Connection(channel, threads, credential.address());
        } catch (SSLException | IllegalArgumentException e) {
            threads.shutdownGracefully();
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot use the credential: " + e.getMessage(),
                    "run davit doctor to check the credential, or create a new credential with"
                            + " davit admin new NAME on the controller machine");
        }
    }

    /** Connects to the unix socket of a controller on this host. */
    public static Connection local(Path socket) {
        if (!Files.exists(socket)) {
            throw new CliException(
                    ExitCode.UNREACHABLE,
                    "cannot reach the controller at " + socket + ": the socket does not exist",
                    "run this as root on the controller machine while the controller is running");
        }
        var threads = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toFile()))
                        .eventLoopGroup(threads)
                        .channelType(EpollDomainSocketChannel.class, DomainSocketAddress.class)
                        .usePlaintext()
                        .build();
        return new Connection(channel, threads, socket.toString());
    }

    /** Where it leads, for messages. */
    public String address() {
        return address;
    }

    /** Plans, applies, shows clusters. No deadline is set: planning may take minutes. */
    public ClustersGrpc.ClustersBlockingStub clusters() {
        return ClustersGrpc.newBlockingStub(calls);
    }

    /** Snapshots of etcd. No deadline is set: every member is asked first. */
    public EtcdSnapshotsGrpc.EtcdSnapshotsBlockingStub snapshots() {
        return EtcdSnapshotsGrpc.newBlockingStub(calls);
    }

    /** The state and maintenance of etcd. No deadline is set: every member is asked first. */
    public EtcdMaintenanceGrpc.EtcdMaintenanceBlockingStub etcd() {
        return EtcdMaintenanceGrpc.newBlockingStub(calls);
    }

    /** Operations; a watch lasts as long as its operation. */
    public OperationsGrpc.OperationsBlockingStub operations() {
        return OperationsGrpc.newBlockingStub(calls);
    }

    /** Hosts. */
    public HostsGrpc.HostsBlockingStub hosts() {
        return HostsGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Builds of agents. No deadline is set: clusters are asked how they do. */
    public AgentsGrpc.AgentsBlockingStub agents() {
        return AgentsGrpc.newBlockingStub(calls);
    }

    /** Why something is as it is, and what happened. */
    public HealthGrpc.HealthBlockingStub health() {
        return HealthGrpc.newBlockingStub(calls);
    }

    /** Returns the stub for the logs of hosts. The controller sets the deadline. */
    public LogsGrpc.LogsBlockingStub logs() {
        return LogsGrpc.newBlockingStub(calls);
    }

    public SecretsGrpc.SecretsBlockingStub secrets() {
        return SecretsGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Tokens. */
    public TokensGrpc.TokensBlockingStub tokens() {
        return TokensGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Versions. No deadline is set: the controller may have to ask far away. */
    public ReleasesGrpc.ReleasesBlockingStub releases() {
        return ReleasesGrpc.newBlockingStub(calls);
    }

    /** Held files. No deadline is set: fetching may take long. */
    public ArtifactsGrpc.ArtifactsBlockingStub artifacts() {
        return ArtifactsGrpc.newBlockingStub(calls);
    }

    /** For bundles, which are sent. No deadline is set. */
    public ArtifactsGrpc.ArtifactsBlockingV2Stub uploads() {
        return ArtifactsGrpc.newBlockingV2Stub(calls);
    }

    /** The way out of adopt mode. No deadline is set: every cluster is planned. */
    public AdoptionGrpc.AdoptionBlockingStub adoption() {
        return AdoptionGrpc.newBlockingStub(calls);
    }

    /** Who may ask the controller. */
    public OperatorsGrpc.OperatorsBlockingStub operators() {
        return OperatorsGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Davit's own authorities. */
    public AuthoritiesGrpc.AuthoritiesBlockingStub authorities() {
        return AuthoritiesGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The record of changes. No deadline is set: the whole chain may be checked. */
    public AuditGrpc.AuditBlockingStub audit() {
        return AuditGrpc.newBlockingStub(calls);
    }

    /** The controller itself. */
    public ControllerGrpc.ControllerBlockingStub controller() {
        return ControllerGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** What only root on the controller's host may ask. */
    public LocalGrpc.LocalBlockingStub onThisHost() {
        return LocalGrpc.newBlockingStub(calls)
                .withDeadlineAfter(UNARY.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** For exported snapshots, which root on the controller's host sends. No deadline is set. */
    public LocalSnapshotsGrpc.LocalSnapshotsBlockingV2Stub snapshotsOnThisHost() {
        return LocalSnapshotsGrpc.newBlockingV2Stub(calls);
    }

    /**
     * Asks, and turns a refusal into what a person can read.
     *
     * @throws CliException with the right exit code
     */
    public <A> A ask(Function<Connection, A> question) {
        try {
            return question.apply(this);
        } catch (StatusRuntimeException e) {
            CliException explained = Refusals.explain(e, address);
            explained.initCause(e);
            throw explained;
        }
    }

    /** After an outage: the next question connects at once, however long the outage was. */
    public void again() {
        channel.resetConnectBackoff();
    }

    @Override
    public void close() {
        if (Optional.ofNullable(trailers.get()).filter(RenewalNotice::isIn).isPresent()) {
            renewal.ifPresent(Runnable::run);
        }
        channel.shutdownNow();
        threads.shutdownGracefully(0, 100, TimeUnit.MILLISECONDS);
    }
}
