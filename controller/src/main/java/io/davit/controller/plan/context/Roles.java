package io.davit.controller.plan.context;

import io.davit.controller.plan.material.ServerCredentials;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.Intent;
import java.util.List;

/**
 * What each role of a cluster contributes to a plan; the planner calls them in this order.
 *
 * @param reboots of hosts with whatever roles; asked for a plan of their own
 */
public record Roles(
        EtcdPlanner etcd,
        LoadBalancerPlanner loadBalancers,
        CredentialedPlanner controlPlane,
        RolePlanner workers,
        RolePlanner reboots,
        RepairPlanner repairs) {

    /** Plans {@code davit repair}, which may involve every role of a host. */
    public interface RepairPlanner {
        void plan(Roles roles, PlanContext cluster, Intent.Repair repair, PlanBuilder plan);
    }

    /** A role whose hosts know {@link ServerCredentials}. */
    public interface CredentialedPlanner extends RolePlanner {

        /**
         * Drafts what has to be so before anybody is given the newest of them, on hosts that have
         * the role; nothing restarts for it.
         *
         * @param context in which the newest are given already
         * @return ids of its steps
         */
        List<String> takeNext(PlanContext context, PlanBuilder draft);

        /**
         * Drafts that what was before the newest opens nothing any more.
         *
         * @param after ids of the steps by which every host has the newest
         * @return ids of its steps
         */
        default List<String> refuseEarlier(
                PlanContext context, PlanBuilder draft, List<String> after) {
            return List.of();
        }
    }

    /**
     * What etcd does beside: its members are no hosts that merely have a role, and the cluster's
     * data are theirs.
     */
    public interface EtcdPlanner extends CredentialedPlanner {

        /** The members that begin with the data of a snapshot. */
        EtcdState.Bootstrapped restored(PlanContext context, Intent.Restore snapshot);

        /**
         * Drafts their data directories, beside what runs.
         *
         * @return ids of its steps
         */
        List<String> makeData(
                PlanContext context,
                EtcdState.Bootstrapped next,
                Intent.Restore snapshot,
                PlanBuilder draft);

        /**
         * Drafts that members leave which served until now, and that hosts which stay give the role
         * up; once nobody asks them any more.
         */
        void leave(PlanContext context, PlanBuilder draft);

        /** Plans the compaction and defragmentation of the members' databases. */
        void defragment(PlanInput input, Intent.DefragmentEtcd wanted, PlanBuilder plan);
    }

    /** What load balancers do beside: they know the servers that leave. */
    public interface LoadBalancerPlanner extends RolePlanner {

        /** Drafts that servers which leave are drained, then forgotten. */
        void forgetLeavingServers(PlanContext context, PlanBuilder draft);

        /** Drafts that a virtual IP which the spec has no more is let go, once nobody needs it. */
        void releaseFormerAddress(PlanContext context, PlanBuilder draft);
    }
}
