package io.davit.controller.plan.role.controlplane;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.K3sToken;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import java.util.List;
import java.util.Map;

/**
 * What is done for each server before it starts for the first time since its datastore was restored
 * from a snapshot: what k3s' servers share opens with the token of today, and the host has no newer
 * keys than there are in it. Either would end k3s at its start. Where the token has changed since
 * the snapshot, the first server is given the one of that time beside its own.
 */
final class RestoredDatastore {

    private static final Action ACTION = Action.TAKE_RESTORED_DATASTORE;

    private final PlanContext context;

    /** What the next server waits for: who opens it goes before all others. */
    private List<String> opened;

    private boolean first = true;

    RestoredDatastore(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.opened = draft.after(Milestone.ETCD_SETTLED);
    }

    /** Drafts it in the host's order, where it is owed. */
    void take(BoundHost host, HostWork work, SlotPlace earlierToken) {
        var restored = context.record().restored();
        var unit = host.inventory(ControlPlaneRole.ROLE).unit(ControlPlaneRole.UNIT);
        boolean up = context.record().firstServer() instanceof FirstServer.Started;
        if (!restored.isNewTo(unit.map(UnitState::parameters).orElse(Map.of()))
                || up && unit.isEmpty()) { // a new machine has nothing newer than others opened
            return;
        }
        boolean opens =
                up || restored.serverToken() == context.material().serverCredentials().given();
        if (first && !opens) {
            work.file(earlierToken, K3sToken.server(context, restored.serverToken()), false);
        }
        first = false;
        opened =
                List.of(
                        work.action(
                                ACTION.text(),
                                new RunAction(ACTION, Map.of()),
                                new Reason(Why.ORDER, "the datastore was restored from a snapshot"),
                                opened));
    }
}
