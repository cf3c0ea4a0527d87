package io.davit.agent.health;

import static io.davit.agent.health.ProbeToWire.text;

import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.HeldPods;
import io.davit.proto.agent.v1.PackagedCharts;
import io.davit.proto.agent.v1.RequestedApis;
import io.davit.proto.agent.v1.Webhooks;

/** What a server tells of its cluster before a change, as messages. */
final class ClusterToWire {

    private ClusterToWire() {}

    static RequestedApis requestedApis(ProbeDetails.RequestedApis requested) {
        var message = RequestedApis.newBuilder();
        for (ProbeDetails.RequestedApi api : requested.apis()) {
            message.addApisBuilder()
                    .setGroupVersion(text(api.groupVersion()))
                    .setResource(text(api.resource()))
                    .setRemovedRelease(text(api.removedRelease()));
        }
        return message.build();
    }

    static Webhooks webhooks(ProbeDetails.Webhooks webhooks) {
        var message = Webhooks.newBuilder();
        for (ProbeDetails.Webhook webhook : webhooks.webhooks()) {
            message.addWebhooksBuilder()
                    .setConfiguration(text(webhook.configuration()))
                    .setName(text(webhook.name()))
                    .setService(text(webhook.service()))
                    .setOnlyNode(text(webhook.onlyNode()))
                    .setAskedAboutSystemPods(webhook.askedAboutSystemPods());
        }
        return message.build();
    }

    static PackagedCharts packagedCharts(ProbeDetails.PackagedCharts charts) {
        var message = PackagedCharts.newBuilder();
        for (ProbeDetails.PackagedChart chart : charts.charts()) {
            message.addChartsBuilder().setName(text(chart.name())).setOwnValues(chart.ownValues());
        }
        return message.build();
    }

    static HeldPods heldPods(ProbeDetails.HeldPods held) {
        var message = HeldPods.newBuilder();
        for (ProbeDetails.HeldPod pod : held.pods()) {
            message.addPodsBuilder()
                    .setPod(text(pod.pod()))
                    .setBudget(text(pod.budget()))
                    .setWanted(pod.wanted())
                    .setPods(pod.pods());
        }
        return message.build();
    }
}
