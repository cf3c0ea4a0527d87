package io.davit.controller.fleet.session;

import static io.davit.controller.fleet.session.ProbeFromWire.entries;

import io.davit.common.ProbeDetails;
import io.davit.proto.agent.v1.HeldPods;
import io.davit.proto.agent.v1.PackagedCharts;
import io.davit.proto.agent.v1.RequestedApis;
import io.davit.proto.agent.v1.Webhooks;

/**
 * What a server tells of its cluster before a change, bounded as {@link ProbeFromWire} does it.
 * Names stay whole, as long as Kubernetes lets them be: people type them.
 */
final class ClusterFromWire {

    private ClusterFromWire() {}

    static ProbeDetails requestedApis(RequestedApis message) {
        return new ProbeDetails.RequestedApis(
                entries(
                        message.getApisList(),
                        it ->
                                new ProbeDetails.RequestedApi(
                                        it.getGroupVersion(),
                                        it.getResource(),
                                        it.getRemovedRelease()),
                        it -> !it.groupVersion().isEmpty()));
    }

    static ProbeDetails webhooks(Webhooks message) {
        return new ProbeDetails.Webhooks(
                entries(
                        message.getWebhooksList(),
                        it ->
                                new ProbeDetails.Webhook(
                                        it.getConfiguration(),
                                        it.getName(),
                                        it.getService(),
                                        it.getOnlyNode(),
                                        it.getAskedAboutSystemPods()),
                        it -> !it.configuration().isEmpty()));
    }

    static ProbeDetails packagedCharts(PackagedCharts message) {
        return new ProbeDetails.PackagedCharts(
                entries(
                        message.getChartsList(),
                        it -> new ProbeDetails.PackagedChart(it.getName(), it.getOwnValues()),
                        it -> !it.name().isEmpty()));
    }

    static ProbeDetails heldPods(HeldPods message) {
        return new ProbeDetails.HeldPods(
                entries(
                        message.getPodsList(),
                        it ->
                                new ProbeDetails.HeldPod(
                                        it.getPod(),
                                        it.getBudget(),
                                        Math.max(0, it.getWanted()),
                                        Math.max(0, it.getPods())),
                        it -> !it.pod().isEmpty()));
    }
}
