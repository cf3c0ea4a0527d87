package io.davit.controller.fleet.session;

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

final class ProbeFromWireTest {

    /** The agent's mapping writes the same. */
    private static final Path EXAMPLES = Path.of("../proto/src/test/resources/probe-details.txtpb");

    @Test
    void everyKindOfDetailsIsReadAsTheAgentWritesIt() throws Exception {
        var examples = TextFormat.parse(Files.readString(EXAMPLES), WatchedRole.class);
        assertThat(examples.getProbesList())
                .extracting(WatchedProbe::getDetails)
                .extracting(ProbeFromWire::details)
                .containsExactly(
                        new ProbeDetails.EtcdNumbers(true, true, true, 24576, 16384, 2147483648L),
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
                                List.of(new ProbeDetails.Server("s1", true, "UP 1/2", "L4CON"))),
                        new ProbeDetails.VirtualIp("198.18.0.100", true),
                        new ProbeDetails.Node(
                                "u-1",
                                "v1.34.1+k3s1",
                                new NodeReady(
                                        "False", "KubeletNotReady", "cni plugin not initialized")),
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
                                "100"));
    }

    private static ProbeDetails read(String message) throws TextFormat.ParseException {
        return ProbeFromWire.details(
                TextFormat.parse(message, io.davit.proto.agent.v1.ProbeDetails.class));
    }

    @Test
    void aNumberThatCannotBeIsNotSaidAndTheOthersStay() throws Exception {
        assertThat(
                        read(
                                """
                                etcd_numbers {
                                  has_leader: true
                                  db_size_bytes: 18446744073709551615
                                  db_size_in_use_bytes: 1000000000000000000
                                  db_size_quota_bytes: 999999999999999999
                                }
                                """))
                .isEqualTo(
                        new ProbeDetails.EtcdNumbers(
                                true, false, false, 0, 0, 999_999_999_999_999_999L));
    }

    @Test
    void whatHasNoNameIsLeftOutAndTheOthersStay() throws Exception {
        assertThat(
                        read(
                                """
                                node_states { nodes { name: "a" } nodes { uid: "u" }
                                  nodes { name: "b" uid: "u" } }
                                """))
                .isEqualTo(
                        new ProbeDetails.NodeStates(
                                List.of(new NodeState("b", "u", false, "", "", "", "")), ""));
        assertThat(read("etcd_member { members { name: \"a\" } members { id: \"1\" } }"))
                .isInstanceOfSatisfying(
                        ProbeDetails.EtcdMember.class,
                        member ->
                                assertThat(member.members())
                                        .containsExactly(
                                                new ProbeDetails.ListedMember("1", "", false)));
    }

    @Test
    void whatIsEndlessIsCut() throws Exception {
        assertThat(read("node_conditions {" + ready(5_000) + "}"))
                .isInstanceOfSatisfying(
                        ProbeDetails.NodeConditions.class,
                        nodes -> assertThat(nodes.ready()).hasSize(1_000));
        assertThat(read("log_lines {" + "lines: \"x\"".repeat(5_000) + "}"))
                .isInstanceOfSatisfying(
                        ProbeDetails.LogLines.class,
                        log ->
                                assertThat(log.lines())
                                        .hasSize(50)
                                        .endsWith("x", "… and 4951 more"));
        assertThat(read("virtual_ip { address: \"" + "1".repeat(100_000) + "\" }"))
                .isInstanceOfSatisfying(
                        ProbeDetails.VirtualIp.class,
                        virtual -> assertThat(virtual.address()).hasSizeLessThan(200));
    }

    @Test
    void aRequestedListThatIsTooLongFailsInsteadOfBeingCut() throws Exception {
        String pods = "pods { pod: \"shop/db\" }".repeat(1_001);
        var reading =
                ProbeFromWire.reading(
                        TextFormat.parse(
                                "ok: true details { held_pods {" + pods + "} }",
                                io.davit.proto.agent.v1.ProbeReading.class));

        assertThat(reading.ok()).isFalse();
        assertThat(reading.error()).isEqualTo("the reply has 1001 entries; the limit is 1000");
    }

    private static String ready(int nodes) {
        var text = new StringBuilder();
        for (int node = 0; node < nodes; node++) {
            text.append("ready { key: \"n%d\" }".formatted(node));
        }
        return text.toString();
    }

    @Test
    void aKindThatIsNotKnownHereIsNoDetails() throws Exception {
        assertThat(read("")).isEqualTo(ProbeDetails.NONE);
    }
}
