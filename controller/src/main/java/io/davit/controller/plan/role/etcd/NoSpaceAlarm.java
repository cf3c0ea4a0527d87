package io.davit.controller.plan.role.etcd;

import io.davit.common.EtcdSpace;
import io.davit.controller.model.observed.EtcdDatabases.State;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.OlderAgents;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ProbeCall;
import java.util.List;

/** The part of an apply that handles etcd's NOSPACE alarm, such as after a raise of the quota. */
final class NoSpaceAlarm {

    private NoSpaceAlarm() {}

    /** Returns the probe that shows that a member serves. "health" fails under any alarm. */
    static ProbeCall servingProbe(PlanContext context) {
        return context.etcd().databases().isFull()
                ? Defragmentation.STORAGE
                : ProbeCall.of("health");
    }

    /**
     * Clears the alarm if the databases fit into the quota of the spec.
     *
     * @param after the steps that start, restart, add or remove members
     * @return the IDs of the added steps
     */
    static List<String> clear(PlanContext context, PlanBuilder plan, List<String> after) {
        var etcd = context.etcd().databases();
        if (!etcd.isFull() || etcd.isCorrupt()) {
            return List.of();
        }
        etcd.members().stream()
                .filter(it -> it.state() == State.AGENT_TOO_OLD)
                .forEach(it ->
                        plan.block(
                                OlderAgents.cannotMaintainEtcd().at(it.host(), MemberWork.ROLE)));
        long quota = context.spec().etcdQuotaBytes();
        if (etcd.storages().anyMatch(it -> !EtcdSpace.fits(it.numbers().dbSizeBytes(), quota))) {
            var full =
                    Blocker.of(
                            "etcd has reached its quota of %s and rejects writes (alarm NOSPACE)"
                                    .formatted(EtcdSpace.text(quota)),
                            "run `davit etcd defrag %s`, or raise etcd.quota-backend-bytes in the spec"
                                    .formatted(context.spec().name()));
            // Defragmentation needs all members, so work on the members must remain possible.
            if (after.isEmpty()) {
                plan.block(full);
            } else {
                plan.warn(full.cause() + "; " + full.remedy());
            }
            return List.of();
        }
        var disarm =
                etcd.members().stream()
                        .filter(it ->
                                it.storage().isPresent() && context.hosts().containsKey(it.host()))
                        .findFirst()
                        .map(it -> Defragmentation.disarm(it).after(List.copyOf(after)));
        disarm.ifPresent(plan::add);
        return disarm.stream().map(it -> it.id()).toList();
    }
}
