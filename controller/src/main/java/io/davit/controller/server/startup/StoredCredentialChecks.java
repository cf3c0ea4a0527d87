package io.davit.controller.server.startup;

import io.davit.common.HostId;
import io.davit.controller.backup.archive.UnknownAgents;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.security.access.CredentialChecks;
import io.davit.controller.security.access.OperatorRecord;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.state.store.Records;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Asks the state as it is committed now: nothing is remembered between two calls. */
final class StoredCredentialChecks implements CredentialChecks {

    private final Records records;
    private final UnknownAgents unknownAgents;
    private final Predicate<String> mustRenew;

    /**
     * @param mustRenew whether an operator's certificate of this serial number is to be renewed now
     */
    StoredCredentialChecks(
            Records records, UnknownAgents unknownAgents, Predicate<String> mustRenew) {
        this.records = records;
        this.mustRenew = mustRenew;
        this.unknownAgents = unknownAgents;
    }

    @Override
    public Result ofHost(Peer agent) {
        HostId id = agent.requireHost();
        Result result = stored(id, agent);
        if (result instanceof Refused refused) {
            unknownAgents.came(id, refused.why());
        } else {
            unknownAgents.accepted(id);
        }
        return result;
    }

    /** One of this number that somebody else made with an authority's key does not count. */
    private boolean isGivenOut(Peer peer) {
        return CertificateRecord.isGivenOut(records, peer.serial(), peer.sha256());
    }

    private Result stored(HostId id, Peer agent) {
        Optional<String> shown = Optional.of(agent.serial());
        Optional<HostRecord> host = records.find(HostRecord.TABLE, id.value());
        if (host.isEmpty()) {
            return new Refused("host " + id + " is not enrolled");
        }
        boolean isItsOwn =
                host.get().activeSerial().equals(shown) || host.get().pendingSerial().equals(shown);
        if (!host.get().state().mayConnect() || !isItsOwn || !isGivenOut(agent)) {
            return new Refused(
                    "host %s is in state %s, or the certificate is not its current one"
                            .formatted(id, host.get().state().text()));
        }
        return new AcceptedHost();
    }

    @Override
    public boolean mustRenew(String serial) {
        return mustRenew.test(serial);
    }

    @Override
    public Result ofOperator(Peer peer) {
        String name = peer.operator().orElse("");
        Optional<OperatorRecord> operator =
                name.isEmpty() ? Optional.empty() : records.find(OperatorRecord.TABLE, name);
        return operator.filter(found -> found.certificateSerials().contains(peer.serial()))
                .filter(_ -> isGivenOut(peer))
                .<Result>map(
                        found -> new AcceptedOperator(found.access(), Set.copyOf(found.clusters())))
                .orElseGet(() ->
                        new Refused(
                                "operator %s does not exist, or the certificate is not their current one"
                                        .formatted(name)));
    }
}
