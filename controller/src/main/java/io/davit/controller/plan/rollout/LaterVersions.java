package io.davit.controller.plan.rollout;

import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.host.ArtifactWork;
import io.davit.controller.plan.host.KubeletChecks;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import java.util.List;

/**
 * What is in the way of the versions that an upgrade goes on to, told before the first of them is
 * begun: a cluster that stops half-way is one that somebody has to come back for.
 */
public final class LaterVersions {

    private final PlanContext context;
    private final PlanBuilder found;

    private LaterVersions(PlanContext context, PlanBuilder found) {
        this.context = context;
        this.found = found;
    }

    /**
     * @param next the cluster with each of these versions
     */
    public static void check(PlanContext context, List<ClusterSpec> next, PlanBuilder draft) {
        for (ClusterSpec later : next) {
            var found = new PlanBuilder();
            new LaterVersions(context.with(later), found).check();
            found.blockers().stream().filter(it -> !isTold(it, draft)).forEach(draft::block);
        }
    }

    /** One remedy is enough, of whichever version it was told. */
    private static boolean isTold(Blocker blocker, PlanBuilder draft) {
        return draft.blockers().stream()
                .anyMatch(told ->
                        told.host().equals(blocker.host())
                                && told.remedy().equals(blocker.remedy()));
    }

    private void check() {
        K3sUpgradeRules.checkLater(context, found);
        for (BoundHost host : context.touched()) {
            if (!host.here()) {
                continue;
            }
            var facts = host.observed().observation().orElseThrow().facts();
            if (host.isNode()) {
                KubeletChecks.check(context, host, facts, found);
                published("k3s", context.spec().k3sVersion(host.spec()).toString(), facts.arch());
            }
            if (host.has(Role.ETCD)) {
                published("etcd", context.spec().etcdVersion().toString(), facts.arch());
            }
        }
    }

    private void published(String name, String version, String arch) {
        if (context.catalog().find(name, version, arch).isEmpty()) {
            found.block(ArtifactWork.notPublished(context.catalog(), name, version, arch));
        }
    }
}
