package io.davit.controller.security.pki;

import io.davit.common.Keys;
import io.davit.controller.security.pki.CertificateTemplate.Purpose;
import io.davit.controller.security.pki.CertificateTemplate.Usage;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Transaction;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** One generation of the controller's own authorities: a root, and what it has signed. */
record Hierarchy(
        X509Certificate root, Authority agents, Authority operators, Authority controllers) {

    private static final String ROOT = "/root";
    private static final Duration LIFE = Duration.ofDays(3650);
    private static final Set<Usage> USAGES =
            Set.of(Usage.SIGN_CERTIFICATES, Usage.SIGN_REVOCATIONS);

    /** The folder of a generation; the first one was there before there could be others. */
    private static String place(int generation) {
        return generation == 1 ? "controller" : "controller." + generation;
    }

    /** In certificates; two roots must not have one name. */
    private static String named(String what, int generation) {
        return "Davit " + what + (generation == 1 ? "" : " " + generation);
    }

    /** Makes a generation; it must not exist yet. */
    static void create(
            Transaction transaction,
            Authorities store,
            int generation,
            Clock clock,
            SecureRandom random) {
        Authority root =
                Authority.selfSigned(
                        template("controller root", generation, Set.of(), clock),
                        Keys.newP384(random),
                        random);
        store.add(transaction, place(generation) + ROOT, root);
        for (String name : List.of("agent", "operator", "controller")) {
            var purpose = name.equals("controller") ? Purpose.SERVER : Purpose.CLIENT;
            var pair = Keys.newP256(random);
            X509Certificate certificate =
                    root.sign(
                            template(name + " issuer", generation, Set.of(purpose), clock),
                            pair.getPublic());
            store.add(
                    transaction,
                    place(generation) + "/" + name,
                    new Authority(certificate, pair.getPrivate(), random));
        }
    }

    private static CertificateTemplate template(
            String what, int generation, Set<Purpose> purposes, Clock clock) {
        Instant now = clock.instant();
        return CertificateTemplate.authority(
                named(what, generation),
                purposes,
                USAGES,
                now.minus(ControllerPki.OWN_BACKDATE),
                now.plus(LIFE));
    }

    static Hierarchy load(Reads reads, Authorities store, int generation) {
        String place = place(generation);
        return new Hierarchy(
                store.load(reads, place + ROOT).certificate(),
                store.load(reads, place + "/agent"),
                store.load(reads, place + "/operator"),
                store.load(reads, place + "/controller"));
    }

    /**
     * Has each of two roots sign the other one's key: by such a bridge in a chain, whoever trusts
     * one of them alone trusts what the other has signed.
     */
    static void bridge(
            Transaction transaction, Authorities store, int one, int other, Clock clock) {
        Authority first = store.load(transaction, place(one) + ROOT);
        Authority second = store.load(transaction, place(other) + ROOT);
        store.addCertificate(
                transaction, bridgePlace(one, other), bridged(first, one, second, clock));
        store.addCertificate(
                transaction, bridgePlace(other, one), bridged(second, other, first, clock));
    }

    private static String bridgePlace(int of, int by) {
        return place(of) + "/root-by-" + by;
    }

    private static X509Certificate bridged(
            Authority root, int generation, Authority by, Clock clock) {
        return by.sign(
                template("controller root", generation, Set.of(), clock),
                root.certificate().getPublicKey());
    }

    /** The root of one generation as another one has signed it. */
    static X509Certificate loadBridge(Reads reads, Authorities store, int of, int by) {
        return store.loadCertificate(reads, bridgePlace(of, by));
    }

    /** Ends a generation, with its keys and the bridge from the one that stays. */
    static void remove(Transaction transaction, Authorities store, int generation, int stays) {
        store.removeBelow(transaction, place(generation));
        store.removeCertificate(transaction, bridgePlace(stays, generation));
    }
}
