package io.davit.controller.fleet.enroll;

import io.davit.common.HostId;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Transaction;
import io.grpc.Status;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The hosts as the state knows them, and what a person decides about them. */
public final class Hosts {

    private static final int SHORTEST_PREFIX = 6;

    private final Changes changes;
    private final Records records;
    private final ControllerPki pki;
    private final Enrolments enrolments;
    private final Clock clock;

    /** The hosts of this state. */
    public Hosts(
            Changes changes, Records records, ControllerPki pki, Clock clock, SecureRandom random) {
        this.changes = changes;
        this.records = records;
        this.pki = pki;
        this.clock = clock;
        // whom a person approves may be at the address of a host that is in no cluster
        this.enrolments =
                new Enrolments(changes, pki, _ -> Optional.empty(), _ -> false, clock, random);
    }

    /** All hosts, by HostId. */
    public List<HostRecord> all() {
        return records.all(HostRecord.TABLE).stream().map(Reads.Row::value).toList();
    }

    /** One host. */
    public Optional<HostRecord> find(HostId id) {
        return records.find(HostRecord.TABLE, id.value());
    }

    /**
     * Its certificate is one of other authorities than count now, or its agent trusts others: it
     * needs another one, which brings the right ones with it.
     */
    public boolean mustRenew(HostRecord host) {
        return host.activeSerial().flatMap(serial -> pki.upToDate(records, serial)).isEmpty();
    }

    /** Where it is bound. */
    public Optional<HostBinding> binding(HostId id) {
        return records.find(HostBinding.TABLE, id.value());
    }

    /** All that are bound, by HostId. */
    public Map<String, HostBinding> bindings() {
        return records.all(HostBinding.TABLE).stream()
                .collect(Collectors.toMap(Reads.Row::id, Reads.Row::value));
    }

    /** What is to become of a host that was given up. */
    public Optional<Retirement> retirement(HostId id) {
        return records.find(Retirement.TABLE, id.value());
    }

    /** Reports the ID of each retired host, now and whenever its retirement changes. */
    public void watchRetirements(Consumer<String> listener) {
        changes.watch(Retirement.TABLE, listener);
    }

    /** Nothing of its cluster is left on a host that was given up. */
    public void wiped(HostId id, Instant at) {
        var change = new Change(Actor.controller(), "host.wiped", "host/" + id, "");
        changes.make(
                change,
                transaction -> {
                    transaction
                            .find(Retirement.TABLE, id.value())
                            .ifPresent(it ->
                                    transaction.put(Retirement.TABLE, id.value(), it.wiped(at)));
                    return id;
                });
    }

    /**
     * The host that a person means.
     *
     * @param prefix of its HostId, at least 6 digits; or its name in a cluster, as NAME or
     *     CLUSTER/NAME
     * @throws io.grpc.StatusRuntimeException if it is none or more than one
     */
    public HostId resolve(String prefix) {
        List<HostId> named =
                bindings().entrySet().stream()
                        .filter(it -> it.getValue().isNamed(prefix))
                        .map(it -> new HostId(it.getKey()))
                        .toList();
        if (named.size() > 1) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "host name %s is ambiguous: %d clusters have a host with this name; specify CLUSTER/%s"
                            .formatted(prefix, named.size(), prefix));
        }
        return named.isEmpty() ? byDigits(prefix) : named.getFirst();
    }

    /** Returns whether an operator's text is long enough to identify a host, and starts its ID. */
    public static boolean isIdPrefix(String text, String id) {
        return text.length() >= SHORTEST_PREFIX && id.startsWith(text);
    }

    private HostId byDigits(String prefix) {
        if (!prefix.matches("[0-9a-f]{6,32}")) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot find host \"%s\": expected its name in a cluster, or at least %d digits of its ID%s"
                            .formatted(
                                    Names.printable(prefix), SHORTEST_PREFIX, byHostname(prefix)),
                    "run `davit hosts` to list the hosts");
        }
        List<HostRecord> found =
                all().stream().filter(host -> host.id().startsWith(prefix)).toList();
        if (found.isEmpty()) {
            throw Answers.refusal(
                    Status.NOT_FOUND,
                    "cannot find host %s%s"
                            .formatted(prefix, Nearest.hint(prefix, beginnings(prefix.length()))),
                    "run `davit hosts` to list the hosts");
        }
        if (found.size() > 1) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "host ID %s is ambiguous: %d hosts have this prefix; specify more digits"
                            .formatted(prefix, found.size()));
        }
        return new HostId(found.getFirst().id());
    }

    /** What they mean who give a machine's name, or nearly. */
    private String byHostname(String name) {
        var known = new TreeMap<String, String>();
        all().forEach(host -> known.put(host.description().hostname(), host.id()));
        return Nearest.of(name, known.keySet())
                .map(near ->
                        "; the machine %s has the ID %s"
                                .formatted(near, known.getOrDefault(near, "").substring(0, 12)))
                .orElse("");
    }

    private List<String> beginnings(int length) {
        return all().stream().map(host -> host.id().substring(0, length)).distinct().toList();
    }

    /** Approves a host that waits; an active one stays as it is. */
    public HostRecord approve(HostId id, Actor actor) {
        var change = new Change(actor, "davit.operator.v1.Hosts/Approve", "host/" + id, id.value());
        changes.make(
                change,
                transaction -> {
                    HostRecord host = require(transaction, id);
                    return switch (host.state()) {
                        case ACTIVE -> host;
                        case PENDING ->
                                enrolments.approve(transaction, host, host.key(), actor.name());
                        case RETIRED ->
                                throw Answers.refusal(
                                        Status.FAILED_PRECONDITION,
                                        "cannot approve host %s: it was force-removed from its cluster; remove it with `davit hosts remove`, then enroll the machine again with a new token"
                                                .formatted(id));
                        case BANNED ->
                                throw Answers.refusal(
                                        Status.FAILED_PRECONDITION,
                                        "cannot approve host %s: it was removed; enroll it again with a new token"
                                                .formatted(id));
                    };
                });
        return require(records, id);
    }

    /** Ends what is known of a host that is in no cluster; its certificate and key are refused. */
    public HostRecord remove(HostId id, Actor actor) {
        var change = new Change(actor, "davit.operator.v1.Hosts/Remove", "host/" + id, id.value());
        return changes.make(
                change,
                transaction -> {
                    HostRecord host = require(transaction, id);
                    transaction
                            .find(HostBinding.TABLE, id.value())
                            .ifPresent(place -> {
                                boolean ofPool =
                                        transaction
                                                .find(PoolMember.TABLE, place.cluster() + "/" + id)
                                                .isPresent();
                                throw Answers.refusal(
                                        Status.FAILED_PRECONDITION,
                                        "cannot remove host %s: it is in use as %s in cluster %s; %s first"
                                                .formatted(
                                                        id,
                                                        place.name(),
                                                        place.cluster(),
                                                        ofPool
                                                                ? "run `davit hosts remove "
                                                                        + place.name()
                                                                        + "`"
                                                                : "remove it from the spec and"
                                                                        + " apply"));
                            });
                    return ban(transaction, host);
                });
    }

    private static HostRecord ban(Transaction transaction, HostRecord host) {
        HostRecord banned = host.banned();
        transaction.put(HostRecord.TABLE, host.id(), banned);
        transaction.remove(Enrolments.PENDING, host.id());
        transaction.remove(Retirement.TABLE, host.id());
        transaction.remove(Renewals.TABLE, host.id());
        return banned;
    }

    /**
     * A host without any right.
     *
     * @param revokedToken the one it enrolled with, if that could still bring in more machines
     */
    public record Evicted(HostRecord host, Optional<String> revokedToken) {}

    /**
     * Ends all rights of a host, wherever it is bound; it keeps its place until a plan without it
     * is done. With them ends the token that it enrolled with: whoever has the machine has that,
     * too.
     */
    public Evicted evict(HostId id, Actor actor) {
        var change = new Change(actor, "davit.operator.v1.Hosts/Evict", "host/" + id, id.value());
        return changes.make(
                change,
                transaction -> {
                    HostRecord banned = ban(transaction, require(transaction, id));
                    var token =
                            transaction
                                    .find(TokenRecord.TABLE, banned.tokenId())
                                    .filter(it -> it.isUsable(clock.instant()));
                    token.ifPresent(it ->
                            transaction.put(
                                    TokenRecord.TABLE, it.id(), it.revoked(clock.instant())));
                    return new Evicted(banned, token.map(TokenRecord::id));
                });
    }

    /**
     * Has hosts come back by certificates that ended however long ago.
     *
     * @param lasting from now on
     * @return when that is over
     */
    public Instant readmit(Duration lasting, Actor actor) {
        var readmission = new Readmission(clock.instant().plus(lasting));
        return changes.make(
                new Change(
                        actor, "davit.operator.v1.Hosts/Readmit", "controller", lasting.toString()),
                transaction -> {
                    readmission.put(transaction);
                    return readmission.until();
                });
    }

    /** Whose certificate has ended. */
    public List<HostRecord> ended() {
        return all().stream()
                .filter(host -> host.state().mayConnect())
                .filter(host ->
                        host.activeSerial()
                                .flatMap(serial -> records.find(CertificateRecord.TABLE, serial))
                                .filter(it -> clock.instant().isAfter(it.notAfter()))
                                .isPresent())
                .toList();
    }

    /** Notes something that a person should look at. */
    public void warn(HostId id, String warning) {
        if (find(id).filter(host -> host.withWarning(warning).equals(host)).isPresent()) {
            return;
        }
        var change =
                new Change(
                        Actor.controller(),
                        "davit.agent.v1.AgentGateway/Session",
                        "host/" + id,
                        warning);
        changes.make(
                change,
                transaction -> {
                    HostRecord host = require(transaction, id).withWarning(warning);
                    transaction.put(HostRecord.TABLE, id.value(), host);
                    return host;
                });
    }

    private static HostRecord require(Reads reads, HostId id) {
        return reads.find(HostRecord.TABLE, id.value())
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.NOT_FOUND,
                                "cannot find host %s: it is not enrolled".formatted(id),
                                "run `davit hosts` to list the hosts"));
    }
}
