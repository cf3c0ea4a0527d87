package io.davit.controller.cluster.credentials;

import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateTemplate;
import io.davit.controller.security.pki.CertificateTemplate.Purpose;
import io.davit.controller.security.pki.CertificateTemplate.Usage;
import io.davit.controller.security.pki.IssuedCertificate;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lets people into a cluster: client certificates for keys that they have made. They cannot be
 * revoked, so each is recorded and ends by itself.
 */
public final class ClientCertificates {

    private static final Duration BACKDATE = Duration.ofMinutes(5);

    private final Changes changes;
    private final Records records;
    private final SealedSecrets secrets;
    private final Clock clock;
    private final SecureRandom random;

    public ClientCertificates(
            Changes changes,
            Records records,
            SealedSecrets secrets,
            Clock clock,
            SecureRandom random) {
        this.changes = changes;
        this.records = records;
        this.secrets = secrets;
        this.clock = clock;
        this.random = random;
    }

    /** What a kubeconfig needs beside the key. */
    public record Access(String serverCaPem, String certificatePem, Instant notAfter) {}

    /**
     * Makes a certificate for somebody's key.
     *
     * @return empty if the cluster has no material yet
     */
    public Optional<Access> issue(
            String cluster, KubernetesUser user, PublicKey key, Duration life, Actor actor) {
        return StoredMaterial.find(records, secrets, cluster)
                .map(material -> issue(material, user, key, life, actor));
    }

    private Access issue(
            StoredMaterial material,
            KubernetesUser user,
            PublicKey key,
            Duration life,
            Actor actor) {
        Instant now = clock.instant();
        var template =
                new CertificateTemplate(
                        user.name(),
                        user.groups(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Set.of(Purpose.CLIENT),
                        Set.of(Usage.DIGITAL_SIGNATURE, Usage.KEY_ENCIPHERMENT),
                        false,
                        now.minus(BACKDATE),
                        now.plus(life));
        var authority = material.authority(MaterialNames.K3S_CLIENT_ISSUER, random).orElseThrow();
        var issued = new IssuedCertificate(List.of(authority.sign(template, key)));
        CertificateLog.record(
                changes,
                actor,
                "davit.operator.v1.Clusters/Kubeconfig",
                issued,
                material.cluster() + "/client-ca",
                "cluster/" + material.cluster());
        return new Access(
                material.open(MaterialNames.k3sCertificate("server-ca")),
                issued.pem(),
                issued.notAfter());
    }
}
