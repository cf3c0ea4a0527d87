package io.davit.controller.engine.preflight;

import io.davit.common.ProbeDetails.PackagedCharts;
import io.davit.common.ProbeDetails.RequestedApi;
import io.davit.common.ProbeDetails.RequestedApis;
import io.davit.common.ProbeDetails.Webhook;
import io.davit.common.ProbeDetails.Webhooks;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ProbeCall;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What another version of K3s breaks in a cluster that is well.
 *
 * <ol>
 *   <li>API versions that the next Kubernetes, or one on the way there, serves no more. Each server
 *       counts for itself what it was asked for since it started, so all are asked; who asked, and
 *       whether they still do, it does not say. So this refuses nothing.
 *   <li>Webhooks that nobody answers. One that is asked about new Pods of kube-system is certain to
 *       refuse those that K3s brings, its DNS among them.
 *   <li>Packaged charts that change ({@link ChartChange}).
 * </ol>
 */
final class UpgradeLook {

    private static final String GUIDE =
            "https://kubernetes.io/docs/reference/using-api/deprecation-guide";

    private final Servers servers;
    private final K3sVersion running;
    private final K3sVersion wanted;
    private final Findings findings;

    /**
     * @param running the oldest that a server runs
     */
    UpgradeLook(Servers servers, K3sVersion running, K3sVersion wanted, Findings findings) {
        this.servers = servers;
        this.running = running;
        this.wanted = wanted;
        this.findings = findings;
    }

    void look() throws InterruptedException {
        for (var answer : servers.askAll(ProbeCall.of(Watched.REQUESTED_APIS))) {
            if (answer.details() instanceof RequestedApis requested) {
                dropped(answer.server(), requested);
            } else {
                findings.notLookedFor("use of API versions that Kubernetes removes", answer);
            }
        }
        var webhooks = servers.askAny(ProbeCall.of(Watched.WEBHOOKS));
        if (webhooks.details() instanceof Webhooks told) {
            told.webhooks().forEach(this::webhook);
        } else {
            findings.notLookedFor("webhooks without a ready endpoint", webhooks);
        }
        var charts = servers.askAny(ProbeCall.of(Watched.PACKAGED_CHARTS));
        if (charts.details() instanceof PackagedCharts told) {
            ChartChange.between(running, wanted, told.charts()).forEach(findings::concern);
        } else {
            findings.notLookedFor("breaking changes in packaged charts", charts);
        }
    }

    private void dropped(String server, RequestedApis requested) {
        var resources = new TreeMap<String, TreeSet<String>>();
        for (RequestedApi api : requested.apis()) {
            if (isServedNoMore(api)) {
                String what =
                        "%s since K3s started on this server, and Kubernetes %s no longer serves that API"
                                .formatted(api.groupVersion(), api.removedRelease());
                resources.computeIfAbsent(what, _ -> new TreeSet<>()).add(api.resource());
            }
        }
        resources.forEach((what, names) ->
                findings.concern(
                        Blocker.of(
                                        "clients have requested %s from the API %s"
                                                .formatted(String.join(", ", names), what),
                                        "update these clients (such as old operators, charts or"
                                                + " pipelines), or they will fail; see "
                                                + GUIDE
                                                + " for the replacement API")
                                .at(server, Role.CONTROL_PLANE.text())));
    }

    private boolean isServedNoMore(RequestedApi api) {
        return K3sMinor.parse("v" + api.removedRelease())
                .filter(release -> release.compareTo(K3sMinor.of(wanted)) <= 0)
                .isPresent();
    }

    private void webhook(Webhook webhook) {
        String name = "webhook %s (%s)".formatted(webhook.name(), webhook.configuration());
        if (!webhook.onlyNode().isEmpty()) {
            findings.tell(
                    "%s must admit each new kube-system Pod, but runs only on %s; while that webhook is down, K3s cannot start its own Pods"
                            .formatted(name, webhook.onlyNode()));
        } else if (webhook.askedAboutSystemPods()) {
            findings.refuse(
                    Blocker.of(
                            "%s would reject the new kube-system Pods that the K3s upgrade creates: service %s has no ready endpoint"
                                    .formatted(name, webhook.service()),
                            "fix that service; if the webhook is not needed, run `kubectl delete "
                                    + webhook.configuration()
                                    + "`"));
        } else {
            findings.tell(
                    "%s rejects every request that it matches: service %s has no ready endpoint"
                            .formatted(name, webhook.service()));
        }
    }
}
