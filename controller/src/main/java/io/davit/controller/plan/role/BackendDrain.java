package io.davit.controller.plan.role;

import io.davit.controller.model.observed.RoleInventory.BackendState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Takes a server out of every load balancer while it restarts (an "LB drain").
 *
 * <ol>
 *   <li>LB drain: no new connections; the action waits a few seconds for the open ones to end, and
 *       never for ever, since watches do not.
 *   <li>After the restart, well or not, LB ready; and then the wait until the load balancer itself
 *       finds the server up: only then may the next one go.
 * </ol>
 *
 * A server that leaves is there as well: one that restarts beside it is drained.
 *
 * <p>A load balancer that is away is left out: it brings nobody to the server anyway. One that
 * still has a server drained, since an operation was interrupted there, gets LB ready in the next
 * plan.
 */
public final class BackendDrain {

    private static final String ROLE = "load-balancer";

    private final PlanContext context;
    private final PlanBuilder draft;
    private final String server;

    public BackendDrain(PlanContext context, PlanBuilder draft, String server) {
        this.context = context;
        this.draft = draft;
        this.server = server;
    }

    /**
     * There is another server that can take over meanwhile, and somebody who brings clients there.
     */
    public boolean applies() {
        long leaving = context.leaving(Role.CONTROL_PLANE).stream().filter(BoundHost::here).count();
        return context.hosts(Role.CONTROL_PLANE).size() + leaving > 1
                && !context.here(Role.LOAD_BALANCER).isEmpty();
    }

    /** The ids of the LB drains; a load balancer that has it drained already needs none. */
    public List<String> begin(List<String> after) {
        var ids = new ArrayList<String>();
        var drained = leftovers();
        for (BoundHost balancer : context.here(Role.LOAD_BALANCER)) {
            var work = work(balancer);
            // a reload forgets a drain
            if (drained.contains(balancer) && !draft.has(work.stepId("service.haproxy"))) {
                continue;
            }
            ids.add(
                    work.action(
                            "drain." + server,
                            new RunAction(Action.LB_DRAIN, Map.of("server", server)),
                            new Reason(Why.ORDER, server + " is about to restart"),
                            after));
        }
        return ids;
    }

    /** The ids of the waits until every load balancer finds the server up again. */
    public List<String> end(List<String> after) {
        return end(context.here(Role.LOAD_BALANCER), after);
    }

    /** Ends what an earlier operation has left drained; the ids of the waits, if there are any. */
    public List<String> endLeftovers(List<String> after) {
        return end(leftovers(), after);
    }

    /** The load balancers that have the server drained now. */
    public List<BoundHost> leftovers() {
        return context.here(Role.LOAD_BALANCER).stream()
                .filter(balancer ->
                        balancer.inventory(ROLE)
                                .loadBalancer()
                                .map(state -> state.backends().get(server))
                                .filter(BackendState::drained)
                                .isPresent())
                .toList();
    }

    private List<String> end(List<BoundHost> balancers, List<String> after) {
        var ids = new ArrayList<String>();
        for (BoundHost balancer : balancers) {
            var work = work(balancer);
            var ready = new ArrayList<>(after);
            ready.add(giveBack(balancer, after));
            work.await(
                    "await." + server,
                    List.of(new ProbeCall("lb-backend-up", Map.of("server", server))),
                    Deadlines.HEALTHY,
                    new Reason(
                            Why.NOT_READY, server + " must pass this load balancer's health check"),
                    ready);
            ids.add(work.stepId("await." + server));
        }
        return ids;
    }

    /**
     * Also after a restart that went wrong: the load balancer's own check keeps a bad server out.
     * So not in the server's queue, which has ended then.
     */
    private String giveBack(BoundHost balancer, List<String> after) {
        var work = work(balancer);
        String queue = balancer.name().equals(server) ? "" : balancer.name();
        String turn = work.stepId("turn." + server);
        draft.add(
                Step.of(
                                turn,
                                new AwaitTurn(after),
                                new Reason(Why.ORDER, server + " is about to restart"),
                                Deadlines.CONTROLLER)
                        .about(queue, ROLE));
        var ready =
                Step.of(
                                work.stepId("ready." + server),
                                new RunAction(Action.LB_READY, Map.of("server", server)),
                                new Reason(Why.ORDER, server + " has restarted"),
                                Deadlines.ACTION)
                        .on(queue, balancer.id(), ROLE)
                        .after(
                                Stream.of(
                                                work.stepId("drain." + server),
                                                work.stepId("service.haproxy"),
                                                turn)
                                        .filter(draft::has)
                                        .toList());
        draft.add(ready);
        return ready.id();
    }

    private HostWork work(BoundHost balancer) {
        return new HostWork(context, draft, balancer, ROLE);
    }
}
