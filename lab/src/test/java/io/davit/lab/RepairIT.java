package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Breaks each role on a live machine, and repairs it with one command that restarts no other host.
 */
@Tag("long")
@Tag("real")
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepairIT {

    private static final Example CLUSTER =
            new Example("examples/ha.yaml", "ha", List.of("n1", "n2", "n3", "w1"));

    private static final String HOSTS =
            """
              hosts:
                - {name: n1, address: 198.18.0.11, roles: [etcd, control-plane, load-balancer]}
                - {name: n2, address: 198.18.0.12, roles: [etcd, control-plane, load-balancer]}
                - {name: n3, address: 198.18.0.13, roles: [etcd]}
                - {name: w1, address: 198.18.0.14, roles: [worker], labels: {disk: ssd}}
            """;

    private static final String K3S = "/var/lib/rancher/k3s";
    private static final String VOLUME = K3S + "/storage/pvc-1_default_db";
    private static final String PASSWORD = "/etc/rancher/node/password";

    private static final String POD =
            """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "db"},
             "spec": {"nodeName": "w1", "automountServiceAccountToken": false,
              "volumes": [{"name": "data", "hostPath": {"path": "/var/lib/rancher/k3s/storage/pvc-1_default_db"}}],
              "containers": [{"name": "c", "image": "rancher/mirrored-pause:3.6",
                              "volumeMounts": [{"name": "data", "mountPath": "/data"}]}]}}
            """;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private ExampleCluster cluster;
    private Path spec;

    @BeforeAll
    void createCluster() throws IOException {
        cluster = ExampleCluster.registered("it-repair", CLUSTER);
        spec = cluster.spec();
        // The lab cannot run these Pods, and `davit status` would report them.
        String disabled =
                "    server: {disable: [coredns, local-storage, metrics-server, traefik]}\n";
        String yaml = Files.readString(spec).replaceFirst("(?m)^  etcd:$", disabled + "  etcd:");
        Files.writeString(spec, yaml.substring(0, yaml.indexOf("  hosts:")) + HOSTS);
        cluster.apply(spec).ok();
        cluster.podsMayRun("w1");
        sh("w1", "mkdir -p %1$s && echo rows > %1$s/data".formatted(VOLUME));
    }

    @AfterAll
    void removeLab() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private String sh(String host, String script) {
        return cluster.lab.sh(host, script).ok();
    }

    private Map<String, String> servicesExcept(String repaired) {
        var services = new TreeMap<String, String>();
        for (String host : CLUSTER.hosts()) {
            if (!host.equals(repaired)) {
                services.put(
                        host,
                        sh(
                                host,
                                "systemctl show -p InvocationID etcd k3s k3s-agent haproxy"
                                        + " keepalived"));
            }
        }
        return services;
    }

    /** Returns the command's output, after it has checked the cluster. */
    private String repair(String host) {
        var before = servicesExcept(host);
        String output = cluster.davit("repair", host, "--yes").ok();
        System.out.println(output);
        assertThat(output).contains("repaired " + host + " in cluster ha");
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(3))
                .untilAsserted(() -> cluster.davit("status", "ha").ok());
        assertThat(servicesExcept(host)).isEqualTo(before);
        assertThat(cluster.apply(spec).ok()).contains("Nothing to do");
        assertThat(sh("w1", "cat " + VOLUME + "/data")).isEqualTo("rows\n");
        return output;
    }

    @Test
    @Order(1)
    void aHealthyHostIsLeftAlone() {
        assertThat(cluster.davit("repair", "ha/n1").ok()).contains("Nothing to repair", "--role");
        assertThat(cluster.davit("repair", "n1", "--role", "db").toString())
                .contains("invalid role \"db\"");
        assertThat(cluster.davit("replace", "n3", "-f", spec.toString()).toString())
                .contains("davit repair n3");
    }

    /** The fault of https://github.com/etcd-io/etcd/issues/15834. */
    @Test
    @Order(2)
    void aMemberWithADamagedDatabaseRejoins() {
        sh(
                "n3",
                "systemctl stop etcd; dd if=/dev/zero of=$(ls /var/lib/etcd/*/member/snap/db)"
                        + " bs=4096 count=2 conv=notrunc; systemctl start --no-block etcd");

        var preview = cluster.davit("repair", "n3", "--dry-run");
        System.out.println(preview.out());
        assertThat(preview.exitCode()).as(preview.toString()).isEqualTo(2);
        assertThat(preview.out()).contains("! Rebuild", "/var/lib/etcd/set-aside-1");
        assertThat(cluster.davit("repair", "n3").toString()).contains("approval is required");
        repair("n3");

        cluster.assertMembers(List.of("n1", "n2", "n3"));
        sh("n3", "test -f /var/lib/etcd/set-aside-1/*/member/snap/db");
        assertThat(cluster.plan(spec).out()).contains("rm -r /var/lib/etcd/set-aside-1");
    }

    /** The fault of https://github.com/etcd-io/etcd/issues/11220, on a host with a server. */
    @Test
    @Order(3)
    void aMemberWithADamagedLogRejoinsAndItsServerKeepsRunning() {
        String server = cluster.outside.life("n1", "k3s");
        sh(
                "n1",
                "systemctl stop etcd; printf damaged | dd of=$(ls /var/lib/etcd/*/member/wal/*.wal"
                    + " | head -1) bs=1 seek=100 conv=notrunc; systemctl start --no-block etcd");
        await().atMost(TIMEOUT).untilAsserted(() -> sh("n1", "k3s kubectl get --raw /readyz"));

        repair("n1");

        cluster.assertMembers(List.of("n1", "n2", "n3"));
        assertThat(cluster.outside.life("n1", "k3s")).isEqualTo(server);
    }

    /** The fault of https://github.com/k3s-io/k3s/issues/5669. The stand-in has no containerd. */
    @Test
    @Order(4)
    void aWorkerWithADamagedContainerdDatabaseKeepsItsVolumeAndPassword() throws IOException {
        if (ExampleCluster.REAL_K3S) {
            Path pod = Files.writeString(spec.resolveSibling("pod.json"), POD);
            cluster.kubectl("create", "--validate=false", "-f", pod.toString()).ok();
            awaitPod();
        }
        String password = sh("w1", "cat " + PASSWORD);
        String containers = sh("w1", "pgrep -x pause || true");
        String directory = K3S + "/agent/containerd/io.containerd.metadata.v1.bolt";
        sh(
                "w1",
                "systemctl stop k3s-agent; mkdir -p %1$s; dd if=/dev/zero of=%1$s/meta.db bs=4096 count=2 conv=notrunc"
                        .formatted(directory));
        if (ExampleCluster.REAL_K3S) {
            sh("w1", "systemctl start --no-block k3s-agent");
        }

        assertThat(repair("w1")).contains(K3S + "/set-aside-1");

        sh("w1", "test -f " + directory.replace("/agent", "/set-aside-1/agent") + "/meta.db");
        assertThat(sh("w1", "cat " + PASSWORD)).isEqualTo(password);
        if (ExampleCluster.REAL_K3S) {
            awaitPod();
            assertThat(sh("w1", "pgrep -x pause").lines())
                    .doesNotContainAnyElementsOf(containers.lines().toList());
        }
    }

    private void awaitPod() {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(
                        () -> sh("w1", "crictl ps -q --label io.kubernetes.pod.name=db | grep ."));
    }

    @Test
    @Order(5)
    void aDeletedNodeRegistersAgainWithItsLabels() throws IOException {
        cluster.kubectl("delete", "node", "w1").ok();

        repair("w1");

        assertThat(cluster.ready("disk=ssd")).containsExactly("w1");
    }

    /** The fault of https://github.com/k3s-io/k3s/issues/663, with the whole state lost. */
    @Test
    @Order(6)
    void aWorkerWithAnotherPasswordAndNoStateJoinsAgain() {
        sh(
                "w1",
                "systemctl stop k3s-agent; echo another > %s; mv %2$s/agent /var/lib/rancher/lost; mkdir %2$s/agent; mv /var/lib/rancher/lost/etc %2$s/agent/ || true; systemctl start --no-block k3s-agent"
                        .formatted(PASSWORD, K3S));

        repair("w1");
    }

    @Test
    @Order(7)
    void aServerWithAFileNewerThanTheDatastoreIsReinstalled() {
        String member = cluster.outside.life("n2", "etcd");
        sh(
                "n2",
                "systemctl stop k3s; echo damaged > "
                        + K3S
                        + "/server/tls/client-ca.key; systemctl start --no-block k3s");

        repair("n2");

        assertThat(sh("n2", "cat " + K3S + "/set-aside-1/server/tls/client-ca.key"))
                .isEqualTo("damaged\n");
        assertThat(cluster.outside.life("n2", "etcd")).isEqualTo(member);
    }

    @Test
    @Order(8)
    void aHungLoadBalancerIsRestarted() {
        sh("n1", "systemctl kill -s STOP haproxy keepalived");

        repair("n1");
    }

    @Test
    @Order(9)
    void aBackendInMaintenanceIsEnabled() {
        sh("n2", "echo 'set server k3s/n1 state maint' | socat - /run/haproxy/admin.sock");

        repair("n2");

        assertThat(cluster.outside.backends("n2").get("n1")).startsWith("UP");
    }
}
