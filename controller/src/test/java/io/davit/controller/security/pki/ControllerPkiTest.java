package io.davit.controller.security.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.Csr;
import io.davit.common.HostId;
import io.davit.common.Identities;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.TestClock;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import io.davit.controller.state.store.Transaction;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ControllerPkiTest {

    private static final Instant START = Instant.parse("2026-06-01T12:00:00Z");
    private static final int REQUESTS = Integer.getInteger("davit.test.requests", 200);
    private static final HostId HOST = new HostId("0123456789abcdef0123456789abcdef");

    private final SecureRandom random = new SecureRandom();
    private final InMemoryStore store = new InMemoryStore();
    private final SealedSecrets secrets =
            new SealedSecrets(new Sealer("k", Secret.random(random, 32), random));
    private final TestClock clock = new TestClock(START);
    private final PublicKey key = Keys.newP256(random).getPublic();
    private final ControllerNames names =
            new ControllerNames(List.of("ctl.example.test", "198.18.0.2"));
    private ControllerPki pki;

    @BeforeEach
    void make() throws Exception {
        var transaction = new Transaction(store);
        ControllerPki.create(transaction, secrets, clock, random);
        transaction.commit();
        pki = ControllerPki.load(new Records(store), secrets, clock, random);
    }

    private static String uri(X509Certificate certificate) throws Exception {
        assertThat(certificate.getSubjectAlternativeNames()).hasSize(1);
        List<?> name = certificate.getSubjectAlternativeNames().iterator().next();
        assertThat(name.get(0)).isEqualTo(6);
        return (String) name.get(1);
    }

    private static void assertValid(IssuedCertificate issued, X509Certificate anchor, Instant at)
            throws Exception {
        var parameters = new PKIXParameters(Set.of(new TrustAnchor(anchor, null)));
        parameters.setRevocationEnabled(false);
        parameters.setDate(java.util.Date.from(at));
        var path =
                CertificateFactory.getInstance("X.509")
                        .generateCertPath(
                                issued.chain().stream()
                                        .filter(certificate -> !certificate.equals(anchor))
                                        .toList());
        CertPathValidator.getInstance("PKIX").validate(path, parameters);
    }

    @Test
    void anAgentsCertificateIsForAClientOfThisNameAndNothingElse() throws Exception {
        IssuedCertificate issued = pki.issueAgent(HOST, key);
        X509Certificate leaf = issued.leaf();
        assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=" + HOST);
        assertThat(uri(leaf)).isEqualTo("spiffe://davit/host/" + HOST);
        assertThat(leaf.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
        assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
        assertThat(leaf.getCriticalExtensionOIDs())
                .containsExactlyInAnyOrder("2.5.29.15", "2.5.29.19");
        assertThat(leaf.getNonCriticalExtensionOIDs())
                .containsExactlyInAnyOrder("2.5.29.37", "2.5.29.17", "2.5.29.14", "2.5.29.35");
        boolean[] usage = leaf.getKeyUsage();
        assertThat(usage[0]).isTrue();
        for (int i = 1; i < usage.length; i++) {
            assertThat(usage[i]).isFalse();
        }
        assertThat(leaf.getNotBefore().toInstant()).isEqualTo(START.minus(Duration.ofMinutes(5)));
        assertThat(leaf.getNotAfter().toInstant()).isEqualTo(START.plus(Duration.ofDays(365)));
        assertThat(leaf.getSerialNumber().bitLength()).isEqualTo(128);
        assertValid(issued, pki.agentIssuers().getFirst(), START);
    }

    /** Names, uses and an authority's rights that it asks for; and bits that are wrong. */
    private byte[] hostileRequest(KeyPair pair, Random wild) throws Exception {
        var asked = new ExtensionsGenerator();
        asked.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        asked.addExtension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        asked.addExtension(
                Extension.subjectAlternativeName,
                wild.nextBoolean(),
                new GeneralNames(
                        new GeneralName(
                                GeneralName.uniformResourceIdentifier, Identities.CONTROLLER)));
        byte[] request =
                new JcaPKCS10CertificationRequestBuilder(
                                new X500Name("CN=controller,O=system:masters"), pair.getPublic())
                        .addAttribute(
                                PKCSObjectIdentifiers.pkcs_9_at_extensionRequest, asked.generate())
                        .build(
                                new JcaContentSignerBuilder("SHA256withECDSA")
                                        .build(pair.getPrivate()))
                        .getEncoded();
        if (wild.nextBoolean()) {
            request[wild.nextInt(request.length)] ^= (byte) (1 << wild.nextInt(8));
        }
        return request;
    }

    @Test
    void ofARequestOnlyTheKeyGetsIntoACertificate() throws Exception {
        long seed = random.nextLong();
        System.out.println("seed " + seed);
        var wild = new Random(seed);
        var pair = Keys.newP256(random);
        var template = pki.issueAgent(HOST, key).leaf();
        int signed = 0;
        for (int i = 0; i < REQUESTS; i++) {
            byte[] request = hostileRequest(pair, wild);
            try {
                var leaf = pki.issueAgent(HOST, Csr.verifiedKey(request)).leaf();
                signed++;
                assertThat(leaf.getPublicKey()).isEqualTo(pair.getPublic());
                assertThat(leaf.getSubjectX500Principal())
                        .isEqualTo(template.getSubjectX500Principal());
                assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
                assertThat(leaf.getKeyUsage()).isEqualTo(template.getKeyUsage());
                assertThat(leaf.getExtendedKeyUsage()).isEqualTo(template.getExtendedKeyUsage());
                assertThat(uri(leaf)).isEqualTo(Identities.ofHost(HOST));
                assertThat(leaf.getCriticalExtensionOIDs())
                        .isEqualTo(template.getCriticalExtensionOIDs());
                assertThat(leaf.getNonCriticalExtensionOIDs())
                        .isEqualTo(template.getNonCriticalExtensionOIDs());
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageStartingWith("cannot accept certificate request");
            }
        }
        assertThat(signed).isBetween(REQUESTS / 3, REQUESTS * 2 / 3);
    }

    @Test
    void noClassOfCertificateIsValidUnderAnotherClassesIssuer() throws Exception {
        IssuedCertificate agent = pki.issueAgent(HOST, key);
        IssuedCertificate operator = pki.issueOperator("anna", key);
        assertThat(uri(operator.leaf())).isEqualTo("spiffe://davit/operator/anna");
        assertValid(operator, pki.operatorIssuers().getFirst(), START);
        assertThatThrownBy(
                        () -> agent.leaf().verify(pki.operatorIssuers().getFirst().getPublicKey()))
                .isNotNull();
        assertThatThrownBy(
                        () -> operator.leaf().verify(pki.agentIssuers().getFirst().getPublicKey()))
                .isNotNull();
    }

    @Test
    void aControllersCertificateLeadsToThePinnedRoot() throws Exception {
        IssuedCertificate issued = pki.issueController(names, key);
        X509Certificate root = issued.chain().getLast();
        assertThat(Keys.pin(root.getPublicKey())).isEqualTo(pki.rootPin());
        assertThat(Pem.certificates(pki.caBundlePem())).containsExactly(root);
        assertThat(root.getPublicKey().toString()).contains("secp384r1");
        assertValid(issued, root, START);
        assertThat(issued.leaf().getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
        assertThat(issued.leaf().getSubjectAlternativeNames().toString())
                .isEqualTo(
                        "[[6, spiffe://davit/controller], [2, ctl.example.test], [7, 198.18.0.2],"
                                + " [7, 127.0.0.1]]");
        assertThat(issued.leaf().getNotBefore().toInstant())
                .isEqualTo(START.minus(Duration.ofHours(24)));
        assertThat(issued.leaf().getNotAfter().toInstant())
                .isEqualTo(START.plus(Duration.ofDays(90)));
    }

    @Test
    void noLeafEndsAfterItsIssuer() {
        clock.advance(Duration.ofDays(3600));
        assertThat(pki.issueAgent(HOST, key).notAfter())
                .isEqualTo(pki.agentIssuers().getFirst().getNotAfter().toInstant());
    }

    @Test
    void serialsAreNotRepeated() {
        var serials = new HashSet<String>();
        for (int i = 0; i < 200; i++) {
            serials.add(pki.issueAgent(HOST, key).serial());
        }
        assertThat(serials).hasSize(200);
    }

    @Test
    void theControllersCertificateIsReplacedAtTwoThirdsOfItsLifeForNewConnections() {
        var certificate = new ControllerCertificate(pki, names, clock, random);
        var manager = certificate.keyManager();
        String before = manager.chooseEngineServerAlias("EC", null, null);
        assertThat(certificate.renewIfDue()).isFalse();
        clock.advance(Duration.ofDays(59));
        assertThat(certificate.renewIfDue()).isFalse();
        clock.advance(Duration.ofDays(2));
        assertThat(certificate.renewIfDue()).isTrue();
        String after = manager.chooseEngineServerAlias("EC", null, null);
        assertThat(after).isNotEqualTo(before);
        for (String alias : List.of(before, after)) {
            byte[] message = {1};
            assertThat(
                            Keys.verify(
                                    manager.getCertificateChain(alias)[0].getPublicKey(),
                                    message,
                                    Keys.sign(manager.getPrivateKey(alias), message)))
                    .as("key and chain belong together")
                    .isTrue();
        }
        assertThat(certificate.renewIfDue()).isFalse();
    }

    @Test
    void aCertificateThatWasMadeByAClockThatWasAheadIsReplacedOnceThatIsSetRight() {
        clock.advance(Duration.ofDays(3));
        var certificate = new ControllerCertificate(pki, names, clock, random);
        clock.set(Duration.ofDays(-3));

        assertThat(certificate.renewIfDue()).isTrue();

        assertThat(certificate.shown().leaf().getNotBefore()).isBefore(Date.from(clock.instant()));
        assertThat(certificate.renewIfDue()).isFalse();
    }

    @Test
    void aNameThatIsNoneIsRefusedWithTheName() {
        for (String bad : List.of("", "a b", "ctl.example.test.", "300.1.1.1", "x,y", "DNS:a")) {
            assertThatThrownBy(() -> new ControllerNames(List.of(bad)))
                    .as(bad)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(ControllerNames.isAddress("fd00::1")).isTrue();
    }
}
