package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import java.util.Set;

/**
 * Rebuilds or restarts roles of one host on the same machine.
 *
 * @param roles the roles to repair even if they are healthy; empty for the unhealthy roles
 * @param planDigest the digest of the confirmed plan; empty to get the plan
 */
public record RepairHost(
        String cluster, String host, Set<Role> roles, boolean allowDowntime, String planDigest)
        implements Request {

    public RepairHost {
        roles = Set.copyOf(roles);
    }

    @Override
    public DesiredCluster read(RequestContext context) {
        return context.accepted(cluster);
    }

    /** Without named roles, a role that cannot be repaired now does not block the other roles. */
    @Override
    public Approval approval(RequestContext context, DesiredCluster desired)
            throws AnsweredException, InterruptedException {
        var accepted = desired.accepted();
        var found = context.planner().diagnose(accepted, spec(accepted), roles);
        if (!found.refusals().isEmpty() && (!roles.isEmpty() || found.repair().roles().isEmpty())) {
            throw new AnsweredException(new ClusterLifecycle.Refused(found.refusals()));
        }
        return new Approval(found.repair(), allowDowntime, false, Set.of());
    }

    private HostSpec spec(AcceptedCluster accepted) throws AnsweredException {
        var spec = accepted.spec().cluster().host(host);
        if (spec.isEmpty() || accepted.bindings().host(host).isEmpty()) {
            throw refused(
                    "cluster %s has no machine with this name".formatted(cluster),
                    "run `davit status` to list the cluster's hosts");
        }
        for (Role role : Role.values()) {
            if (roles.contains(role) && !spec.get().has(role)) {
                throw refused(
                        "it does not have the role " + role.text(),
                        "omit --role, or choose one of its roles: "
                                + String.join(
                                        ", ",
                                        spec.get().roles().stream().map(Role::text).toList()));
            }
        }
        return spec.get();
    }

    private AnsweredException refused(String cause, String remedy) {
        return AnsweredException.refused(
                Blocker.of("cannot repair the host: " + cause, remedy).at(host));
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        return context.begin("davit.operator.v1.Clusters/RepairHost", operation);
    }

    @Override
    public boolean isFulfilled(DesiredCluster desired, Plan plan) {
        return plan.steps().isEmpty();
    }

    @Override
    public boolean confirms(Plan plan) {
        return !planDigest.isEmpty();
    }
}
