package io.davit.controller.security.pki;

import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;

/**
 * What stays of a certificate once it is given out.
 *
 * @param sha256 of the whole certificate: whoever has an authority's key can make another one of
 *     this number. Empty for an operator's certificate from release 6719f907, which stored only the
 *     serial number
 * @param subject identity or common name
 * @param issuer which authority: "agent", "operator", "controller", "prod/client-ca"
 * @param issuedFor who asked, for people
 * @param trust as of {@link IssuedCertificate}
 */
public record CertificateRecord(
        String serial,
        String sha256,
        String subject,
        String issuer,
        Instant notBefore,
        Instant notAfter,
        String issuedFor,
        long trust) {

    /** All certificates ever signed, by serial number. */
    public static final Table<CertificateRecord> TABLE =
            new Table<>("certificate", CertificateRecord.class);

    /** Whether the very certificate of this number and digest was given out, and still stands. */
    public static boolean isGivenOut(Reads reads, String serial, String sha256) {
        return reads.find(TABLE, serial)
                .filter(it -> it.sha256().equals(sha256) || it.sha256().isEmpty())
                .isPresent();
    }

    /** Records a certificate in the transaction that gives it out. */
    public static void add(
            Transaction transaction,
            IssuedCertificate issued,
            String subject,
            String issuer,
            String issuedFor) {
        transaction.add(
                TABLE,
                issued.serial(),
                new CertificateRecord(
                        issued.serial(),
                        IssuedCertificate.sha256Of(issued.leaf()),
                        subject,
                        issuer,
                        issued.leaf().getNotBefore().toInstant(),
                        issued.notAfter(),
                        issuedFor,
                        issued.trust()));
    }
}
