package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.FakeHost;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Those that only the monitor reads. */
final class WatchedProbesTest {

    /** From etcd 3.4.23. */
    private static final String METRICS =
            """
            # HELP etcd_server_has_leader Whether or not a leader exists. 1 is existence, 0 is not.
            # TYPE etcd_server_has_leader gauge
            etcd_server_has_leader 1
            etcd_server_is_leader 0
            etcd_server_is_learner 0
            etcd_mvcc_db_total_size_in_bytes 2.4576e+04
            etcd_mvcc_db_total_size_in_use_in_bytes 1.6384e+04
            etcd_server_quota_backend_bytes 2.147483648e+09
            """;

    private static final String KEEPALIVED =
            """
            vrrp_instance k3s {
                virtual_ipaddress {
                    198.18.0.%s/32 dev eth0
                }
            }
            """;

    @TempDir Path directory;
    private FakeHost host;
    private Probes probes;

    @BeforeEach
    void open() throws IOException {
        host = new FakeHost(directory);
        probes = new Probes(Catalogue.compiledIn(), host.system());
    }

    private ProbeReading read(String role, String probe) throws InterruptedException {
        return probes.read(
                role, ProbeCall.newBuilder().setProbe(probe).build(), Duration.ofSeconds(5));
    }

    @Test
    void aMemberTellsItsNumbers() throws Exception {
        assertThat(EtcdNumbers.judge(METRICS))
                .isEqualTo(
                        new ProbeDetails.EtcdNumbers(
                                true, false, false, 24576, 16384, 2147483648L));
    }

    @Test
    void aMemberWithoutALeaderOrSpaceIsNotWell() {
        assertThatThrownBy(() -> EtcdNumbers.judge(METRICS.replace("leader 1", "leader 0")))
                .hasMessage("it has no leader");
        assertThatThrownBy(() -> EtcdNumbers.judge(METRICS.replace("2.4576e+04", "2.2e+09")))
                .hasMessage(
                        "NOSPACE: the etcd database has 2200000000 bytes, and its quota is"
                                + " 2147483648");
        assertThatThrownBy(() -> EtcdNumbers.judge("etcd_server_has_leader NaN?\n"))
                .hasMessage("the metrics of etcd do not say whether it has a leader");
    }

    @Test
    void theAddressIsHeldByTheHostThatHasIt() throws Exception {
        assertThat(read("load-balancer", "virtual-ip").ok()).as("it has none").isTrue();

        host.write("/etc/keepalived/keepalived.conf", KEEPALIVED.formatted("11"));
        var stopped = read("load-balancer", "virtual-ip");
        assertThat(stopped.error()).startsWith("unit keepalived is ");
        assertThat(stopped.details())
                .as("who holds it is told even so")
                .isEqualTo(new ProbeDetails.VirtualIp("198.18.0.11", true));

        host.write("/etc/keepalived/keepalived.conf", KEEPALIVED.formatted("100"));
        assertThat(read("load-balancer", "virtual-ip").details())
                .isEqualTo(new ProbeDetails.VirtualIp("198.18.0.100", false));
    }

    @Test
    void allNodesAreReadPageByPage() throws Exception {
        host.kubeApi()
                .answer(
                        "GET /api/v1/nodes?limit=100",
                        200,
                        """
                        {"metadata":{"continue":"a=b"},"items":[{"metadata":{"name":"s1"},
                        "status":{"conditions":[{"type":"Ready","status":"True"}]}}]}
                        """);
        host.kubeApi()
                .answer(
                        "GET /api/v1/nodes?limit=100&continue=a%3Db",
                        200,
                        """
                        {"metadata":{},"items":[{"metadata":{"name":"w1"},
                        "status":{"conditions":[{"type":"Ready","status":"Unknown",
                        "reason":"NodeStatusUnknown","message":"Kubelet stopped posting"}]}}]}
                        """);
        assertThat(read("control-plane", "nodes").details())
                .isEqualTo(
                        new ProbeDetails.NodeConditions(
                                new TreeMap<>(
                                        Map.of(
                                                "s1",
                                                new NodeReady("True", "", ""),
                                                "w1",
                                                new NodeReady(
                                                        "Unknown",
                                                        "NodeStatusUnknown",
                                                        "Kubelet stopped posting")))));
    }

    private void kubeSystem(String kind, String items) {
        String group = kind.equals("jobs") ? "batch" : "apps";
        host.kubeApi()
                .answer(
                        "GET /apis/" + group + "/v1/namespaces/kube-system/" + kind + "?limit=20",
                        200,
                        "{\"items\":[" + items + "]}");
    }

    /** Without it no name is resolved, and every node is Ready. */
    @Test
    void whatTheClusterRunsForItselfAndLacksIsToldWithThePodsOwnReason() throws Exception {
        String since = host.system().clock().instant().minusSeconds(90).toString();
        kubeSystem(
                "deployments",
                """
                {"metadata":{"name":"coredns"},"spec":{"replicas":1,
                 "selector":{"matchLabels":{"k8s-app":"kube-dns"}}},"status":{"unavailableReplicas":1}},
                {"metadata":{"name":"metrics-server"},"spec":{"replicas":1},
                 "status":{"availableReplicas":1}}
                """);
        kubeSystem(
                "daemonsets",
                """
                {"metadata":{"name":"svclb"},"spec":{"selector":{"matchLabels":{"app":"svclb"}}},
                 "status":{"desiredNumberScheduled":3,"numberAvailable":2}}
                """);
        kubeSystem(
                "jobs", "{\"metadata\":{\"name\":\"helm-install\"},\"status\":{\"succeeded\":1}}");
        String pods = "GET /api/v1/namespaces/kube-system/pods?labelSelector=";
        host.kubeApi()
                .answer(
                        pods + "k8s-app%3Dkube-dns&limit=50",
                        200,
                        """
                        {"items":[{"status":{
                          "conditions":[{"type":"PodScheduled","status":"True"},
                            {"type":"Ready","status":"False","lastTransitionTime":"%s"}],
                          "containerStatuses":[{"image":"coredns:1.12.3",
                            "state":{"waiting":{"reason":"ImagePullBackOff"}}}]}}]}
                        """
                                .formatted(since));
        host.kubeApi()
                .answer(
                        pods + "app%3Dsvclb&limit=50",
                        200,
                        """
                        {"items":[{"status":{"containerStatuses":[{"state":{"running":{}}}],
                          "conditions":[{"type":"Ready","status":"False","lastTransitionTime":"%s"}]}}]}
                        """
                                .formatted(since));

        var details = (ProbeDetails.Workloads) read("control-plane", "workloads").details();

        assertThat(details.lacking())
                .as("one Pod of many whose host is away is told by its node")
                .singleElement()
                .satisfies(coredns -> {
                    assertThat(coredns.name()).isEqualTo("coredns");
                    assertThat(coredns.why()).isEqualTo("ImagePullBackOff: coredns:1.12.3");
                    assertThat(coredns.lasting()).isGreaterThanOrEqualTo(Duration.ofSeconds(90));
                });
    }

    @Test
    void aServerKnowsItsOwnNodesName() throws Exception {
        host.write("/etc/rancher/k3s/config.yaml", "node-name: \"s1\"\n");
        host.kubeApi()
                .answer(
                        "GET /api/v1/nodes/s1",
                        200,
                        """
                        {"status":{"conditions":[{"type":"Ready","status":"False",
                        "reason":"KubeletNotReady","message":"cni plugin not initialized"}]}}
                        """);
        var reading = read("control-plane", "own-node");
        assertThat(reading.error()).isEqualTo("node s1 is not ready: cni plugin not initialized");
        assertThat(reading.details())
                .isEqualTo(
                        new ProbeDetails.Node(
                                "",
                                "",
                                new NodeReady(
                                        "False", "KubeletNotReady", "cni plugin not initialized")));
    }

    @Test
    void aWorkerNamesTheServerThatItCannotReach() throws Exception {
        host.write("/etc/rancher/k3s/config.yaml", "server: \"https://127.0.0.1:1\"\n");
        host.write("/etc/rancher/k3s/token", "K10" + "0".repeat(64) + "::node:x\n");
        assertThat(read("worker", "own-endpoint").error())
                .isEqualTo("https://127.0.0.1:1: connection refused");
    }
}
