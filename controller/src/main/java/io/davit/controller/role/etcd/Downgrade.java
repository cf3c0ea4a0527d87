package io.davit.controller.role.etcd;

import io.davit.controller.plan.AgentWork.RunAction;
import io.davit.controller.plan.Blocker;
import io.davit.controller.plan.BoundHost;
import io.davit.controller.plan.Deadlines;
import io.davit.controller.plan.EtcdState.Member;
import io.davit.controller.plan.Milestone;
import io.davit.controller.plan.PlanBuilder;
import io.davit.controller.plan.PlanContext;
import io.davit.controller.plan.Reason;
import io.davit.controller.plan.Reason.Why;
import io.davit.controller.plan.RunningVersions;
import io.davit.controller.plan.Step;
import io.davit.controller.release.EtcdVersion;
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
 *   <li>It is cancelled when it is wanted no more: it would keep the data in the older form.
 *   <li>And before anybody joins, who would end with {@code incompatible with current running
 *       cluster} (tried with 3.6.14 and 3.7.4). A member that has gone back keeps the older form
 *       then.
 * </ol>
 */
final class Downgrade {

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
        boolean goesOn = enabled.equals(wanted.line());
        if (enabled.isEmpty() || !canTell() || goesOn && membership.coming().isEmpty()) {
            return List.of();
        }
        if (goesOn && nobodyHasGoneBack()) {
            String names =
                    membership.coming().stream()
                            .map(Member::host)
                            .collect(Collectors.joining(", "));
            draft.block(
                    Blocker.of(
                            "nobody can join etcd before a member has gone back to " + wanted,
                            "take the role etcd from %s, apply, and give it back then"
                                    .formatted(names)));
        }
        return tell(
                new RunAction("downgrade-cancel", Map.of()),
                goesOn
                        ? new Reason(Why.ORDER, "nobody can join during a downgrade")
                        : new Reason(Why.DIFFERS, "a downgrade to " + enabled + " is enabled"),
                healthy);
    }

    /**
     * @param healthy ids of the steps by which all members serve
     * @return ids that restarts have to wait for
     */
    List<String> enable(List<String> healthy) {
        if (!canTell() || !nobodyHasGoneBack() || !running.lastKey().goesBackTo(wanted)) {
            return List.of();
        }
        var after = new ArrayList<>(healthy);
        after.addAll(draft.after(Milestone.MAY_UPGRADE));
        return tell(
                new RunAction("downgrade-enable", Map.of("to", wanted.line())),
                new Reason(Why.ORDER, "the data get the form of " + wanted.line()),
                after);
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

    /** By the newest: an older etcdctl does not know of downgrades. */
    private List<String> tell(RunAction action, Reason reason, List<String> after) {
        var teller = running.lastEntry().getValue();
        String id = teller.name() + "/etcd/" + action.action();
        draft.add(
                Step.of(id, action, reason, Deadlines.HEALTHY)
                        .on(teller, MemberWork.ROLE)
                        .after(after));
        return List.of(id);
    }
}
