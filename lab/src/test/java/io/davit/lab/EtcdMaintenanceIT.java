package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Fills a real etcd to its quota, and recovers it by defragmentation and by raising the quota. The
 * quota is 128 MiB; {@code -Ddavit.test.full-quota=true} keeps etcd's default of 2 GiB for the
 * first part, which needs about 12 GiB of memory.
 */
@Tag("long")
final class EtcdMaintenanceIT {

    private static final boolean FULL_QUOTA = Boolean.getBoolean("davit.test.full-quota");
    private static final List<String> MEMBERS = List.of("e1", "e2", "e3");
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The cluster has no workers that could run them. */
    private static final String NO_ADDONS =
            "    server: {disable: [coredns, local-storage, metrics-server, servicelb, traefik]}\n";

    private static final String ETCDCTL =
            "etcdctl --endpoints=https://198.18.0.11:2379 --cacert=/etc/etcd/pki/ca.crt"
                    + " --cert=/etc/etcd/pki/server.crt --key=/etc/etcd/pki/server.key";

    /** Writes 1.4 MB at a time until etcd is full, and records each acknowledged write. */
    private static final String FILL =
            """
            head -c 1400000 /dev/zero | tr '\\0' x >/tmp/padding
            : >/tmp/filled
            i=0
            while :; do
                i=$((i + 1))
                if { printf '%d ' $i; cat /tmp/padding; } | ETCDCTL --command-timeout=30s put KEY >/dev/null 2>/tmp/error; then
                    echo $i >>/tmp/filled
                elif grep -q 'space exceeded' /tmp/error; then
                    exit 0
                fi
            done
            """;

    /** Tries a small write twice a second, and records the acknowledged ones. */
    private static final String WRITER =
            """
            : >/tmp/written
            i=0
            until [ -e /tmp/stop ]; do
                i=$((i + 1))
                ETCDCTL put /small/$i x >/dev/null 2>&1 && echo /small/$i >>/tmp/written
                sleep 0.5
            done
            """;

    @Test
    void recoversAFullEtcd() throws Exception {
        var hosts = List.of("e1", "e2", "e3", "s1");
        try (var cluster = ExampleCluster.registered(new Lab("it-defrag"), Example.SMALL, hosts)) {
            cluster.apply(spec(cluster, "")).ok();
            assertThat(createConfigMap(cluster, "before").exitCode()).isZero();
            if (!FULL_QUOTA) {
                lowerQuota(cluster, 128 << 20);
            }
            defragmentationFreesTheHistory(cluster);
            defragmentationKeepsAHealthyEtcdWritable(cluster);
            if (FULL_QUOTA) {
                lowerQuota(cluster, 128 << 20);
            }
            aHigherQuotaMakesSpaceForLiveData(cluster);
            unreachableMembersAreShown(cluster);
        }
    }

    private static void defragmentationFreesTheHistory(ExampleCluster cluster) throws IOException {
        int acknowledged = fill(cluster, "/fill");
        // K3s writes when it starts, so it cannot come back while etcd is full.
        cluster.lab.exec("s1", "systemctl", "restart", "--no-block", "k3s").ok();
        String full = cluster.davit("etcd", "status").ok();
        System.out.println(full);
        assertThat(full).contains("alarm NOSPACE", "davit etcd defrag small", "leader");

        long began = System.nanoTime();
        System.out.println(cluster.davit("etcd", "defrag", "--verbose").ok());
        long defragmented = System.nanoTime();
        awaitWritable(cluster, "after-defrag");
        System.out.printf(
                "after %d writes of 1.4 MB: the command took %.1f s, and the API accepted a write"
                        + " after %.1f s%n",
                acknowledged, (defragmented - began) / 1e9, (System.nanoTime() - began) / 1e9);

        assertThat(status(cluster).path("alarms")).isEmpty();
        assertThat(status(cluster).path("members"))
                .hasSize(3)
                .allMatch(it -> it.path("sizeBytes").asLong() < 32 << 20);
        String stored = etcdctl(cluster, "get /fill --print-value-only | cut -d' ' -f1").strip();
        assertThat(Integer.parseInt(stored)).isGreaterThanOrEqualTo(acknowledged);
        cluster.kubectl("get", "configmap", "before").ok();
        cluster.assertMembers(MEMBERS);
    }

    private static void defragmentationKeepsAHealthyEtcdWritable(ExampleCluster cluster) {
        Process writer = cluster.lab.background("e1", WRITER.replace("ETCDCTL", ETCDCTL));
        cluster.lab.await("e1", "[ -s /tmp/written ]");
        assertThat(cluster.davit("etcd", "defrag", "small").ok()).contains("defragmented etcd on");
        cluster.lab.sh("e1", "touch /tmp/stop").ok();
        await().atMost(PATIENCE).until(() -> !writer.isAlive());

        assertThat(etcdctl(cluster, "get /small/ --prefix --keys-only").lines())
                .containsAll(cluster.lab.sh("e1", "cat /tmp/written").lines());
    }

    private static void aHigherQuotaMakesSpaceForLiveData(ExampleCluster cluster)
            throws IOException {
        int acknowledged = fill(cluster, "/live/$i");
        // A defragmentation also packs live data more densely, which must not be enough here.
        lowerQuota(cluster, 96 << 20);
        var defrag = cluster.davit("etcd", "defrag");
        System.out.println(defrag);
        assertThat(defrag.exitCode()).isNotZero();
        assertThat(defrag.toString()).contains("still fills the quota", "etcd.quota-backend-bytes");

        System.out.println(cluster.apply(spec(cluster, "    quota-backend-bytes: 3Gi\n")).ok());

        assertThat(status(cluster).path("alarms")).isEmpty();
        assertThat(status(cluster).path("members"))
                .allMatch(it -> it.path("quotaBytes").asLong() == 3L << 30);
        awaitWritable(cluster, "after-raise");
        assertThat(etcdctl(cluster, "get /live/ --prefix --keys-only").lines())
                .contains("/live/1", "/live/" + acknowledged);
        cluster.assertMembers(MEMBERS);
    }

    private static void unreachableMembersAreShown(ExampleCluster cluster) {
        cluster.lab.exec("e3", "systemctl", "stop", "etcd").ok();
        assertThat(status(cluster).at("/members/2/state").asString()).isEqualTo("unreachable");
        var refused = cluster.davit("etcd", "defrag");
        System.out.println(cluster.davit("etcd", "status").ok() + refused);
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.toString()).contains("davit why e3");
    }

    /** Returns the example without workers, with more settings for etcd. */
    private static Path spec(ExampleCluster cluster, String settings) throws IOException {
        Path file = cluster.spec("etcd.yaml", "  etcd:\n", NO_ADDONS + "  etcd:\n" + settings);
        return Files.write(
                file,
                Files.readAllLines(file).stream().filter(it -> !it.contains("[worker]")).toList());
    }

    /** The spec accepts no quota below 2 GiB. */
    private static void lowerQuota(ExampleCluster cluster, int bytes) {
        String script =
                """
                sed -i /^quota-backend-bytes/d /etc/etcd/etcd.yaml &&
                echo 'quota-backend-bytes: %d' >>/etc/etcd/etcd.yaml && systemctl restart etcd
                """
                        .formatted(bytes);
        MEMBERS.forEach(member -> cluster.lab.sh(member, script).ok());
    }

    /** Returns the number of the last acknowledged write. */
    private static int fill(ExampleCluster cluster, String key) throws IOException {
        Process fill =
                cluster.lab.background("e1", FILL.replace("ETCDCTL", ETCDCTL).replace("KEY", key));
        await().atMost(PATIENCE).until(() -> !fill.isAlive());
        assertThat(createConfigMap(cluster, "rejected").exitCode()).isNotZero();
        return Integer.parseInt(cluster.lab.sh("e1", "tail -1 /tmp/filled").ok().strip());
    }

    private static void awaitWritable(ExampleCluster cluster, String name) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    var created = createConfigMap(cluster, name);
                    return created.exitCode() == 0 || created.err().contains("already exists");
                });
    }

    private static Lab.Said createConfigMap(ExampleCluster cluster, String name)
            throws IOException {
        return cluster.kubectl("create", "configmap", name);
    }

    private static String etcdctl(ExampleCluster cluster, String arguments) {
        return cluster.lab.sh("e1", ETCDCTL + " " + arguments).ok();
    }

    private static JsonNode status(ExampleCluster cluster) {
        return JSON.readTree(cluster.davit("etcd", "status", "-o", "json").ok()).at("/clusters/0");
    }
}
