package io.davit.agent.health;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.PackagedChart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Which of the Helm charts that K3s brings the cluster has, and whether it gives them values of its
 * own. Only names are read: values may hold secrets.
 *
 * @see <a href="https://docs.k3s.io/add-ons/helm">Customizing packaged components with
 *     HelmChartConfig</a>
 */
final class PackagedCharts {

    private static final String PATH = "/apis/helm.cattle.io/v1/namespaces/kube-system/";

    /** All else that it brings are plain manifests. */
    private static final List<String> CHARTS = List.of("traefik");

    private PackagedCharts() {}

    static ProbeDetails read(ApiReader api)
            throws ProbeFailedException, IOException, InterruptedException {
        var charts = new ArrayList<PackagedChart>();
        for (String chart : CHARTS) {
            var named = List.of(ApiReader.parameter("fieldSelector", "metadata.name=" + chart));
            if (api.any(PATH + "helmcharts", named)) {
                charts.add(new PackagedChart(chart, api.any(PATH + "helmchartconfigs", named)));
            }
        }
        return new ProbeDetails.PackagedCharts(charts);
    }
}
