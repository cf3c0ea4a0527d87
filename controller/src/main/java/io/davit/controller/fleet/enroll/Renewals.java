package io.davit.controller.fleet.enroll;

import io.davit.common.FingerprintWords;
import io.davit.common.HostId;
import io.davit.common.Keys;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.security.pki.IssuedCertificate;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import io.davit.proto.agent.v1.RenewRequest;
import io.davit.proto.agent.v1.RenewResponse;
import io.grpc.Status;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives hosts another certificate over the one that they have. HostId and place stay.
 *
 * <pre>
 *   active ──renew──────────────────────────────▶ and a pending one ──it is shown──▶ that is active
 *   any that it was given once ──rejoin, by its key─────────▲
 * </pre>
 *
 * Until the pending one is shown both are good, so a lost reply, or an agent that dies before it
 * has saved it, costs nothing. A certificate that has ended, or that the state does not know since
 * a disk or the state itself went back in time, opens no session, but proves the host here.
 */
public final class Renewals {

    private static final Logger LOG = LoggerFactory.getLogger(Renewals.class);

    /** How long after its end a certificate's key still proves a host. */
    static final Duration LATEST = Duration.ofDays(90);

    /** No honest agent renews a certificate that is younger; every one leaves a row. */
    private static final Duration YOUNGEST = Duration.ofDays(1);

    /** For another key, where the reply was lost and the key with it. */
    private static final Duration PAUSE = Duration.ofMinutes(1);

    /** For so long nobody with a host's identity must have been here before it may come back. */
    static final Duration QUIET = Duration.ofMinutes(5);

    static final Table<Renewal> TABLE = new Table<>("host-renewal", Renewal.class);

    private final Changes changes;
    private final Records records;
    private final ControllerPki pki;
    private final LiveHosts live;
    private final Clock clock;
    private final Instant began;

    public Renewals(
            Changes changes, Records records, ControllerPki pki, LiveHosts live, Clock clock) {
        this.changes = changes;
        this.records = records;
        this.pki = pki;
        this.live = live;
        this.clock = clock;
        this.began = clock.instant();
    }

    /**
     * The pending certificate of a host.
     *
     * @param publicKey SubjectPublicKeyInfo, base64
     */
    record Renewal(String publicKey, String serial, String certificatePem, Instant madeAt) {

        PublicKey key() {
            return Keys.ofSpki(Base64.getDecoder().decode(publicKey));
        }
    }

    /**
     * Answers a host that shows its certificate: another one for its new key; the same if it is
     * asked for again.
     *
     * @throws io.grpc.StatusRuntimeException with the reason, if it is refused
     */
    public RenewResponse renew(Peer peer, RenewRequest request) {
        HostId id = peer.requireHost();
        requireOld(id, peer.serial());
        String chain =
                give(
                        id,
                        EnrollmentService.verifiedKey(request.getCsr()),
                        new Change(
                                peer.actor(),
                                "davit.agent.v1.AgentGateway/Renew",
                                "host/" + id,
                                ""));
        return RenewResponse.newBuilder()
                .setCertificateChainPem(chain)
                .setCaBundlePem(pki.caBundlePem())
                .build();
    }

    /** Of other authorities than count now it may be as young as it likes. */
    private void requireOld(HostId id, String serial) {
        pki.upToDate(records, serial)
                .map(CertificateRecord::notBefore)
                .filter(from -> isWithin(YOUNGEST, from))
                .ifPresent(from -> {
                    throw refused(
                            Status.RESOURCE_EXHAUSTED,
                            id,
                            "its current certificate was issued less than a day ago; check the"
                                    + " host's clock");
                });
    }

    private boolean isWithin(Duration length, Instant before) {
        return Duration.between(before, clock.instant()).abs().compareTo(length) < 0;
    }

    /**
     * The same for a host that has proven the key of a certificate that cannot open a session.
     *
     * @param shown by which it was given once
     * @return the chain, leaf first, PEM
     */
    String rejoin(HostId id, X509Certificate shown, PublicKey key, Actor actor) {
        Instant end = shown.getNotAfter().toInstant();
        Instant now = clock.instant();
        if (now.isAfter(end.plus(LATEST)) && !Readmission.isOpen(records, now)) {
            throw refused(
                    Status.PERMISSION_DENIED,
                    id,
                    "its certificate expired at %s, more than %d days ago; run `davit hosts readmit` to let the host reconnect"
                            .formatted(end, LATEST.toDays()));
        }
        HostRecord host = allowed(records, id);
        boolean isGivenOut =
                CertificateRecord.isGivenOut(
                        records,
                        IssuedCertificate.serialOf(shown),
                        IssuedCertificate.sha256Of(shown));
        boolean isKnown =
                Stream.concat(host.activeSerial().stream(), host.pendingSerial().stream())
                        .anyMatch(IssuedCertificate.serialOf(shown)::equals);
        if (clock.instant().isBefore(end) && isKnown && isGivenOut) {
            throw refused(
                    Status.FAILED_PRECONDITION,
                    id,
                    "its current certificate is still valid; connect with that certificate");
        }
        if (!isGivenOut) {
            refuseReplaced(id, shown);
        }
        requireQuiet(id);
        return give(
                id, key, new Change(actor, "davit.agent.v1.Enrollment/Rejoin", "host/" + id, ""));
    }

    /**
     * A state that went back in time does not know its hosts' newest certificates. Where
     * authorities are replaced, the older one's keys may be in wrong hands, and with them one is
     * soon made.
     */
    private void refuseReplaced(HostId id, X509Certificate shown) {
        if (pki.isOfReplaced(shown)) {
            throw refused(
                    Status.PERMISSION_DENIED,
                    id,
                    "its certificate is unknown to this controller and was issued by a CA that is"
                            + " being rotated; enroll the host again with a token from `davit token"
                            + " create --for "
                            + id
                            + "`");
        }
    }

    /** Every session ends now and then: a copy must not slip into the gap. */
    private void requireQuiet(HostId id) {
        var seen = live.seen(id);
        if (live.isHere(id)) {
            LOG.warn(
                    "host {} requested a certificate while it is already connected; the machine may"
                            + " have been cloned",
                    id);
            throw refused(
                    Status.ALREADY_EXISTS,
                    id,
                    "a machine with this host's ID and key is already connected; a cloned machine"
                            + " must enroll as a new host");
        }
        if (isWithin(QUIET, seen.map(LiveHosts.Seen::lastSeen).orElse(began))) {
            throw refused(
                    Status.UNAVAILABLE,
                    id,
                    "another machine with this host's ID and key may still be running; retry after %d minutes in which that machine is offline and the controller is running"
                            .formatted(QUIET.toMinutes()));
        }
    }

    private String give(HostId id, PublicKey key, Change change) {
        return changes.make(
                change,
                transaction -> {
                    HostRecord host = allowed(transaction, id);
                    Optional<Renewal> pending = transaction.find(TABLE, id.value());
                    if (pending.filter(it -> it.publicKey().equals(encoded(key))).isPresent()) {
                        return pending.get().certificatePem();
                    }
                    if (pending.filter(it -> isWithin(PAUSE, it.madeAt())).isPresent()) {
                        throw refused(
                                Status.RESOURCE_EXHAUSTED,
                                id,
                                "it received a certificate less than a minute ago");
                    }
                    if (transaction.find(Enrolments.KEYS, Keys.spkiSha256(key)).isPresent()) {
                        throw refused(
                                Status.ALREADY_EXISTS,
                                id,
                                "the key is already in use; generate a new key");
                    }
                    pending.ifPresent(
                            it -> transaction.remove(CertificateRecord.TABLE, it.serial()));
                    IssuedCertificate issued = pki.renewAgent(id, key);
                    CertificateRecord.add(transaction, issued, "host/" + id, "agent", "renewal");
                    transaction.put(
                            HostRecord.TABLE, id.value(), host.withPending(issued.serial()));
                    transaction.put(
                            TABLE,
                            id.value(),
                            new Renewal(
                                    encoded(key), issued.serial(), issued.pem(), clock.instant()));
                    return issued.pem();
                });
    }

    /**
     * A host shows this certificate: if it is the pending one, it is the active one from now on.
     */
    public void shown(HostId id, String serial) {
        boolean pending =
                records.find(HostRecord.TABLE, id.value())
                        .flatMap(HostRecord::pendingSerial)
                        .filter(serial::equals)
                        .isPresent();
        if (!pending) {
            return;
        }
        changes.make(
                new Change(Actor.controller(), "host.renewed", "host/" + id, serial),
                transaction -> {
                    var renewal = transaction.find(TABLE, id.value());
                    var host = transaction.find(HostRecord.TABLE, id.value());
                    if (renewal.isPresent()
                            && host.isPresent()
                            && host.get().pendingSerial().equals(Optional.of(serial))) {
                        activate(transaction, host.get(), renewal.get());
                    }
                    return id;
                });
    }

    private static void activate(Transaction transaction, HostRecord host, Renewal renewal) {
        PublicKey key = renewal.key();
        takeKey(transaction, host, key);
        host.activeSerial().ifPresent(it -> transaction.remove(CertificateRecord.TABLE, it));
        transaction.put(
                HostRecord.TABLE, host.id(), host.renewed(renewal, FingerprintWords.of(key)));
    }

    /** Another key is the host's from now on, and a certificate that it was yet to show is void. */
    static void takeKey(Transaction transaction, HostRecord host, PublicKey key) {
        transaction.remove(Enrolments.KEYS, Enrolments.keyId(host));
        transaction.add(Enrolments.KEYS, Keys.spkiSha256(key), new Enrolments.KeyOwner(host.id()));
        transaction.remove(TABLE, host.id());
    }

    private static HostRecord allowed(Reads reads, HostId id) {
        return reads.find(HostRecord.TABLE, id.value())
                .filter(host -> host.state().mayConnect())
                .orElseThrow(() ->
                        refused(
                                Status.PERMISSION_DENIED,
                                id,
                                "the host is unknown or was removed; enroll the machine again"));
    }

    private static String encoded(PublicKey key) {
        return Base64.getEncoder().encodeToString(key.getEncoded());
    }

    private static RuntimeException refused(Status status, HostId id, String why) {
        return Answers.refusal(
                status, "cannot issue a new certificate to host %s: %s".formatted(id, why));
    }
}
