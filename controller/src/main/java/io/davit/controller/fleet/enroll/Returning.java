package io.davit.controller.fleet.enroll;

import io.davit.common.FingerprintWords;
import io.davit.common.HostId;
import io.davit.controller.fleet.enroll.HostRecord.Description;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.security.pki.IssuedCertificate;
import io.davit.controller.state.store.Transaction;
import io.grpc.Status;
import java.util.function.Predicate;

/**
 * Gives the machine of a host that is known another identity, where the one that it had is lost, or
 * can prove nothing any more. HostId and place stay.
 *
 * <ol>
 *   <li>The host is one that may connect: who was removed or evicted does not come back so.
 *   <li>Nobody with its identity is here.
 *   <li>It is the machine that it was: what runs in a cluster as this host is on its disk. Another
 *       machine takes its place by {@code davit apply --replace}.
 * </ol>
 */
final class Returning {

    private final ControllerPki pki;
    private final Predicate<HostId> isHere;

    Returning(ControllerPki pki, Predicate<HostId> isHere) {
        this.pki = pki;
        this.isHere = isHere;
    }

    /** Gives a new key the host's name; what the host had before opens no session from then on. */
    Enrolments.Enrolled admit(
            Transaction transaction,
            TokenHost terms,
            Enrolments.Attempt attempt,
            TokenRecord token) {
        HostRecord host =
                transaction
                        .find(HostRecord.TABLE, terms.hostId())
                        .filter(it -> it.state() == HostState.ACTIVE)
                        .orElseThrow(() ->
                                Enrolments.refused(
                                        Status.PERMISSION_DENIED,
                                        token.id(),
                                        "the token is for host %s, which has been removed; create a token for a new host"
                                                .formatted(terms.hostId())));
        HostId id = new HostId(host.id());
        if (isHere.test(id)) {
            throw Enrolments.refused(
                    Status.ALREADY_EXISTS,
                    token.id(),
                    "a machine is already connected as host %s".formatted(id));
        }
        requireSame(host.description(), attempt.description(), token);
        IssuedCertificate issued = pki.issueAgent(id, attempt.key());
        CertificateRecord.add(transaction, issued, "host/" + id, "agent", token.createdBy());
        Renewals.takeKey(transaction, host, attempt.key());
        transaction.put(
                HostRecord.TABLE,
                id.value(),
                host.returned(attempt, issued, FingerprintWords.of(attempt.key())));
        return new Enrolments.Enrolled(id, issued.pem());
    }

    private static void requireSame(Description was, Description is, TokenRecord token) {
        boolean another =
                differ(was.machineId(), is.machineId())
                        || differ(was.productUuid(), is.productUuid());
        if (another) {
            throw Enrolments.refused(
                    Status.FAILED_PRECONDITION,
                    token.id(),
                    "this machine is not the original host %s, or it was reinstalled: its machine-id is %s, expected %s; enroll it as a new host, then run `davit apply --replace`"
                            .formatted(was.hostname(), is.machineId(), was.machineId()));
        }
    }

    private static boolean differ(String was, String is) {
        return !was.isEmpty() && !is.isEmpty() && !was.equals(is);
    }
}
