package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.proto.agent.v1.WatchedProbe;
import io.davit.proto.agent.v1.WatchedRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ProbeToWireTest {

    /** The controller's mapping reads the same. */
    private static final Path EXAMPLES = Path.of("../proto/src/test/resources/probe-details.txtpb");

    @Test
    void everyKindOfDetailsIsWrittenAsTheControllerReadsIt() throws Exception {
        var examples = TextFormat.parse(Files.readString(EXAMPLES), WatchedRole.class);
        assertThat(
                        List.of(
                                new ProbeDetails.EtcdNumbers(
                                        true, true, true, 24576, 16384, 2147483648L),
                                new ProbeDetails.EtcdMember(
                                        "d88662f1402c7be0",
                                        "7",
                                        true,
                                        9,
                                        20480,
                                        true,
                                        List.of(
                                                new ProbeDetails.ListedMember(
                                                        "d88662f1402c7be0", "e1", true)),
                                        "3.3"),
                                new ProbeDetails.EtcdStorage(
                                        new ProbeDetails.EtcdNumbers(true, true, true, 3, 2, 4),
                                        true,
                                        5,
                                        6,
                                        "d8",
                                        "3.6.5",
                                        7,
                                        List.of("NOSPACE")),
                                new ProbeDetails.Backend(
                                        List.of(
                                                new Haproxy.Server("s1", "UP 1/2", "L4CON", 0)
                                                        .details())),
                                new ProbeDetails.VirtualIp("198.18.0.100", true),
                                new ProbeDetails.Node(
                                        "u-1",
                                        "v1.34.1+k3s1",
                                        new NodeReady(
                                                "False",
                                                "KubeletNotReady",
                                                "cni plugin not initialized")),
                                new ProbeDetails.NodeConditions(
                                        new TreeMap<>(
                                                Map.of(
                                                        "w1",
                                                        new NodeReady(
                                                                "Unknown",
                                                                "NodeStatusUnknown",
                                                                "Kubelet stopped posting")))),
                                new ProbeDetails.NodeStates(
                                        List.of(
                                                new NodeState(
                                                        "w1",
                                                        "u-1",
                                                        true,
                                                        "small",
                                                        "different",
                                                        "Unknown",
                                                        "v1.33.2+k3s1")),
                                        "eyJ2Ijo"),
                                new ProbeDetails.LogLines(
                                        List.of("started", "write: no space left on device")),
                                new ProbeDetails.Workloads(
                                        List.of(
                                                new ProbeDetails.Workload(
                                                        "coredns",
                                                        1,
                                                        2,
                                                        "ImagePullBackOff: coredns:1.12.3",
                                                        Duration.ofSeconds(90)))),
                                new ProbeDetails.RequestedApis(
                                        List.of(
                                                new ProbeDetails.RequestedApi(
                                                        "batch/v1beta1", "cronjobs", "1.25"))),
                                new ProbeDetails.Webhooks(
                                        List.of(
                                                new ProbeDetails.Webhook(
                                                        "validatingwebhookconfiguration/policies",
                                                        "pods.policies.example.com",
                                                        "policies/webhook",
                                                        "w1",
                                                        true))),
                                new ProbeDetails.PackagedCharts(
                                        List.of(new ProbeDetails.PackagedChart("traefik", true))),
                                new ProbeDetails.HeldPods(
                                        List.of(new ProbeDetails.HeldPod("shop/db-0", "db", 1, 1))),
                                new ProbeDetails.PersistentVolumes(
                                        List.of(
                                                new ProbeDetails.PersistentVolume(
                                                        "pvc-1",
                                                        "/var/lib/rancher/k3s/storage/pvc-1_shop_db",
                                                        "w1",
                                                        "shop/db",
                                                        "Retain",
                                                        "10Gi",
                                                        true)),
                                        "eyJ2Ijo"),
                                new ProbeDetails.LocalData(
                                        List.of(
                                                new ProbeDetails.LocalPath(
                                                        "/var/lib/rancher/k3s/storage/pvc-1_shop_db",
                                                        ProbeDetails.LocalPath.Kind.VOLUME,
                                                        4096,
                                                        true)),
                                        "100")))
                .extracting(ProbeToWire::details)
                .containsExactlyElementsOf(
                        examples.getProbesList().stream().map(WatchedProbe::getDetails).toList());
    }

    @Test
    void anEmptyListKeepsItsKind() {
        assertThat(ProbeToWire.details(new ProbeDetails.HeldPods(List.of())).hasHeldPods())
                .isTrue();
    }

    @Test
    void whatAPeerSaysIsShortAndNoTerminalEscape() {
        var said =
                ProbeToWire.details(
                        new ProbeDetails.LogLines(List.of("\u001b[31m", "x".repeat(1_000))));
        assertThat(said.getLogLines().getLines(0)).isEqualTo("\\x1b[31m");
        assertThat(said.getLogLines().getLines(1)).hasSize(301);
    }
}
