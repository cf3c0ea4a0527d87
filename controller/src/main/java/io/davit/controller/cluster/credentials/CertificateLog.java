package io.davit.controller.cluster.credentials;

import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.security.pki.IssuedCertificate;

/** Who got which certificate of a cluster: kept beside the audit's line, in one transaction. */
final class CertificateLog {

    private CertificateLog() {}

    /**
     * @param method what was asked for, as the audit names it
     * @param issuer CLUSTER/NAME of the authority
     * @param target whose it is
     */
    static void record(
            Changes changes,
            Actor actor,
            String method,
            IssuedCertificate issued,
            String issuer,
            String target) {
        String subject = issued.leaf().getSubjectX500Principal().getName();
        changes.make(
                new Change(actor, method, target, issuer + " " + subject),
                transaction -> {
                    CertificateRecord.add(transaction, issued, subject, issuer, target);
                    return issued;
                });
    }
}
