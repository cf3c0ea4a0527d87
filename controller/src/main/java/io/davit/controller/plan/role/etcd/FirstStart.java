package io.davit.controller.plan.role.etcd;

import io.davit.controller.plan.step.EtcdState.Member;
import java.util.List;

/**
 * What a member reads once in its life, when it starts on an empty data directory.
 *
 * @param members that the cluster has then, itself among them
 * @param founding nobody has any data yet
 * @param over it has served: from now on it does not start without its data, and whoever makes it
 *     finds nobody to join
 */
record FirstStart(List<Member> members, boolean founding, boolean over) {

    FirstStart {
        members = List.copyOf(members);
    }

    /** All start together. */
    static FirstStart founding(List<Member> members) {
        return new FirstStart(members, true, false);
    }

    /**
     * It joins a cluster that has data.
     *
     * @param members exactly those that etcd lists, and itself
     */
    static FirstStart joining(List<Member> members) {
        return new FirstStart(members, false, false);
    }

    static FirstStart over(Member itself) {
        return new FirstStart(List.of(itself), false, true);
    }
}
