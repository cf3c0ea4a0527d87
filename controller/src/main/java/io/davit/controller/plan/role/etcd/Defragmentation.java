package io.davit.controller.plan.role.etcd;

import io.davit.common.EtcdSpace;
import io.davit.controller.model.observed.EtcdDatabases;
import io.davit.controller.model.observed.EtcdDatabases.Member;
import io.davit.controller.model.observed.EtcdDatabases.State;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.host.OlderAgents;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.AwaitHealthy;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Intent.DefragmentEtcd;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Plans etcd maintenance: one compaction, the defragmentation of one member after another with the
 * leader last, and then the end of the NOSPACE alarm. It needs nothing from K3s.
 *
 * <p>etcd continues a defragmentation after its client has gone. Each plan therefore starts with a
 * check on every member. The check cannot pass while the member is defragmenting, or while its
 * agent still runs a step of an earlier plan.
 */
public final class Defragmentation {

    /** The probe that succeeds while a member serves reads, also under the NOSPACE alarm. */
    public static final ProbeCall STORAGE = ProbeCall.of("storage");

    private static final Reason REQUESTED = new Reason(Why.ASKED, "");

    private final PlanBuilder plan;
    private final DefragmentEtcd wanted;
    private final EtcdDatabases etcd;
    private final boolean allowDowntime;

    private Defragmentation(PlanInput input, DefragmentEtcd wanted, PlanBuilder plan) {
        this.plan = plan;
        this.wanted = wanted;
        this.etcd = input.observed().etcd().databases();
        this.allowDowntime = input.approval().allowDowntime() || etcd.isFull();
    }

    public static void plan(PlanInput input, DefragmentEtcd wanted, PlanBuilder plan) {
        new Defragmentation(input, wanted, plan).addSteps();
    }

    /** Returns the reasons why no maintenance can start. Every member must be serving. */
    public static List<Blocker> againstStart(EtcdDatabases etcd) {
        var blockers = new ArrayList<Blocker>();
        etcd.members().stream()
                .filter(it -> it.state() != State.SERVING)
                .forEach(it -> blockers.add(unavailable(it)));
        if (etcd.isCorrupt()) {
            blockers.add(corrupt());
        }
        return blockers;
    }

    private void addSteps() {
        var pending =
                etcd.members().stream()
                        .filter(this::isPending)
                        .sorted(Comparator.comparing(Member::leads))
                        .toList();
        boolean alarmsKnown = etcd.storages().anyMatch(it -> !it.memberId().isEmpty());
        boolean disarms = etcd.isFull() && !wanted.startsAutomatically();
        if (pending.isEmpty() && alarmsKnown && !disarms) {
            return;
        }
        check(pending);
        if (!plan.blockers().isEmpty()) {
            return;
        }
        List<String> last = etcd.members().stream().map(this::awaitServing).toList();
        if (wanted.revision() > 0 && pending.size() == wanted.defragmentations().size()) {
            var compact =
                    new RunAction(
                            Action.COMPACT_HISTORY, Map.of("revision", "" + wanted.revision()));
            last = add(step(pending.getLast(), "compact", compact).after(last));
        }
        for (Member member : pending) {
            last = add(defragment(member).after(last));
        }
        if (disarms) {
            add(disarm(smallestQuota()).after(last));
        }
    }

    private boolean isPending(Member member) {
        Long before = wanted.defragmentations().get(member.host());
        return before != null
                && member.storage().filter(it -> EtcdSpace.wasDefragmented(it, before)).isEmpty();
    }

    private void check(List<Member> pending) {
        for (Member member : etcd.members()) {
            if (member.state() == State.OFFLINE) {
                plan.away(member.host());
            }
            if (member.storage().isEmpty()) {
                plan.block(unavailable(member));
            }
        }
        if (etcd.isCorrupt()) {
            plan.block(corrupt());
        }
        if (!isRedundant()
                && !allowDowntime
                && pending.stream().anyMatch(it -> it.state() == State.SERVING)) {
            plan.block(
                    Blocker.of(
                            "etcd has fewer than three members, so the Kubernetes API is"
                                    + " unavailable while a member is defragmented",
                            "accept the downtime with --allow-downtime"));
        }
        // The space needed is known only after the compaction; each agent checks it again then.
        if (wanted.revision() == 0) {
            pending.forEach(this::checkDiskSpace);
        }
    }

    private void checkDiskSpace(Member member) {
        member.storage()
                .flatMap(EtcdSpace::diskShortage)
                .map(it -> Blocker.of(it, "free disk space on the host"))
                .ifPresent(it -> plan.block(it.at(member.host(), MemberWork.ROLE)));
    }

    private boolean isRedundant() {
        return etcd.members().size() >= 3;
    }

    private String awaitServing(Member member) {
        var step =
                step(
                        member,
                        "await",
                        new AwaitHealthy(List.of(STORAGE), Duration.ZERO),
                        new Reason(Why.ORDER, "all members must serve reads first"));
        boolean busy = etcd.members().stream().anyMatch(it -> it.state() == State.DEFRAGMENTING);
        plan.add(busy ? step : step.within(Deadlines.HEALTHY));
        return step.id();
    }

    private Step defragment(Member member) {
        var arguments =
                Map.of(
                        "revision", "" + wanted.revision(),
                        "defragmentations", "" + wanted.defragmentations().get(member.host()),
                        "allow-downtime", "" + allowDowntime);
        return step(member, "defragment", new RunAction(Action.DEFRAGMENT_MEMBER, arguments))
                .withDowntime(
                        isRedundant()
                                ? ""
                                : "etcd is unavailable while the member is defragmented");
    }

    /** The agent compares all databases with its own quota, so the strictest member decides. */
    private Member smallestQuota() {
        return etcd.members().stream()
                .min(
                        Comparator.comparingLong(
                                it -> it.storage().orElseThrow().numbers().dbSizeQuotaBytes()))
                .orElseThrow();
    }

    static Step disarm(Member member) {
        return step(
                        member,
                        "disarm-nospace",
                        new RunAction(Action.DISARM_NOSPACE, Map.of()),
                        new Reason(Why.ORDER, "etcd rejects writes until the alarm is cleared"))
                .within(Deadlines.HEALTHY);
    }

    private List<String> add(Step step) {
        plan.add(step);
        return List.of(step.id());
    }

    private static Step step(Member member, String name, AgentWork work) {
        return step(member, name, work, REQUESTED);
    }

    private static Step step(Member member, String name, AgentWork work, Reason reason) {
        String id = String.join("/", member.host(), MemberWork.ROLE, name);
        return Step.of(id, work, reason, Deadlines.ETCD_MAINTENANCE)
                .on(member.host(), member.hostId(), MemberWork.ROLE);
    }

    private static Blocker unavailable(Member member) {
        String cause = "maintenance needs all etcd members, but " + member.error();
        var blocker =
                switch (member.state()) {
                    case AGENT_TOO_OLD -> OlderAgents.cannotMaintainEtcd();
                    case DEFRAGMENTING ->
                            Blocker.of(
                                    cause,
                                    "wait until `davit etcd status` shows the member as serving");
                    case OFFLINE ->
                            Blocker.of(
                                    cause,
                                    "bring the host back online; if it is permanently lost, remove"
                                            + " it from the spec and apply with --unreachable "
                                            + member.host());
                    case SERVING, NOT_SERVING, DOWN ->
                            Blocker.of(cause, "run `davit why %s`".formatted(member.host()));
                };
        return blocker.at(member.host(), MemberWork.ROLE);
    }

    private static Blocker corrupt() {
        return Blocker.of(
                "etcd has raised the CORRUPT alarm, which Davit never clears during maintenance",
                "run `davit why` to find the damaged member");
    }
}
