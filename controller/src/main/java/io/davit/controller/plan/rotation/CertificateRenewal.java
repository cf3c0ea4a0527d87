package io.davit.controller.plan.rotation;

import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.step.AgentWork.EnsureCertificate;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.AgentWork.WriteFile;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.util.HashSet;
import java.util.List;

/**
 * Plans that certificates which end soon are made anew, and nothing else of what an apply would do.
 * No service restarts for it: etcd and k3s read theirs for each connection, HAProxy is reloaded.
 * What restarts a service is left to a person.
 */
public final class CertificateRenewal {

    private CertificateRenewal() {}

    /**
     * @param whole what an apply would do
     */
    public static void plan(PlanBuilder whole, PlanBuilder draft) {
        var leftToAPerson = new HashSet<String>();
        for (Step step : whole.steps()) {
            switch (step.work()) {
                case EnsureCertificate _ when step.reason().why() == Why.CERTIFICATE_ENDS ->
                        draft.add(step.after(List.of()));
                case EnsureCertificate _, WriteFile _ ->
                        leftToAPerson.add(step.host() + "/" + step.role());
                // also where it was lost after an earlier renewal; not where it would read more
                case EnsureService _
                        when step.effect() == Effect.RELOAD
                                && !leftToAPerson.contains(step.host() + "/" + step.role()) ->
                        draft.add(step.after(List.of()));
                default -> {} // as it is until an apply
            }
        }
    }
}
