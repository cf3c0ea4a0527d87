package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.step.AgentWork.EnsureBlob;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.EtcdState.Bootstrapped;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Members that begin with the data of a snapshot. They are another etcd than the one before: data
 * directories and token have other names, so that no old disk ever joins them.
 */
final class RestoredMembers {

    /** Name in the agents' profile of role etcd. */
    private static final String BLOB = "snapshot";

    private RestoredMembers() {}

    /**
     * All members of the spec. The names follow from what is asked, so that a plan can be repeated;
     * a later restore is another one, and has others.
     */
    static Bootstrapped of(PlanContext context, Intent.Restore snapshot) {
        String cluster = context.spec().name();
        List<BoundHost> hosts = context.hosts(Role.ETCD);
        String incarnation =
                EtcdBootstrap.name(
                        String.join(
                                " ",
                                cluster,
                                snapshot.name(),
                                "" + snapshot.after().times(),
                                EtcdBootstrap.places(hosts)));
        return new Bootstrapped(
                incarnation,
                EtcdBootstrap.token(cluster, incarnation),
                EtcdBootstrap.members(hosts, incarnation),
                Optional.empty());
    }

    /** Drafts the data directories that are not there yet; the ids of these steps. */
    static List<String> makeData(
            PlanContext context, Bootstrapped next, Intent.Restore snapshot, PlanBuilder draft) {
        var ids = new ArrayList<String>();
        for (Member member : next.members()) {
            BoundHost host = context.host(member.host());
            if (!host.inventory(MemberWork.ROLE)
                    .dataDirectories()
                    .contains(member.dataDirectory())) {
                String id = host.name() + "/etcd/data";
                ids.add(id);
                draft.add(
                        Step.of(
                                        id,
                                        new EnsureBlob(
                                                BLOB,
                                                snapshot.name(),
                                                snapshot.sha256(),
                                                snapshot.sizeBytes(),
                                                parameters(context, next, member, snapshot)),
                                        new Reason(
                                                Why.ASKED,
                                                "snapshot taken at " + snapshot.takenAt()),
                                        Deadlines.SNAPSHOT)
                                .on(host, MemberWork.ROLE));
            }
        }
        return ids;
    }

    private static Map<String, String> parameters(
            PlanContext context, Bootstrapped next, Member member, Intent.Restore snapshot) {
        return Map.of(
                "data-dir",
                member.dataDirectory(),
                "former",
                former(context.record().etcd(), member),
                "name",
                member.hostId().value(),
                "members",
                EtcdConfig.cluster(next.members()),
                "token",
                next.token(),
                "revisions",
                "" + snapshot.revisions());
    }

    /** The data directory that its host has as a member until then; empty if it is none. */
    private static String former(EtcdState now, Member next) {
        var joining =
                now instanceof Bootstrapped etcd
                        ? etcd.change().map(EtcdState.Change::member).stream()
                        : Stream.<Member>empty();
        return Stream.concat(now.members().stream(), joining)
                .filter(it -> it.hostId().equals(next.hostId()))
                .map(Member::dataDirectory)
                .findFirst()
                .orElse("");
    }
}
