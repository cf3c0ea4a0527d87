package io.davit.controller.plan.role.etcd;

import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState.Member;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans what etcd has to be told around restarts with the minor version before.
 *
 * <ol>
 *   <li>A downgrade is enabled after the snapshot, unless a member still runs the older version.
 *   <li>It is cancelled as soon as one member has gone back, which holds the data in the older form
 *       just as well. While it is enabled nobody can join ({@code incompatible with current running
 *       cluster}; tried with 3.6.14 and 3.7.4), and members of 3.5 do not tell of it.
 *   <li>So is one that is wanted no more.
 * </ol>
 */
final class Downgrade {

    private static final RunAction CANCEL = new RunAction(Action.DOWNGRADE_CANCEL, Map.of());

    private final PlanContext context;
    private final PlanBuilder draft;
    private final Membership membership;
    private final EtcdVersion wanted;

    /** A member that is here for each version that runs. */
    private final TreeMap<EtcdVersion, BoundHost> running = new TreeMap<>();

    Downgrade(PlanContext context, PlanBuilder draft, Membership membership) {
        this.context = context;
        this.draft = draft;
        this.membership = membership;
        this.wanted = context.spec().etcdVersion();
        var versions = new RunningVersions(context);
        Stream.concat(membership.staying().stream(), membership.leaving().stream())
                .flatMap(it -> Membership.hostOf(context, it).stream())
                .forEach(
                        host -> versions.etcd(host).ifPresent(it -> running.putIfAbsent(it, host)));
    }

    /**
     * @param healthy ids of the steps by which all members serve, and those that are lost have gone
     * @return ids that joins and restarts have to wait for
     */
    List<String> cancel(List<String> healthy) {
        String enabled = context.etcd().downgradeTo();
        if (enabled.isEmpty() || !canTell()) {
            return List.of();
        }
        if (!enabled.equals(wanted.line()) || !nobodyHasGoneBack()) {
            return tell(
                    newest(),
                    "downgrade-cancel",
                    CANCEL,
                    new Reason(Why.DIFFERS, "a downgrade to " + enabled + " is enabled"),
                    healthy);
        }
        if (!membership.coming().isEmpty()) {
            String names =
                    membership.coming().stream()
                            .map(Member::host)
                            .collect(Collectors.joining(", "));
            draft.block(
                    Blocker.of(
                            "no member can join etcd until an existing member has been downgraded"
                                    + " to "
                                    + wanted,
                            "remove the role etcd from %s and apply, then add the role again"
                                    .formatted(names)));
        }
        return List.of();
    }

    /**
     * @param healthy ids of the steps by which all members serve
     * @return ids that restarts have to wait for
     */
    List<String> enable(List<String> healthy) {
        if (!begins()) {
            return List.of();
        }
        var after = new ArrayList<>(healthy);
        after.addAll(draft.after(Milestone.MAY_UPGRADE));
        return tell(
                newest(),
                "downgrade-enable",
                new RunAction(Action.DOWNGRADE_ENABLE, Map.of("to", wanted.line())),
                new Reason(
                        Why.ORDER,
                        "the data must be converted to the format of etcd " + wanted.line()),
                after);
    }

    /**
     * @param waiting members whose turn is still to come
     * @param healthy ids of the steps by which the first has gone back
     * @return ids that further restarts have to wait for
     */
    List<String> end(List<MemberWork> waiting, List<String> healthy) {
        var versions = new RunningVersions(context);
        return waiting.stream()
                .map(it -> context.host(it.member().host()))
                .filter(host -> begins() && versions.etcd(host).isPresent())
                .findFirst()
                .map(host ->
                        tell(
                                host,
                                "downgrade-end",
                                CANCEL,
                                new Reason(Why.ORDER, "a member now runs the older version"),
                                healthy))
                .orElse(List.of());
    }

    private boolean begins() {
        return canTell() && nobodyHasGoneBack() && running.lastKey().goesBackTo(wanted);
    }

    /** What ran before a restore says nothing of its data. */
    private boolean canTell() {
        return !running.isEmpty()
                && !context.isRestoring()
                && membership.staying().stream().allMatch(it -> context.host(it.host()).here());
    }

    private boolean nobodyHasGoneBack() {
        return running.firstKey().minor() > wanted.minor();
    }

    /** Who tells etcd: an older etcdctl does not know of downgrades. */
    private BoundHost newest() {
        return running.lastEntry().getValue();
    }

    private List<String> tell(
            BoundHost teller, String what, RunAction action, Reason reason, List<String> after) {
        String id = teller.name() + "/etcd/" + what;
        draft.add(
                Step.of(id, action, reason, Deadlines.HEALTHY)
                        .on(teller, MemberWork.ROLE)
                        .after(after));
        return List.of(id);
    }
}
