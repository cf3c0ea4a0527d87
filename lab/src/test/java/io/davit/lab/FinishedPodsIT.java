package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Removes a worker that has 5,000 finished Pods, a running Deployment, a DaemonSet and megabytes of
 * iptables rules. The drain moves the Deployment, and the removal leaves no container behind.
 */
@Tag("long")
@Tag("real")
final class FinishedPodsIT {

    private static final int FINISHED = 5_000;
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final Example HOSTS =
            new Example("examples/one-host.yaml", "one", List.of("h1", "w1"));
    private static final String WORKER =
            "    - {name: w1, address: 198.18.0.12, roles: [worker]}\n";

    /**
     * Has no grace period, so an eviction needs no confirmation from the kubelet. The kubelet
     * reports the status of all finished Pods first, which takes minutes.
     */
    private static final String WORKLOAD =
            """
            {"apiVersion": "apps/v1", "kind": "%s", "metadata": {"name": "%2$s"},
             "spec": {"selector": {"matchLabels": {"app": "%2$s"}},
              "template": {"metadata": {"labels": {"app": "%2$s"}},
               "spec": {"nodeSelector": {"kubernetes.io/hostname": "w1"},
                "terminationGracePeriodSeconds": 0,
                "containers": [{"name": "c", "image": "rancher/mirrored-pause:3.6"}]}}}}
            """;

    /** Adds one rule of the host's owner, and 1.5 MB of rules like those of kube-proxy. */
    private static final String RULES =
            """
            iptables -A INPUT -p tcp --dport 2222 -j ACCEPT
            for chain in $(seq 50); do
                {
                    printf '*filter\\n:KUBE-TEST-%s - [0:0]\\n' "$chain"
                    seq -f "-A KUBE-TEST-$chain -p tcp --dport %g -m comment --comment $(printf %0250d 0) -j RETURN" 100
                    echo COMMIT
                } | iptables-restore --noflush || exit
            done
            iptables-save | wc -c
            """;

    @Test
    void theNodeIsDrainedAndRemovedWithAllItsContainers() throws IOException {
        assumeThat(ExampleCluster.REAL_K3S).as("the stand-in runs no containers").isTrue();
        try (var cluster = ExampleCluster.registered("it-finished", HOSTS)) {
            cluster.apply(cluster.spec("both.yaml", "  hosts:\n", "  hosts:\n" + WORKER)).ok();
            cluster.podsMayRun("w1");
            create(
                    cluster,
                    List.of(
                            WORKLOAD.formatted("Deployment", "web"),
                            WORKLOAD.formatted("DaemonSet", "log")));
            await().atMost(PATIENCE).until(() -> count(cluster, "Running") == 2);
            createFinishedPods(cluster);
            assertThat(Integer.parseInt(cluster.lab.sh("w1", RULES).ok().strip()))
                    .isGreaterThan(1 << 20);
            assertThat(containerProcesses(cluster))
                    .anyMatch(it -> it.startsWith("pause"))
                    .anyMatch(it -> it.startsWith("containerd-shim"));

            String removal = cluster.apply(cluster.spec(), "--yes", "--verbose").ok();

            System.out.println(removal);
            assertThat(removal).contains("drained w1");
            assertThat(cluster.kubectl("get", "nodes", "-o", "name").lines())
                    .containsExactly("node/h1");
            assertThat(containerProcesses(cluster)).isEmpty();
            assertThat(cluster.lab.exec("w1", "iptables-save").ok())
                    .contains("--dport 2222")
                    .doesNotContain("KUBE-");
        }
    }

    /**
     * Writes evicted Pods straight to etcd, from where the API server serves them like any other.
     * Through the API each one would need several requests.
     */
    private static void createFinishedPods(ExampleCluster cluster) {
        String script =
                """
                pod='{"apiVersion":"v1","kind":"Pod","metadata":{"name":"finished-&","namespace":"default",'
                pod=$pod'"uid":"finished-&","creationTimestamp":"2025-01-01T00:00:00Z"},'
                pod=$pod'"spec":{"nodeName":"w1","restartPolicy":"Never","containers":[{"name":"c",'
                pod=$pod'"image":"none","env":[{"name":"PADDING","value":"'$(printf %02000d 0)'"}]}]},'
                pod=$pod'"status":{"phase":"Failed","reason":"Evicted","qosClass":"BestEffort"}}'
                for first in $(seq 1 100 COUNT); do
                    {
                        echo
                        seq $first $((first + 99)) | sed "s|.*|put /registry/pods/default/finished-& $pod|"
                        printf '\\n\\n'
                    } | etcdctl --endpoints=https://198.18.0.11:2379 --cacert=/etc/etcd/pki/ca.crt \\
                        --cert=/etc/etcd/pki/server.crt --key=/etc/etcd/pki/server.key \\
                        --command-timeout=60s txn >/dev/null || exit
                done
                """;
        cluster.lab.sh("h1", script.replace("COUNT", "" + FINISHED)).ok();
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(5))
                .until(() -> count(cluster, "Failed") == FINISHED);
    }

    private static void create(ExampleCluster cluster, List<String> objects) throws IOException {
        Path file = cluster.kubeconfig().resolveSibling("objects.json");
        Files.writeString(file, String.join("\n", objects));
        cluster.kubectl("create", "--validate=false", "-f", file.toString()).ok();
    }

    private static int count(ExampleCluster cluster, String phase) throws IOException {
        String selector = "--field-selector=spec.nodeName=w1,status.phase=" + phase;
        return (int) cluster.kubectl("get", "pods", "--no-headers", selector).out().lines().count();
    }

    /** Returns the names of the containers, pause processes and shims on the worker. */
    private static List<String> containerProcesses(ExampleCluster cluster) {
        String script =
                """
                for p in /proc/[0-9]*; do
                    if grep -qs kubepods $p/cgroup || grep -qsE '^(pause|containerd)' $p/comm; then
                        cat $p/comm
                    fi
                done; true
                """;
        return cluster.lab.sh("w1", script).lines();
    }
}
