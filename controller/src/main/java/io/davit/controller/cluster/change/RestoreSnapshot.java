package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.model.spec.FieldChange;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Plan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces a cluster's data with an etcd snapshot.
 *
 * @param snapshot the name of the snapshot
 * @param replaced names of the hosts whose machines are permanently lost and get replaced
 * @param addresses the new addresses of replaced hosts, by name
 * @param off names of the offline hosts that the operator confirmed as powered off
 * @param versions the K3s and etcd versions to install, or empty to keep the current ones
 */
public record RestoreSnapshot(
        String cluster,
        String snapshot,
        Set<String> replaced,
        Map<String, String> addresses,
        Set<String> off,
        Optional<Versions> versions,
        String planDigest)
        implements Request {

    public RestoreSnapshot {
        replaced = Set.copyOf(replaced);
        addresses = Map.copyOf(addresses);
        off = Set.copyOf(off);
    }

    @Override
    public DesiredCluster read(RequestContext context) throws AnsweredException {
        return context.specs().read(context.actor(), this).replacing(replaced);
    }

    @Override
    public Approval approval(RequestContext context, DesiredCluster desired)
            throws AnsweredException {
        return RestorableSnapshot.approval(desired, this, context.snapshots().held(snapshot));
    }

    @Override
    public Acceptance.Answer accept(
            RequestContext context, DesiredCluster desired, Plan plan, OperationRecord operation) {
        String yaml =
                desired.yaml().isEmpty()
                        ? context.clusters().specYaml(desired.name()).orElseThrow()
                        : desired.yaml();
        return context.acceptance()
                .restore(
                        context.actor(),
                        desired.seen(),
                        yaml,
                        desired.spec(),
                        bindings(desired, plan),
                        operation);
    }

    @Override
    public boolean upgradesStepwise() {
        return false;
    }

    @Override
    public List<String> warnings(DesiredCluster desired) {
        if (desired.changes().isEmpty()) {
            return List.of();
        }
        return List.of(
                "this changes the spec that the controller stores for the cluster; afterwards,"
                        + " update these fields in your own copy: "
                        + desired.changes().stream()
                                .map(FieldChange::path)
                                .collect(Collectors.joining(", ")));
    }

    @Override
    public boolean confirms(Plan plan) {
        return !planDigest.isEmpty();
    }

    @Override
    public Bindings bindings(DesiredCluster desired, Plan plan) {
        return desired.bindings().with(plan.newBindings());
    }
}
