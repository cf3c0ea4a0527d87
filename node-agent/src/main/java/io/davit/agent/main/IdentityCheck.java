package io.davit.agent.main;

import io.davit.agent.identity.HostIdentity;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.identity.Machine;
import io.davit.common.DoctorFinding;
import java.util.Optional;

/** The doctor's check that the agent's identity belongs to this machine. It changes no file. */
final class IdentityCheck {

    private static final String NAME = "identity";

    private IdentityCheck() {}

    /** Returns no finding for a machine that was never enrolled. */
    static Optional<DoctorFinding> of(IdentityStore store, Machine here) {
        var current = store.current();
        if (current.filter(it -> here.differenceFrom(it.machine()).isEmpty()).isPresent()) {
            return Optional.of(DoctorFinding.ok(NAME, "host " + current.get().hostId()));
        }
        var stale = store.stale();
        if (stale.filter(it -> here.isSameAs(it.machine())).isPresent()) {
            return Optional.of(
                    DoctorFinding.warn(
                            NAME,
                            "the identity of host %s is set aside, and matches this machine again"
                                    .formatted(stale.get().hostId()),
                            "run `systemctl restart davit-agent`"));
        }
        return current.or(() -> stale).map(it -> mismatch(it, here));
    }

    private static DoctorFinding mismatch(HostIdentity identity, Machine here) {
        return DoctorFinding.fail(
                NAME,
                "the agent cannot use the identity of host %s: %s"
                        .formatted(
                                identity.hostId(),
                                here.differenceFrom(identity.machine())
                                        .orElse("the machine-id or the product UUID is missing")),
                here.remedyFor(identity.machine()));
    }
}
