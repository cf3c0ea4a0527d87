package io.davit.controller.plan.role.etcd;

import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.ServiceWork;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.role.Profiles;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import java.util.List;
import java.util.Map;

/**
 * One member's drafting. With it its host is prepared: directories, binaries, CAs, certificates,
 * configuration; nothing starts.
 */
final class MemberWork {

    static final String ROLE = "etcd";
    static final String SERVER = "etcd.server";
    static final String PEER = "etcd.peer";

    private static final SlotPlace CONFIG = SlotPlace.open("etcd.config", "0640", "root", "etcd");
    private static final SlotPlace CA = SlotPlace.open("etcd.ca", "0644", "root", "root");
    private static final SlotPlace PEER_CA = SlotPlace.open("etcd.peer-ca", "0644", "root", "root");
    private static final String UNIT = "etcd";

    private final PlanContext context;
    private final Member member;
    private final String token;
    private final FirstStart start;
    private final HostWork work;
    private final ServiceWork service;

    /**
     * @param token of the cluster's bootstrap
     */
    MemberWork(
            PlanContext context, PlanBuilder draft, Member member, String token, FirstStart start) {
        var host = context.host(member.host());
        this.context = context;
        this.member = member;
        this.token = token;
        this.start = start;
        this.work = new HostWork(context, draft, host, ROLE);
        work.prepare();
        work.program("etcd", context.spec().etcdVersion().toString());
        boolean input = tellsWhatItTrusts(context, host);
        work.file(CA, Content.of(context.secret(MaterialNames.ETCD_CA)), input);
        work.file(PEER_CA, Content.of(context.secret(MaterialNames.ETCD_PEER_CA)), input);
        work.certificate(SERVER, server(context, host), false);
        work.certificate(PEER, peer(context, host), false);
        work.configuration(CONFIG, config(start), List.of());
        this.service = new ServiceWork(work, UNIT, parameters(start), List.of("joined"));
    }

    Member member() {
        return member;
    }

    /** Who leads restarts last: each change of the leader is felt for a moment. */
    boolean leads() {
        return context.leadsEtcd(context.host(member.host()));
    }

    ServiceWork service() {
        return service;
    }

    String stepId(String what) {
        return work.stepId(what);
    }

    /**
     * A member that an older agent has started does not tell it, and need not restart for that
     * before the first rotation.
     */
    private static boolean tellsWhatItTrusts(PlanContext context, BoundHost host) {
        return context.material().serverCredentials().version() > 1
                || host.inventory(ROLE)
                        .unit(UNIT)
                        .filter(unit -> unit.startedWith().containsKey(CA.slot()))
                        .isPresent();
    }

    private Content config(FirstStart first) {
        return Content.text(
                EtcdConfig.render(
                        context.spec().etcdVersion(),
                        context.spec().etcdSettings(),
                        member,
                        first,
                        token));
    }

    private Map<String, String> parameters(FirstStart first) {
        return Map.of("data-dir", member.dataDirectory(), "joined", "" + first.over());
    }

    static CertificateProfile server(PlanContext context, BoundHost host) {
        return Profiles.of(
                context,
                MaterialNames.ETCD_ISSUER,
                host.name(),
                List.of(host.name(), "localhost"),
                List.of(host.address(), "127.0.0.1"),
                List.of("serverAuth", "clientAuth"));
    }

    static CertificateProfile peer(PlanContext context, BoundHost host) {
        return Profiles.of(
                context,
                MaterialNames.ETCD_PEER_ISSUER,
                host.name(),
                List.of(host.name()),
                List.of(host.address()),
                List.of("serverAuth", "clientAuth"));
    }

    /** Waits until it serves, which needs a quorum; the id of the wait. */
    String awaitServing() {
        work.await(
                "await",
                List.of(NoSpaceAlarm.servingProbe(context)),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the member must serve a linearizable read"),
                List.of());
        return stepId("await");
    }

    /** It has served: an empty disk never starts again, neither alone nor in somebody's place. */
    void firstStartIsOver(String reason, List<String> after) {
        var over = FirstStart.over(member);
        work.fileAfterwards(
                CONFIG, config(start), config(over), new Reason(Why.ORDER, reason), after);
        service.draftAfterwards(parameters(over), List.of());
    }
}
