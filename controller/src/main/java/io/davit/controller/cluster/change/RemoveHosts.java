package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import java.util.Set;

/**
 * Removes pool members from their cluster.
 *
 * @param hosts the names of the members
 * @param unreachable the offline members among them that may be force-removed
 */
public record RemoveHosts(
        String cluster,
        Set<String> hosts,
        boolean allowDowntime,
        boolean forceDrain,
        boolean eraseVolumes,
        Set<String> unreachable,
        Set<String> removals)
        implements Request {

    public RemoveHosts {
        hosts = Set.copyOf(hosts);
        unreachable = Set.copyOf(unreachable);
        removals = Set.copyOf(removals);
    }

    @Override
    public DesiredCluster read(RequestContext context) {
        return DesiredCluster.asAccepted(context.clusters().load(cluster).leaving(hosts));
    }

    /** A force-removal applies the whole spec, because every node needs a new agent token. */
    @Override
    public Approval approval(RequestContext context, DesiredCluster desired) {
        var all =
                new Approval(new Intent.Apply(), allowDowntime, forceDrain, unreachable)
                        .erasingVolumes(eraseVolumes);
        return unreachable.isEmpty() ? all.only(hosts) : all;
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.acceptance().removeHosts(context.actor(), operation, hosts);
    }

    @Override
    public Set<String> forceRemovals() {
        return unreachable;
    }
}
