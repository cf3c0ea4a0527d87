package io.davit.controller.plan.role;

import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Ref;
import java.time.Duration;
import java.util.List;

/** Certificate profiles with an issuer that may still have to be made. */
public final class Profiles {

    /** Certificates are made for a year; with this left they are made anew. */
    private static final Duration MIN_REMAINING = Duration.ofDays(90);

    private Profiles() {}

    public static CertificateProfile of(
            PlanContext context,
            String issuer,
            String commonName,
            List<String> dnsNames,
            List<String> addresses,
            List<String> usages) {
        Ref authority =
                context.material()
                        .issuerSha256(issuer)
                        .<Ref>map(Ref.Known::new)
                        .orElseGet(() ->
                                new Ref.OutputOf(
                                        context.material().made()
                                                ? StepIds.SERVER_CREDENTIALS
                                                : StepIds.MATERIAL));
        return new CertificateProfile(
                issuer, authority, commonName, dnsNames, addresses, usages, MIN_REMAINING);
    }
}
