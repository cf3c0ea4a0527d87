package io.davit.controller.cluster.credentials;

import io.davit.common.Csr;
import io.davit.common.HostId;
import io.davit.controller.engine.ports.CertificateIssuer;
import io.davit.controller.fleet.session.CertificateSigner.CertificateRefusedException;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Ref;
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
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Signs with a cluster's authorities what its hosts need: for etcd, and for its clients. */
public final class HostCertificates implements CertificateIssuer {

    private static final Duration LIFE = Duration.ofDays(365);
    private static final Duration BACKDATE = Duration.ofMinutes(5);

    private final Changes changes;
    private final Records records;
    private final SealedSecrets secrets;
    private final Clock clock;
    private final SecureRandom random;

    public HostCertificates(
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

    @Override
    public String issue(String cluster, HostId host, CertificateProfile profile, byte[] csr)
            throws CertificateRefusedException {
        String what = "cannot sign a certificate for host " + host + ": ";
        PublicKey key;
        try {
            key = Csr.verifiedKey(csr);
        } catch (IllegalArgumentException e) {
            throw new CertificateRefusedException(what + e.getMessage());
        }
        var material =
                StoredMaterial.find(records, secrets, cluster)
                        .orElseThrow(() ->
                                new CertificateRefusedException(
                                        what + "cluster " + cluster + " has no CA yet"));
        var authority =
                material.authority(profile.issuer(), random)
                        .orElseThrow(() ->
                                new CertificateRefusedException(
                                        what + "there is no issuer " + profile.issuer()));
        if (profile.issuerSha256() instanceof Ref.Known(var id)
                && !material.issuerSha256(profile.issuer()).equals(Optional.of(id))) {
            throw new CertificateRefusedException(
                    what + "the step refers to a CA that cluster " + cluster + " does not have");
        }
        var chain = new ArrayList<X509Certificate>();
        chain.add(authority.sign(template(profile), key));
        chain.addAll(material.chain(profile.issuer()));
        var issued = new IssuedCertificate(chain);
        CertificateLog.record(
                changes,
                Actor.controller(),
                "cluster.certificate",
                issued,
                cluster + "/" + profile.issuer(),
                "host/" + host);
        return issued.pem();
    }

    private CertificateTemplate template(CertificateProfile profile) {
        Instant now = clock.instant();
        Set<Purpose> purposes = new HashSet<>();
        for (String usage : profile.extendedKeyUsages()) {
            purposes.add(
                    switch (usage) {
                        case "serverAuth" -> Purpose.SERVER;
                        case "clientAuth" -> Purpose.CLIENT;
                        default ->
                                throw new IllegalArgumentException(
                                        "cannot sign: unknown key usage " + usage);
                    });
        }
        return new CertificateTemplate(
                profile.commonName(),
                List.of(),
                List.of(),
                profile.dnsNames(),
                profile.ipAddresses(),
                purposes,
                Set.of(Usage.DIGITAL_SIGNATURE, Usage.KEY_ENCIPHERMENT),
                false,
                now.minus(BACKDATE),
                now.plus(LIFE));
    }
}
