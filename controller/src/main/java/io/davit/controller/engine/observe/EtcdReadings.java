package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.ListedMember;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.EtcdVotes;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Who leads etcd and who has a vote, as the first member tells that serves. */
final class EtcdReadings {

    private static final String ROLE = Role.ETCD.text();

    private final Agents agents;

    EtcdReadings(Agents agents) {
        this.agents = agents;
    }

    /**
     * Asked only where it matters: some member has or has fetched another version than is wanted,
     * or it is not known how the last change of the members ended.
     *
     * @param members hosts that the controller made members
     */
    ObservedCluster readInto(
            ObservedCluster observed,
            List<HostId> members,
            ClusterRecord record,
            EtcdVersion wanted,
            Duration patience)
            throws InterruptedException {
        boolean matters =
                record.etcd() instanceof Bootstrapped etcd && etcd.change().isPresent()
                        || members.stream()
                                .flatMap(id -> observed.host(id).stream())
                                .flatMap(host -> host.role(ROLE).artifact("etcd").stream())
                                .anyMatch(it ->
                                        !it.version().equals(wanted.toString())
                                                || !it.fetchedSha256().isEmpty());
        return matters ? readInto(observed, members, patience) : observed;
    }

    /** The same in any case; unchanged where none can tell. */
    ObservedCluster readInto(ObservedCluster observed, List<HostId> members, Duration patience)
            throws InterruptedException {
        // the newest first: an older one may not know of downgrades
        var byVersion =
                members.stream()
                        .sorted(Comparator.comparingInt(id -> -minorVersion(observed, id)))
                        .toList();
        for (HostId id : byVersion) {
            if (observed.host(id).filter(ObservedHost::connected).isPresent()) {
                var told = ask(id, patience).filter(EtcdMember::servedRead);
                if (told.isPresent()) {
                    return observed.with(votes(observed, told.get()));
                }
            }
        }
        return observed;
    }

    private static int minorVersion(ObservedCluster observed, HostId id) {
        return observed.host(id)
                .flatMap(host -> host.role(ROLE).artifact("etcd"))
                .flatMap(it -> EtcdVersion.parse(it.version()))
                .map(EtcdVersion::minor)
                .orElse(0);
    }

    /** The name of a member is its HostId. */
    private static EtcdVotes votes(ObservedCluster observed, EtcdMember told) {
        var voters = new TreeSet<HostId>();
        Optional<HostId> leader = Optional.empty();
        for (ListedMember member : told.members()) {
            var host = observed.hosts().keySet().stream().filter(named(member)).findFirst();
            if (!member.isLearner()) {
                host.ifPresent(voters::add);
            }
            if (member.id().equals(told.leaderId())) {
                leader = host;
            }
        }
        return new EtcdVotes(leader, voters, told.downgradeTo());
    }

    private static Predicate<HostId> named(ListedMember member) {
        return host -> host.value().equals(member.name());
    }

    /** Empty where this host cannot tell. */
    private Optional<EtcdMember> ask(HostId host, Duration patience) throws InterruptedException {
        try {
            var reading = agents.probe(host, ROLE, ProbeCall.of(Watched.MEMBER), patience);
            return reading.details() instanceof EtcdMember told
                    ? Optional.of(told)
                    : Optional.empty();
        } catch (HostAwayException e) {
            return Optional.empty();
        }
    }
}
