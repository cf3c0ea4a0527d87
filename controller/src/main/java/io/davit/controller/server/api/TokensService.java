package io.davit.controller.server.api;

import io.davit.common.Cidr;
import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.JoinToken;
import io.davit.common.Names;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.enroll.PoolRecord;
import io.davit.controller.fleet.enroll.PoolTerms;
import io.davit.controller.fleet.enroll.TokenHost;
import io.davit.controller.fleet.enroll.TokenRecord;
import io.davit.controller.model.spec.Role;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Transaction;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.CreateTokenResponse;
import io.davit.proto.operator.v1.ListTokensRequest;
import io.davit.proto.operator.v1.ListTokensResponse;
import io.davit.proto.operator.v1.RevokeTokenRequest;
import io.davit.proto.operator.v1.RevokeTokenResponse;
import io.davit.proto.operator.v1.Token;
import io.davit.proto.operator.v1.TokensGrpc;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.net.Inet6Address;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes, lists and revokes tokens. A token's secret is in one reply and nowhere else. */
public final class TokensService extends TokensGrpc.TokensImplBase {

    private static final Duration DEFAULT_LIFE = Duration.ofHours(1);
    private static final Duration LONGEST_LIFE = Duration.ofHours(24);
    private static final Duration DEFAULT_POOL_LIFE = Duration.ofDays(365);
    private static final Duration LONGEST_POOL_LIFE = Duration.ofDays(3_650);
    private static final int DEFAULT_RATE = 60;
    private static final int MOST_USES = 10_000;

    private final Hosts hosts;
    private final Changes changes;
    private final Records records;
    private final ControllerPki pki;
    private final Clock clock;
    private final SecureRandom random;

    /** Tokens of this state. */
    public TokensService(
            Hosts hosts,
            Changes changes,
            Records records,
            ControllerPki pki,
            Clock clock,
            SecureRandom random) {
        this.hosts = hosts;
        this.changes = changes;
        this.records = records;
        this.pki = pki;
        this.clock = clock;
        this.random = random;
    }

    @Override
    public void create(CreateTokenRequest request, StreamObserver<CreateTokenResponse> observer) {
        Answers.unary(observer, () -> create(request, Peer.current().actor()));
    }

    private CreateTokenResponse create(CreateTokenRequest request, Actor actor) {
        if (!request.getHost().isEmpty()) {
            return createForHost(request, actor);
        }
        return request.getPool().isEmpty()
                ? createForHosts(request, actor)
                : createForPool(request, actor);
    }

    private CreateTokenResponse createForHost(CreateTokenRequest request, Actor actor) {
        require(
                request.getUses() <= 1
                        && request.getRolesCount() == 0
                        && request.getCluster().isEmpty()
                        && request.getPool().isEmpty(),
                "a token for a specific host is single-use and cannot have roles, a cluster or a"
                        + " pool");
        checkCidr(request.getCidr());
        HostId host = hosts.resolve(request.getHost());
        require(
                hosts.find(host).filter(it -> it.state() == HostState.ACTIVE).isPresent(),
                "host %s was removed and cannot be readmitted".formatted(host));
        var once = request.toBuilder().setUses(1).build();
        JoinToken token = JoinToken.random(random, pki.rootPins());
        return store(
                once,
                actor,
                token,
                record(once, actor, token),
                transaction ->
                        transaction.add(TokenHost.TABLE, token.id(), new TokenHost(host.value())));
    }

    private CreateTokenResponse createForHosts(CreateTokenRequest request, Actor actor) {
        require(
                request.getMaxMembers() == 0 && request.getJoinsPerMinute() == 0,
                "--max and --rate apply only to pool tokens; add --pool");
        int uses = request.getUses() == 0 ? 1 : request.getUses();
        require(
                uses > 0 && uses <= MOST_USES,
                "the number of uses is "
                        + Integer.toUnsignedString(uses)
                        + "; expected 1 to "
                        + MOST_USES);
        for (String role : request.getRolesList()) {
            require(
                    Role.of(role).isPresent(),
                    "unknown role \"%s\"; expected one of %s"
                            .formatted(
                                    Names.printable(role),
                                    Stream.of(Role.values())
                                            .map(Role::text)
                                            .collect(Collectors.joining(", "))));
        }
        require(
                request.getCluster().isEmpty() || Names.isLabel(request.getCluster()),
                "\"" + Names.printable(request.getCluster()) + "\" is not a valid cluster name");
        checkCidr(request.getCidr());
        JoinToken token = JoinToken.random(random, pki.rootPins());
        return store(request, actor, token, record(request, actor, token), _ -> {});
    }

    private TokenRecord record(CreateTokenRequest request, Actor actor, JoinToken token) {
        int uses = Math.max(1, request.getUses());
        Instant now = clock.instant();
        return new TokenRecord(
                token.id(),
                Digests.sha256Hex(token.secret().reveal()),
                request.getRolesList(),
                request.getCluster(),
                request.getCidr(),
                request.getAutoApprove() || uses == 1,
                actor.name(),
                now,
                now.plus(life(request, DEFAULT_LIFE, LONGEST_LIFE)),
                0,
                uses,
                Optional.empty());
    }

    private CreateTokenResponse createForPool(CreateTokenRequest request, Actor actor) {
        var terms = terms(request);
        require(
                request.getUses() <= 1
                        && request.getRolesCount() == 0
                        && request.getCluster().isEmpty(),
                "a pool token cannot have uses, roles or a cluster; its pool determines them, so"
                        + " omit these options");
        require(
                !request.getCidr().isEmpty(),
                "a pool token must be limited to the network of its hosts; add --cidr");
        checkCidr(request.getCidr());
        require(
                Cidr.parse(request.getCidr()).filter(TokensService::isOneNetwork).isPresent(),
                "the network of a pool token is too large; --cidr needs a prefix of /16 or longer"
                        + " (/48 for IPv6)");
        JoinToken token = JoinToken.random(random, pki.rootPins());
        Instant now = clock.instant();
        var record =
                new TokenRecord(
                        token.id(),
                        Digests.sha256Hex(token.secret().reveal()),
                        List.of(Role.WORKER.text()),
                        terms.cluster(),
                        request.getCidr(),
                        true,
                        actor.name(),
                        now,
                        now.plus(life(request, DEFAULT_POOL_LIFE, LONGEST_POOL_LIFE)),
                        0,
                        MOST_USES,
                        Optional.empty());
        return store(
                request,
                actor,
                token,
                record,
                transaction -> {
                    require(
                            transaction.find(PoolRecord.TABLE, terms.target()).isPresent(),
                            "there is no pool "
                                    + terms.target()
                                    + "; add it to the cluster's spec and apply first");
                    transaction.add(PoolTerms.TABLE, token.id(), terms);
                });
    }

    private static PoolTerms terms(CreateTokenRequest request) {
        String[] parts = request.getPool().split("/", -1);
        require(
                parts.length == 2 && Names.isLabel(parts[0]) && Names.isLabel(parts[1]),
                "invalid pool \""
                        + Names.printable(request.getPool())
                        + "\"; expected CLUSTER/POOL");
        int max = request.getMaxMembers();
        require(
                max > 0 && max <= MOST_USES,
                "a pool token needs a maximum number of hosts; add --max with a value from 1 to "
                        + MOST_USES);
        int rate = request.getJoinsPerMinute() == 0 ? DEFAULT_RATE : request.getJoinsPerMinute();
        require(
                rate > 0 && rate <= MOST_USES,
                "the rate is "
                        + Integer.toUnsignedString(rate)
                        + " hosts per minute; expected 1 to "
                        + MOST_USES);
        return new PoolTerms(parts[0], parts[1], max, rate);
    }

    /**
     * @param more writes what the token is for beside it
     */
    private CreateTokenResponse store(
            CreateTokenRequest request,
            Actor actor,
            JoinToken token,
            TokenRecord record,
            Consumer<Transaction> more) {
        var change =
                new Change(
                        actor,
                        "davit.operator.v1.Tokens/Create",
                        "token/" + token.id(),
                        request.toString());
        changes.make(
                change,
                transaction -> {
                    more.accept(transaction);
                    transaction.add(TokenRecord.TABLE, token.id(), record);
                    return record;
                });
        return CreateTokenResponse.newBuilder()
                .setToken(token.reveal())
                .setDescription(view(record))
                .build();
    }

    private static Duration life(CreateTokenRequest request, Duration usual, Duration longest) {
        if (!request.hasTtl()) {
            return usual;
        }
        Duration asked =
                Duration.ofSeconds(request.getTtl().getSeconds(), request.getTtl().getNanos());
        require(
                asked.isPositive() && asked.compareTo(longest) <= 0,
                "the TTL is "
                        + asked.toSeconds()
                        + " s; expected more than 0 and at most "
                        + longest.toHours()
                        + " h");
        return asked;
    }

    private static boolean isOneNetwork(Cidr cidr) {
        return cidr.prefix() >= (cidr.address() instanceof Inet6Address ? 48 : 16);
    }

    private static void checkCidr(String cidr) {
        require(
                cidr.isEmpty() || Cidr.parse(cidr).isPresent(),
                "invalid network \"%s\"; expected an address and a prefix length, such as 198.18.0.0/24"
                        .formatted(Names.printable(cidr)));
    }

    private static void require(boolean right, String why) {
        if (!right) {
            throw Answers.refusal(Status.INVALID_ARGUMENT, "cannot create token: " + why);
        }
    }

    @Override
    public void list(ListTokensRequest request, StreamObserver<ListTokensResponse> observer) {
        Answers.unary(
                observer,
                () ->
                        ListTokensResponse.newBuilder()
                                .addAllTokens(
                                        records.all(TokenRecord.TABLE).stream()
                                                .map(Reads.Row::value)
                                                .map(this::view)
                                                .toList())
                                .build());
    }

    @Override
    public void revoke(RevokeTokenRequest request, StreamObserver<RevokeTokenResponse> observer) {
        Answers.unary(
                observer,
                () ->
                        RevokeTokenResponse.newBuilder()
                                .setToken(view(revoke(request.getId(), Peer.current().actor())))
                                .build());
    }

    private TokenRecord revoke(String id, Actor actor) {
        if (!id.matches("[a-z2-7]{10}")) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot revoke token \""
                            + Names.printable(id)
                            + "\": expected a token ID, which is the 10 characters after"
                            + " \"dvt1.\"");
        }
        var change = new Change(actor, "davit.operator.v1.Tokens/Revoke", "token/" + id, id);
        return changes.make(
                change,
                transaction -> {
                    TokenRecord revoked =
                            transaction
                                    .find(TokenRecord.TABLE, id)
                                    .orElseThrow(() ->
                                            Answers.refusal(
                                                    Status.NOT_FOUND,
                                                    "cannot revoke token "
                                                            + id
                                                            + ": there is no such token",
                                                    "run `davit token list` to list the tokens"))
                                    .revoked(clock.instant());
                    transaction.put(TokenRecord.TABLE, id, revoked);
                    return revoked;
                });
    }

    private Token view(TokenRecord token) {
        var view = described(token);
        records.find(PoolTerms.TABLE, token.id())
                .ifPresent(terms ->
                        view.setPool(terms.target())
                                .setMaxMembers(terms.max())
                                .setJoinsPerMinute(terms.joinsPerMinute())
                                .setMembers(
                                        (int)
                                                PoolMember.of(records, terms.cluster()).stream()
                                                        .filter(it ->
                                                                it.tokenId().equals(token.id()))
                                                        .count()));
        records.find(TokenHost.TABLE, token.id()).ifPresent(host -> view.setHostId(host.hostId()));
        return view.build();
    }

    private static Token.Builder described(TokenRecord token) {
        return Token.newBuilder()
                .setId(token.id())
                .setExpiresAt(Answers.timestamp(token.expiresAt()))
                .setUses(token.uses())
                .setMaxUses(token.maxUses())
                .setAutoApprove(token.autoApprove())
                .addAllRoles(token.roles())
                .setCluster(token.cluster())
                .setCidr(token.cidr())
                .setCreatedBy(token.createdBy())
                .setRevoked(token.revokedAt().isPresent());
    }
}
