package io.davit.controller.plan.host;

import io.davit.controller.model.observed.RoleInventory.CertificateState;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** Compares an installed certificate with the one that is wanted. */
final class Certificates {

    private Certificates() {}

    /** Why it has to be made anew; empty when it is right. */
    static Optional<Reason> judge(
            Optional<CertificateState> installed, CertificateProfile wanted, Instant now) {
        if (installed.isEmpty()) {
            return Optional.of(new Reason(Why.ABSENT, ""));
        }
        var is = installed.get();
        // first: whatever else differs waits for a person, and this must not wait with it
        if (is.notAfter().isBefore(now.plus(wanted.minRemaining()))) {
            return Optional.of(new Reason(Why.CERTIFICATE_ENDS, "valid until " + is.notAfter()));
        }
        if (!is.keyMatches()) {
            return differs("the private key is missing or does not match");
        }
        if (!(wanted.issuerSha256() instanceof Ref.Known known)
                || !known.id().equals(is.issuerSha256())) {
            return differs("issued by a different CA");
        }
        if (!is.commonName().equals(wanted.commonName())) {
            return differs("the common name is " + is.commonName());
        }
        if (!Set.copyOf(is.dnsNames()).equals(Set.copyOf(wanted.dnsNames()))
                || !Set.copyOf(is.ipAddresses()).equals(Set.copyOf(wanted.ipAddresses()))) {
            return differs("different DNS names or IP addresses");
        }
        if (!Set.copyOf(is.extendedKeyUsages()).equals(Set.copyOf(wanted.extendedKeyUsages()))) {
            return differs("different key usages");
        }
        return Optional.empty();
    }

    private static Optional<Reason> differs(String note) {
        return Optional.of(new Reason(Why.DIFFERS, note));
    }
}
