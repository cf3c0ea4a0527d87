package io.davit.controller.cluster.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.Csr;
import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.common.RestartInputs;
import io.davit.common.Secret;
import io.davit.controller.fleet.session.CertificateSigner.CertificateRefusedException;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Content.SecretRef;
import io.davit.controller.plan.material.Material.SlotDigests;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.security.pki.IssuedCertificate;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Sealer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterPkiTest {

    private static final HostId HOST = new HostId("0123456789abcdef0123456789abcdef");
    private static final Secret INVENTORY_KEY = Secret.ofText("host key");

    private final SecureRandom random = new SecureRandom();
    private final InMemoryStore store = new InMemoryStore();
    private final Records records = new Records(store);
    private final Changes changes = new Changes(store, Secret.ofText("audit"), Clock.systemUTC());
    private final SealedSecrets sealed =
            new SealedSecrets(
                    new Sealer(
                            "k1",
                            Secret.of(
                                    "0123456789abcdef0123456789abcdef"
                                            .getBytes(StandardCharsets.US_ASCII)),
                            random));
    private final ClusterSecrets secrets = new ClusterSecrets(records, sealed);
    private final HostCertificates hosts =
            new HostCertificates(changes, records, sealed, Clock.systemUTC(), random);
    private final ClientCertificates people =
            new ClientCertificates(changes, records, sealed, Clock.systemUTC(), random);
    private ClusterMaterial material = newMaterial();

    private ClusterMaterial newMaterial() {
        return new ClusterMaterial(
                changes, records, sealed, _ -> INVENTORY_KEY, Clock.systemUTC(), random);
    }

    @BeforeEach
    void make() {
        material.make("prod");
    }

    private Secret value(String name) {
        return secrets.resolve("prod", new SecretRef(name, 1));
    }

    private X509Certificate certificate(String name) {
        return Pem.certificates(value(name).revealText()).getFirst();
    }

    private CertificateProfile profile(String issuer, List<String> usages) {
        return new CertificateProfile(
                issuer,
                new Ref.Known(material.material("prod").issuerSha256(issuer).orElseThrow()),
                "etcd e1",
                List.of("localhost"),
                List.of("198.18.0.11", "127.0.0.1"),
                usages,
                Duration.ofDays(30));
    }

    @Test
    void beforeItIsMadeNothingIsKnownAndEveryClusterHasItsOwn() {
        assertThat(material.material("other").made()).isFalse();
        material.make("other");
        assertThat(secrets.resolve("other", new SecretRef(MaterialNames.ETCD_CA, 1)))
                .isNotEqualTo(value(MaterialNames.ETCD_CA));
    }

    @Test
    void makingItAgainChangesNothing() {
        Secret before = value(MaterialNames.K3S_SERVER_PASSWORD);
        newMaterial().make("prod");
        material = newMaterial();
        assertThat(value(MaterialNames.K3S_SERVER_PASSWORD)).isEqualTo(before);
        assertThat(before.length()).as("256 bits in hex").isEqualTo(64);
    }

    @Test
    void anotherAgentTokenIsAVersionOfItsOwnMadeOnce() {
        var first = new SecretRef(MaterialNames.K3S_AGENT_PASSWORD, 1);
        var second = new SecretRef(MaterialNames.K3S_AGENT_PASSWORD, 2);
        var content = Content.of(second);
        assertThat(material.material("prod").version(MaterialNames.K3S_AGENT_PASSWORD))
                .isEqualTo(1);
        assertThat(material.material("prod").digests(HOST, "worker.token", true, content))
                .isEmpty();
        Secret old = secrets.resolve("prod", first);

        var next = new AgentToken(2, Map.of(HOST, "worker-3"));
        material.rotateAgentToken("prod", next);
        Secret made = secrets.resolve("prod", second);
        material = newMaterial();
        material.rotateAgentToken("prod", next);

        assertThat(secrets.resolve("prod", second)).isEqualTo(made).isNotEqualTo(old);
        assertThat(made.length()).as("256 bits in hex").isEqualTo(64);
        var prod = material.material("prod");
        assertThat(prod.agentToken()).isEqualTo(next);
        assertThat(prod.agentToken().isWithout(HOST)).isTrue();
        assertThat(prod.version(MaterialNames.K3S_SERVER_PASSWORD)).isEqualTo(1);
        assertThat(prod.digests(HOST, "worker.token", true, content)).isPresent();
        assertThatThrownBy(() -> material.rotateAgentToken("prod", new AgentToken(4, Map.of())))
                .hasMessageContaining("the current version is 2");
        assertThatThrownBy(() -> material.rotateAgentToken("other", next))
                .hasMessageContaining("cannot create version 2");
    }

    private String certified(String issuer) throws CertificateRefusedException {
        return hosts.issue(
                "prod",
                HOST,
                profile(issuer, List.of("serverAuth", "clientAuth")),
                Csr.of(Keys.newP256(random)));
    }

    /** Whether who trusts this version of a CA alone accepts a certificate that is shown so. */
    private boolean trusts(String ca, int version, String chain) throws GeneralSecurityException {
        var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            trusted.load(null, null);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        String pem = secrets.resolve("prod", new SecretRef(ca, version)).revealText();
        trusted.setCertificateEntry("ca", Pem.certificates(pem).getFirst());
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(trusted);
        try {
            ((X509TrustManager) factory.getTrustManagers()[0])
                    .checkServerTrusted(
                            Pem.certificates(chain).toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    /** Whoever has restarted and whoever has not accept each other. */
    @Test
    void whoTrustsAnyVersionThatStillCountsTrustsWhatTheNewestAuthoritySigns() throws Exception {
        for (var issuer :
                Map.of("etcd", MaterialNames.ETCD_CA, "etcd-peer", MaterialNames.ETCD_PEER_CA)
                        .entrySet()) {
            String ca = issuer.getValue();
            int now = material.material("prod").serverCredentials().version();
            String old = certified(issuer.getKey());
            change(it -> it.next(Map.of(HOST, "s3")));
            String next = certified(issuer.getKey());
            change(it -> it.next(Map.of()));
            String newest = certified(issuer.getKey());

            for (int version = now; version <= now + 2; version++) {
                assertThat(trusts(ca, version, newest)).as("by %d", version).isTrue();
            }
            assertThat(trusts(ca, now + 1, next)).isTrue();
            assertThat(trusts(ca, now + 2, next)).as("who was given up").isFalse();
            assertThat(trusts(ca, now + 1, old)).as("who was given up").isFalse();

            change(ServerCredentials::handedOut);
            change(ServerCredentials::settled);
            assertThat(trusts(ca, now + 2, certified(issuer.getKey()))).isTrue();
            assertThat(material.material("prod").issuerSha256(issuer.getKey()))
                    .as("nothing is certified again when it is over")
                    .contains(Digests.sha256Hex(Pem.certificates(newest).get(1).getEncoded()));
        }
    }

    private void change(UnaryOperator<ServerCredentials> change) {
        material.serverCredentials(
                "prod", change.apply(material.material("prod").serverCredentials()));
        material = newMaterial();
    }

    @Test
    void serverCredentialsAreMadeOnceForEachVersionAndGivenOutLater() {
        var first = new SecretRef(MaterialNames.ETCD_CA, 1);
        var second = new SecretRef(MaterialNames.ETCD_CA, 2);
        var next = ServerCredentials.FIRST.next(Map.of(HOST, "s3"));
        material.serverCredentials("prod", next);
        Secret made = secrets.resolve("prod", second);
        material.serverCredentials("prod", next);

        assertThat(secrets.resolve("prod", second))
                .isEqualTo(made)
                .isNotEqualTo(secrets.resolve("prod", first));
        var prod = material.material("prod");
        assertThat(prod.serverCredentials()).isEqualTo(next);
        assertThat(prod.version(MaterialNames.ETCD_CA)).isEqualTo(1);
        change(ServerCredentials::handedOut);
        assertThat(material.material("prod").version(MaterialNames.ETCD_CA)).isEqualTo(2);
        assertThat(prod.isEtcdIssuer(prod.issuerSha256("etcd").orElseThrow())).isTrue();
        assertThat(prod.isEtcdIssuer(Digests.sha256Hex("another"))).isFalse();
        for (String key : List.of("signing/etcd", "signing/etcd.2", "signing/etcd.crt")) {
            assertThatThrownBy(() -> secrets.resolve("prod", new SecretRef(key, 2)))
                    .isInstanceOf(IllegalStateException.class);
        }
        var tooFar = new ServerCredentials(4, 1, 1, Map.of());
        assertThatThrownBy(() -> material.serverCredentials("prod", tooFar))
                .hasMessageContaining("the current version is 2");
        assertThatThrownBy(() -> material.serverCredentials("other", next))
                .hasMessageContaining("cannot create version 2");
    }

    @Test
    void theK3sAuthoritiesAreSelfSignedOneCertificateEachAsK3sTakesThem() throws Exception {
        for (String name : MaterialNames.K3S_CAS) {
            assertThat(Pem.certificates(value(MaterialNames.k3sCertificate(name)).revealText()))
                    .hasSize(1);
            X509Certificate ca = certificate(MaterialNames.k3sCertificate(name));
            ca.verify(ca.getPublicKey());
            assertThat(ca.getBasicConstraints()).isEqualTo(Integer.MAX_VALUE);
            assertThat(ca.getCriticalExtensionOIDs())
                    .containsExactlyInAnyOrder("2.5.29.15", "2.5.29.19");
            boolean[] usage = ca.getKeyUsage();
            assertThat(new boolean[] {usage[0], usage[2], usage[5], usage[6]})
                    .containsExactly(true, true, true, false);
            byte[] message = {1, 2, 3};
            var key = Pem.ecPrivateKey(value(MaterialNames.k3sKey(name)));
            assertThat(Keys.verify(ca.getPublicKey(), message, Keys.sign(key, message))).isTrue();
        }
    }

    @Test
    void theHashOfTheServerCaIsThatOfItsExactBytes() {
        assertThat(value(MaterialNames.K3S_SERVER_CA_HASH).revealText())
                .isEqualTo(
                        Digests.sha256Hex(
                                value(MaterialNames.k3sCertificate("server-ca")).reveal()));
    }

    @Test
    void theServiceKeyIsPkcs1() {
        String pem = value(MaterialNames.K3S_SERVICE_KEY).revealText();
        assertThat(pem).startsWith("-----BEGIN RSA PRIVATE KEY-----\nMII");
        assertThat(pem).endsWith("-----END RSA PRIVATE KEY-----\n");
    }

    @Test
    void theKeysOfTheEtcdAuthoritiesNeverLeave() {
        for (String name : List.of("signing/etcd", "signing/etcd-peer")) {
            assertThatThrownBy(() -> value(name)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void digestsAreThoseThatAHostReports() {
        var content =
                new Content(
                        List.of(
                                new Content.Literal("token: "),
                                new SecretRef(MaterialNames.K3S_AGENT_PASSWORD, 1)));
        byte[] bytes =
                ("token: " + value(MaterialNames.K3S_AGENT_PASSWORD).revealText())
                        .getBytes(StandardCharsets.UTF_8);
        var prod = material.material("prod");
        assertThat(prod.digests(HOST, "worker.token", true, content))
                .contains(
                        new SlotDigests(
                                Digests.hmacHex(INVENTORY_KEY, bytes),
                                Digests.hmacHex(INVENTORY_KEY, bytes)));
        var config = Content.text("initial-cluster: \"a\"\nname: \"b\"\n");
        byte[] text = "initial-cluster: \"a\"\nname: \"b\"\n".getBytes(StandardCharsets.UTF_8);
        assertThat(prod.digests(HOST, "etcd.config", false, config))
                .contains(
                        new SlotDigests(
                                Digests.sha256Hex(text),
                                Digests.sha256Hex(RestartInputs.of("etcd.config", text))));
        assertThat(
                        prod.digests(
                                HOST,
                                "x",
                                false,
                                new Content(List.of(new SecretRef("k3s/unknown", 1)))))
                .isEmpty();
    }

    @Test
    void aCertificateSaysWhatTheProfileSaysForTheRequestsKey() throws Exception {
        KeyPair pair = Keys.newP256(random);
        String pem =
                hosts.issue(
                        "prod",
                        HOST,
                        profile("etcd", List.of("serverAuth", "clientAuth")),
                        Csr.of(pair));
        List<X509Certificate> chain = Pem.certificates(pem);
        X509Certificate leaf = chain.getFirst();
        assertThat(chain.get(1)).isEqualTo(certificate(MaterialNames.ETCD_CA));
        leaf.verify(chain.get(1).getPublicKey());
        assertThat(leaf.getPublicKey()).isEqualTo(pair.getPublic());
        assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=etcd e1");
        assertThat(leaf.getExtendedKeyUsage())
                .containsExactlyInAnyOrder("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(leaf.getSubjectAlternativeNames().toString())
                .isEqualTo("[[2, localhost], [7, 198.18.0.11], [7, 127.0.0.1]]");
        assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
        assertThat(records.find(CertificateRecord.TABLE, IssuedCertificate.serialOf(leaf)))
                .get()
                .extracting(CertificateRecord::issuer)
                .isEqualTo("prod/etcd");
    }

    @Test
    void aWrongRequestAnUnknownIssuerAndAnotherCaAreRefused() {
        byte[] csr = Csr.of(Keys.newP256(random));
        byte[] broken = csr.clone();
        broken[broken.length - 1] ^= 1;
        CertificateProfile good = profile("etcd", List.of("clientAuth"));
        assertThatThrownBy(() -> hosts.issue("prod", HOST, good, broken))
                .isInstanceOf(CertificateRefusedException.class);
        assertThatThrownBy(() -> hosts.issue("nowhere", HOST, good, csr))
                .hasMessageContaining("has no CA yet");
        var otherCa =
                new CertificateProfile(
                        "etcd-peer",
                        good.issuerSha256(),
                        "x",
                        List.of(),
                        List.of(),
                        List.of("clientAuth"),
                        Duration.ofDays(1));
        assertThatThrownBy(() -> hosts.issue("prod", HOST, otherCa, csr))
                .hasMessageContaining("refers to a CA that cluster");
        for (String issuer : List.of("client-ca", "signing/etcd", "")) {
            var unknown =
                    new CertificateProfile(
                            issuer,
                            good.issuerSha256(),
                            "x",
                            List.of(),
                            List.of(),
                            List.of(),
                            Duration.ofDays(1));
            assertThatThrownBy(() -> hosts.issue("prod", HOST, unknown, csr))
                    .hasMessageContaining("no issuer");
        }
    }

    @Test
    void theLoadBalancersCheckIsAUserWithoutAnyGroup() throws Exception {
        String pem =
                hosts.issue(
                        "prod",
                        HOST,
                        new CertificateProfile(
                                "k3s-client",
                                new Ref.Known(
                                        material.material("prod")
                                                .issuerSha256("k3s-client")
                                                .orElseThrow()),
                                "davit:lb-check",
                                List.of(),
                                List.of(),
                                List.of("clientAuth"),
                                Duration.ofDays(90)),
                        Csr.of(Keys.newP256(random)));
        X509Certificate leaf = Pem.certificates(pem).getFirst();
        leaf.verify(certificate(MaterialNames.k3sCertificate("client-ca")).getPublicKey());
        assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=davit:lb-check");
        assertThat(leaf.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
    }

    @Test
    void anAdminsAccessComesFromTheClientCaIsShortAndRecorded() throws Exception {
        var access =
                people.issue(
                                "prod",
                                KubernetesUser.admin("anna"),
                                Keys.newP256(random).getPublic(),
                                Duration.ofDays(30),
                                new Actor("operator/anna", "admin", "198.18.0.1"))
                        .orElseThrow();
        X509Certificate leaf = Pem.certificates(access.certificatePem()).getFirst();
        leaf.verify(certificate(MaterialNames.k3sCertificate("client-ca")).getPublicKey());
        assertThat(leaf.getSubjectX500Principal().getName())
                .isEqualTo("CN=davit:anna,O=system:masters");
        assertThat(access.notAfter()).isBefore(Instant.now().plus(Duration.ofDays(31)));
        assertThat(access.serverCaPem())
                .isEqualTo(value(MaterialNames.k3sCertificate("server-ca")).revealText());
        assertThat(records.all(CertificateRecord.TABLE))
                .anyMatch(row -> row.value().issuer().equals("prod/client-ca"));
        assertThat(
                        people.issue(
                                "none",
                                KubernetesUser.admin("anna"),
                                Keys.newP256(random).getPublic(),
                                Duration.ofDays(1),
                                Actor.controller()))
                .isEmpty();
    }

    @Test
    void somebodyElsesAccessHasTheirNameAndGroups() throws Exception {
        var access =
                people.issue(
                                "prod",
                                KubernetesUser.of("eve@example.test", List.of("dev", "qa"), "anna"),
                                Keys.newP256(random).getPublic(),
                                Duration.ofHours(8),
                                Actor.controller())
                        .orElseThrow();
        assertThat(
                        Pem.certificates(access.certificatePem())
                                .getFirst()
                                .getSubjectX500Principal()
                                .getName())
                .isEqualTo("CN=eve@example.test,O=qa,O=dev");
        for (String taken : List.of("system:masters", "davit:anna", "a b", "", "x".repeat(65))) {
            assertThatThrownBy(() -> KubernetesUser.of("eve", List.of(taken), "anna"))
                    .hasMessageContaining("characters from A-Z");
        }
    }

    @Test
    void nothingSecretStandsInTheStoreInTheOpen() {
        String password = value(MaterialNames.K3S_SERVER_PASSWORD).revealText();
        String key = value(MaterialNames.k3sKey("server-ca")).revealText().split("\n")[1];
        String hex = HexFormat.of().formatHex(password.getBytes(StandardCharsets.UTF_8));
        for (String table : List.of("secret/", "cluster-material/", "audit/")) {
            assertThat(store.list(table).toString())
                    .doesNotContain(password)
                    .doesNotContain(key)
                    .doesNotContain(hex);
        }
    }
}
