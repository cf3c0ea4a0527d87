package io.davit.controller.security.pki;

import io.davit.common.HostId;
import io.davit.common.Identities;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.controller.security.pki.CertificateTemplate.Purpose;
import io.davit.controller.security.pki.CertificateTemplate.Usage;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Transaction;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The controller's own hierarchy: one root, and an issuing authority each for agents, operators and
 * controllers. A certificate of one class is therefore no certificate at all to the listener of
 * another.
 *
 * <pre>
 *   root (P-384) ─┬─ agent       clientAuth   spiffe://davit/host/ID         365 d, renewed 30 d
 *                 ├─ operator    clientAuth   spiffe://davit/operator/NAME   365 d
 *                 └─ controller  serverAuth   spiffe://davit/controller       90 d
 * </pre>
 *
 * While it is replaced there are two. One signs; certificates of both are accepted. A controller
 * shows a chain that leads to either root, so that nobody has to know the new one beforehand.
 */
public final class ControllerPki {

    static final Duration OWN_BACKDATE = Duration.ofHours(24);

    private static final Duration PEER_LIFE = Duration.ofDays(365);
    private static final Duration RENEWED_LIFE = Duration.ofDays(30);
    private static final Duration CONTROLLER_LIFE = Duration.ofDays(90);
    private static final Duration PEER_BACKDATE = Duration.ofMinutes(5);

    private final Authorities store;
    private final Clock clock;
    private final SecureRandom random;
    private volatile InForce inForce;

    private ControllerPki(Reads reads, Authorities store, Clock clock, SecureRandom random) {
        this.store = store;
        this.clock = clock;
        this.random = random;
        this.inForce = InForce.load(reads, store);
    }

    /**
     * What counts now.
     *
     * @param signing makes all new certificates
     * @param beside trusted as well, while a rotation is under way
     */
    private record InForce(Generations generations, Hierarchy signing, Optional<Beside> beside) {

        static InForce load(Reads reads, Authorities store) {
            var generations = Generations.find(reads);
            int signing = generations.signing();
            return new InForce(
                    generations,
                    Hierarchy.load(reads, store, signing),
                    generations
                            .beside()
                            .map(other ->
                                    new Beside(
                                            Hierarchy.load(reads, store, other),
                                            Hierarchy.loadBridge(reads, store, signing, other))));
        }

        /** Of both, the one that signs first. */
        private <T> List<T> both(Function<Hierarchy, T> part) {
            return Stream.concat(Stream.of(signing), beside.stream().map(Beside::hierarchy))
                    .map(part)
                    .toList();
        }
    }

    /**
     * @param bridge the signing root as this one's root has signed it
     */
    private record Beside(Hierarchy hierarchy, X509Certificate bridge) {}

    /** Makes the whole hierarchy; it must not exist yet. */
    public static void create(
            Transaction transaction, SealedSecrets secrets, Clock clock, SecureRandom random) {
        Hierarchy.create(transaction, new Authorities(secrets, random), 1, clock, random);
    }

    /** Opens the hierarchy that {@link #create} made, and those that came after it. */
    public static ControllerPki load(
            Reads reads, SealedSecrets secrets, Clock clock, SecureRandom random) {
        return new ControllerPki(reads, new Authorities(secrets, random), clock, random);
    }

    /** Which generations count, as they are stored. */
    public Generations generations(Reads reads) {
        return Generations.find(reads);
    }

    /** Makes another hierarchy, which is to sign; it counts after {@link #reload}. */
    public void rotate(Transaction transaction) {
        var now = Generations.find(transaction);
        var next = now.next(clock.instant());
        Hierarchy.create(transaction, store, next.signing(), clock, random);
        Hierarchy.bridge(transaction, store, now.signing(), next.signing(), clock);
        next.put(transaction);
    }

    /** Has the other hierarchy sign again, after {@link #reload}. */
    public void goBack(Transaction transaction) {
        Generations.find(transaction).back().put(transaction);
    }

    /**
     * Ends the hierarchy that does not sign, with its keys; trust in it ends at {@link #reload}.
     */
    public void finish(Transaction transaction) {
        var now = Generations.find(transaction);
        Hierarchy.remove(transaction, store, now.beside().orElseThrow(), now.signing());
        now.settled().put(transaction);
    }

    /** Takes what is stored now for what counts; open connections stay. */
    public void reload(Reads reads) {
        inForce = InForce.load(reads, store);
    }

    /** As of {@link Generations#trust}. */
    public long trust() {
        return inForce.generations().trust();
    }

    /**
     * What stands of a certificate whose holder trusts what counts now. Of any other it is empty:
     * that is to be renewed.
     */
    public Optional<CertificateRecord> upToDate(Reads reads, String serial) {
        return reads.find(CertificateRecord.TABLE, serial).filter(it -> it.trust() == trust());
    }

    /** The only trust anchors of the agents' listener. */
    public List<X509Certificate> agentIssuers() {
        return inForce.both(it -> it.agents().certificate());
    }

    /** The only trust anchors of the operators' listener. */
    public List<X509Certificate> operatorIssuers() {
        return inForce.both(it -> it.operators().certificate());
    }

    /** What agents and operators trust controllers by; the one that signs first. */
    public List<X509Certificate> roots() {
        return inForce.both(Hierarchy::root);
    }

    /** The same as PEM. */
    public String caBundlePem() {
        return Pem.ofCertificates(roots());
    }

    /** The pins that go into tokens. */
    public List<String> rootPins() {
        return roots().stream().map(root -> Keys.pin(root.getPublicKey())).toList();
    }

    /** That of the root that signs. */
    public String rootPin() {
        return rootPins().getFirst();
    }

    /** A certificate for an agent's key. */
    public IssuedCertificate issueAgent(HostId host, PublicKey key) {
        return issue(Hierarchy::agents, host.value(), Identities.ofHost(host), key, PEER_LIFE);
    }

    /** A certificate for the next key of an agent that renews its certificates. */
    public IssuedCertificate renewAgent(HostId host, PublicKey key) {
        return issue(Hierarchy::agents, host.value(), Identities.ofHost(host), key, RENEWED_LIFE);
    }

    /** Whether this was given to this host once; it may have ended. */
    public boolean isOfHost(X509Certificate certificate, HostId host) {
        return Identities.onlyUri(certificate).equals(Optional.of(Identities.ofHost(host)))
                && agentIssuers().stream().anyMatch(issuer -> Keys.isSignedBy(certificate, issuer));
    }

    /** Whether the older of two hierarchies has signed it, while a rotation is under way. */
    public boolean isOfReplaced(X509Certificate certificate) {
        InForce counts = inForce;
        return counts.beside()
                .map(Beside::hierarchy)
                .map(other -> counts.generations().signsNewest() ? other : counts.signing())
                .filter(older -> Keys.isSignedBy(certificate, older.agents().certificate()))
                .isPresent();
    }

    /** A certificate for an operator's key. */
    public IssuedCertificate issueOperator(String name, PublicKey key) {
        return issue(Hierarchy::operators, name, Identities.ofOperator(name), key, PEER_LIFE);
    }

    private IssuedCertificate issue(
            Function<Hierarchy, Authority> by,
            String commonName,
            String uri,
            PublicKey key,
            Duration life) {
        InForce counts = inForce;
        Authority issuer = by.apply(counts.signing());
        Instant now = clock.instant();
        X509Certificate leaf =
                issuer.sign(
                        new CertificateTemplate(
                                commonName,
                                List.of(),
                                List.of(uri),
                                List.of(),
                                List.of(),
                                Set.of(Purpose.CLIENT),
                                Set.of(Usage.DIGITAL_SIGNATURE),
                                false,
                                now.minus(PEER_BACKDATE),
                                now.plus(life)),
                        key);
        return new IssuedCertificate(
                List.of(leaf, issuer.certificate()), counts.generations().trust());
    }

    /**
     * A server certificate for a controller; the chain goes up to the root, since an agent that
     * knows only the token's pin has to find the pinned key in it. While there are two roots it
     * goes up to the other one, by the bridge between them.
     */
    public IssuedCertificate issueController(ControllerNames names, PublicKey key) {
        InForce counts = inForce;
        Authority issuer = counts.signing().controllers();
        Instant now = clock.instant();
        X509Certificate leaf =
                issuer.sign(
                        new CertificateTemplate(
                                "davit controller",
                                List.of(),
                                List.of(Identities.CONTROLLER),
                                names.dnsNames(),
                                names.ipAddresses(),
                                Set.of(Purpose.SERVER),
                                Set.of(Usage.DIGITAL_SIGNATURE),
                                false,
                                now.minus(OWN_BACKDATE),
                                now.plus(CONTROLLER_LIFE)),
                        key);
        var chain = new ArrayList<>(List.of(leaf, issuer.certificate()));
        counts.beside()
                .ifPresentOrElse(
                        other -> {
                            chain.add(other.bridge());
                            chain.add(other.hierarchy().root());
                        },
                        () -> chain.add(counts.signing().root()));
        return new IssuedCertificate(chain, counts.generations().trust());
    }
}
