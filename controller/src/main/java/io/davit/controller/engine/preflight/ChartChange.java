package io.davit.controller.engine.preflight;

import io.davit.common.ProbeDetails.PackagedChart;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Blocker;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A Helm chart of K3s that came in a version which breaks what worked with the one before. From
 * K3s' release notes, whose tables have the version of Traefik in each release.
 *
 * @param chart "traefik"
 * @param onlyOwnValues it matters only where the cluster gives the chart values of its own
 * @param since the first patch of each minor version that has it; all later minor versions do
 * @see <a href="https://docs.k3s.io/release-notes/v1.36.X">Release notes</a>
 */
record ChartChange(
        String chart,
        boolean onlyOwnValues,
        NavigableMap<Integer, Integer> since,
        String cause,
        String remedy) {

    private static final List<ChartChange> KNOWN =
            List.of(
                    new ChartChange(
                            "traefik",
                            false,
                            new TreeMap<>(Map.of(32, 2)),
                            "the new K3s version includes Traefik 3, which ignores IngressRoutes of"
                                    + " traefik.containo.us/v1alpha1 and interprets some rules"
                                    + " differently",
                            "follow https://doc.traefik.io/traefik/migration/v2-to-v3 first"),
                    new ChartChange(
                            "traefik",
                            true,
                            new TreeMap<>(Map.of(33, 13, 34, 9, 35, 6, 36, 2)),
                            "the new K3s version includes version 40 of the Traefik chart, which"
                                + " rejects some older values, and the HelmChartConfig traefik sets"
                                + " custom values",
                            "check your values against"
                                + " https://github.com/traefik/traefik-helm-chart/releases/tag/v40.0.0;"
                                + " for example, providers.kubernetesIngressNginx is now"
                                + " kubernetesIngressNGINX"));

    /** Those that come between two versions of K3s, for the charts that a cluster has. */
    static List<Blocker> between(K3sVersion from, K3sVersion to, List<PackagedChart> charts) {
        return KNOWN.stream()
                .filter(change -> !change.isIn(from) && change.isIn(to))
                .filter(change -> charts.stream().anyMatch(change::concerns))
                .map(change -> Blocker.of(change.cause(), change.remedy()))
                .toList();
    }

    private boolean concerns(PackagedChart there) {
        return there.name().equals(chart) && (there.ownValues() || !onlyOwnValues);
    }

    private boolean isIn(K3sVersion version) {
        var first = since.get(version.minor());
        return first == null ? version.minor() > since.lastKey() : version.patch() >= first;
    }
}
