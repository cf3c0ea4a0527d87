package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.ObjectMapper;

/**
 * K3s goes up by a minor version, then by two more at once together with etcd, and back in each
 * way, under a client that asks every 100 ms on a new connection. With {@code DAVIT_K3S} a folder
 * of several versions it is the real one, from the oldest on; else the stand-in says four versions.
 * Each test follows the one before.
 */
@Tag("long")
@Tag("real")
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UpgradeIT {

    private static final String OLDER_PATCH = "v1.33.1+k3s1";
    private static final List<String> SERVERS = List.of("s1", "s2", "s3");
    private static final List<String> HOSTS =
            List.of("e1", "e2", "e3", "s1", "s2", "s3", "w1", "w2");

    private static final String WEBHOOK =
            """
            {"apiVersion": "admissionregistration.k8s.io/v1",
             "kind": "ValidatingWebhookConfiguration",
             "metadata": {"name": "gone"},
             "webhooks": [{
               "name": "pods.gone.test",
               "clientConfig": {"service": {"namespace": "default", "name": "gone"}},
               "rules": [{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"],
                          "resources": ["pods"]}],
               "sideEffects": "None",
               "admissionReviewVersions": ["v1"]}]}
            """;

    private static final String WRITER =
            """
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "writer-NODE"},
             "spec": {"replicas": 1, "selector": {"matchLabels": {"writer": "NODE"}},
              "template": {"metadata": {"labels": {"writer": "NODE"}},
               "spec": {"nodeSelector": {"kubernetes.io/hostname": "NODE"},
                "volumes": [{"name": "v", "hostPath": {"path": "/var/tmp"}}],
                "containers": [{"name": "c", "image": "rancher/mirrored-library-busybox:1.36.1",
                 "command": ["sh", "-c", "while sleep 1; do date +%s >>/v/written; done"],
                 "volumeMounts": [{"name": "v", "mountPath": "/v"}]}]}}}}
            """;

    private static final String SMOKE =
            """
            {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"name": "smoke"},
             "spec": {"schedule": "@yearly", "suspend": true, "jobTemplate": {"spec": {"backoffLimit": 0,
              "template": {"spec": {"restartPolicy": "Never",
               "containers": [{"name": "c", "image": "rancher/mirrored-library-busybox:1.36.1",
                "command": ["COMMAND"]}]}}}}}}
            """;

    private ExampleCluster cluster;
    private Path programs;
    private List<String> allK3s = List.of();
    private String oldK3s;
    private String newK3s;
    private String oldEtcd;
    private String newEtcd;

    @BeforeAll
    void register() throws Exception {
        programs = Files.createTempDirectory("davit-k3s");
        // none is newer than the stand-in itself: the lab may have cgroup v1
        var lab =
                ExampleCluster.REAL_K3S
                        ? new Lab("it-upgrade")
                        : StandIns.lab(
                                "it-upgrade",
                                programs,
                                "v1.31.14+k3s1",
                                "v1.32.10+k3s1",
                                OLDER_PATCH,
                                "v1.33.2+k3s1",
                                "v1.34.1+k3s1");
        var k3s = lab.versions("k3sAll").stream().filter(it -> !it.equals(OLDER_PATCH)).toList();
        assumeThat(k3s).as("DAVIT_K3S names a folder with two versions").hasSizeGreaterThan(1);
        allK3s = k3s;
        oldK3s = k3s.getFirst();
        newK3s = k3s.get(1);
        var etcd = lab.versions("etcd");
        newEtcd = etcd.get(1);
        oldEtcd = ExampleCluster.REAL_K3S ? newEtcd : etcd.getFirst(); // 3.4 is too old for it
        cluster = ExampleCluster.registered(lab, Example.HIGHLY_AVAILABLE, HOSTS);
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
        Folders.remove(programs);
    }

    private Path spec(String k3s, String etcd) throws IOException {
        return cluster.specOf(k3s, etcd);
    }

    @Test
    @Order(1)
    void aClusterOfTheOlderVersionsComesUp() throws Exception {
        var apply = cluster.apply(spec(oldK3s, oldEtcd));
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        assertThat(cluster.nodeVersions()).hasSize(5).containsOnly(oldK3s);
        cluster.podsMayRun("w1", "w2");
        for (String worker : ExampleCluster.WORKERS) {
            create(WRITER.replace("NODE", worker));
        }
        await().atMost(Duration.ofMinutes(2)).until(() -> pods().size() == 2);
    }

    private void create(String object) throws IOException {
        Path file = Files.writeString(programs.resolve("object.json"), object);
        cluster.kubectl("create", "--validate=false", "-f", file.toString()).ok();
    }

    /** Of each writer that runs its UID, and how often it has restarted. */
    private List<String> pods() throws IOException {
        return new ObjectMapper()
                .readTree(cluster.kubectl("get", "pods", "-l", "writer", "-o", "json").ok())
                .path("items")
                .valueStream()
                .filter(pod -> pod.at("/status/phase").asString("").equals("Running"))
                .map(pod ->
                        pod.at("/metadata/uid")
                                + " "
                                + pod.at("/status/containerStatuses/0/restartCount"))
                .toList();
    }

    /** Seconds between two lines of this worker's Pod at most, until now; with a real K3s. */
    private int longestSilence(String worker) {
        return Integer.parseInt(
                cluster.lab
                        .sh(
                                worker,
                                "(cat /var/tmp/written; date +%s) | awk 'NR > 1 && $1 - p > m {m ="
                                        + " $1 - p} {p = $1} END {print (NR > 9 ? m : 999)}'")
                        .ok()
                        .strip());
    }

    private Map<String, String> lives() {
        var lives = new TreeMap<String, String>();
        for (String host : HOSTS) {
            String unit =
                    switch (host.charAt(0)) {
                        case 'e' -> "etcd";
                        case 's' -> "k3s";
                        default -> "k3s-agent";
                    };
            lives.put(host, cluster.outside.life(host, unit));
        }
        return lives;
    }

    /** Hosts whose service has another life now. */
    private List<String> restarted(Map<String, String> before) {
        var now = lives();
        var restarted = new ArrayList<>(before.keySet());
        restarted.removeIf(host -> Objects.equals(before.get(host), now.get(host)));
        return restarted;
    }

    @Test
    @Order(2)
    void thePlanSaysWhatAPersonHasToKnow() throws Exception {
        var plan = cluster.plan(spec(newK3s, oldEtcd));
        assertThat(plan.exitCode()).as(plan.toString()).isEqualTo(2);
        assertThat(plan.out())
                .contains("k3s " + oldK3s + " → " + newK3s)
                .contains("one at a time: s1, s2, s3")
                .contains("w1 first; if it is healthy, then w2")
                .contains("set k3s.version: " + oldK3s + " again")
                .as("every server tells what is asked of it")
                .doesNotContain("could not check for")
                .doesNotContain("may break");
        assertThat(cluster.plan(spec(newK3s, oldEtcd), "--verbose").out())
                .contains("wait for the Pods in kube-system");
    }

    /** Left behind by something that is gone; K3s could start none of the Pods that it brings. */
    @Test
    @Order(3)
    void aWebhookThatNobodyAnswersIsInTheWay() throws Exception {
        create(WEBHOOK);
        var before = lives();

        var refused = cluster.apply(spec(newK3s, oldEtcd));

        assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(3);
        assertThat(refused.toString())
                .contains("webhook pods.gone.test (validatingwebhookconfiguration/gone)")
                .contains("service default/gone has no ready endpoint");
        assertThat(restarted(before)).isEmpty();
        cluster.kubectl("delete", "validatingwebhookconfiguration/gone").ok(); // as it was told
    }

    @Test
    @Order(4)
    void k3sGoesUpAndNobodyNotices() throws Exception {
        var before = lives();
        String said = unnoticed("k3s " + oldK3s + " → " + newK3s, spec(newK3s, oldEtcd));
        assertThat(said)
                .containsSubsequence(
                        "rollback: cancel the operation, then set the previous k3s.version",
                        "rollback: cancel the operation, then run `davit etcd restore 2",
                        "Rollback: run `davit etcd restore 2");
        assertThat(cluster.nodeVersions()).hasSize(5).containsOnly(newK3s);
        assertThat(restarted(before)).containsExactly("s1", "s2", "s3", "w1", "w2");
        for (String server : SERVERS) {
            assertThat(cluster.outside.invocations(server, "k3s")).as(server).hasSize(2);
        }
        assertThat(cluster.davit("etcd", "snapshots", "ha").ok()).contains(oldK3s);
        assertThat(cluster.apply(spec(newK3s, oldEtcd)).out()).contains("Nothing to do");
    }

    /** What a client noticed: nothing; what apply said. */
    private String unnoticed(String what, Path spec) throws Exception {
        var pods = pods();
        ExampleCluster.WORKERS.forEach(it -> cluster.lab.sh(it, "date +%s >/var/tmp/written").ok());
        cluster.plan(spec)
                .out()
                .lines()
                .filter(line -> line.contains("estimated time after the downloads"))
                .forEach(line -> System.out.println(what + ", foretold: " + line.strip()));
        try (var client = Bystander.ofApi(cluster)) {
            String said = cluster.apply(spec, "--yes").ok();
            client.noticedNothing(what);
            assertThat(pods()).as("neither moved nor restarted").isEqualTo(pods);
            if (ExampleCluster.REAL_K3S) {
                assertThat(ExampleCluster.WORKERS)
                        .allSatisfy(it -> assertThat(longestSilence(it)).isLessThan(6));
            }
            return said;
        }
    }

    @Test
    @Order(5)
    void itDoesNotGoBackAndSaysWhatDoes() throws Exception {
        var before = lives();
        var back = cluster.apply(spec(oldK3s, oldEtcd));
        assertThat(back.exitCode()).as(back.toString()).isEqualTo(3);
        assertThat(back.toString())
                .contains("cannot downgrade K3s to " + oldK3s)
                .contains("set k3s.version: " + newK3s);
        assertThat(restarted(before)).isEmpty();
    }

    @Test
    @Order(6)
    void oneFileGoesThroughTwoMinorVersionsAndOneOfEtcdAndNobodyNotices() throws Exception {
        assumeThat(allK3s).as("DAVIT_K3S names a folder with four versions").hasSizeGreaterThan(3);
        String between = allK3s.get(2);
        String last = allK3s.get(3);
        var file = spec(last, newEtcd);
        assertThat(cluster.plan(file).out())
                .contains("k3s " + newK3s + " → " + between)
                .contains("when all hosts are healthy, repeat these steps for k3s " + last);
        var before = new TreeMap<String, Integer>();
        for (String server : SERVERS) {
            before.put(server, cluster.outside.invocations(server, "k3s").size());
        }

        var lives = lives();

        unnoticed(
                "k3s %s → %s → %s, etcd %s → %s".formatted(newK3s, between, last, oldEtcd, newEtcd),
                file);

        assertThat(restarted(lives)).containsExactlyElementsOf(HOSTS);
        for (String member : ExampleCluster.ETCD) {
            assertThat(cluster.lab.exec(member, "/usr/local/bin/etcd", "--version").ok())
                    .contains(newEtcd);
        }

        assertThat(cluster.nodeVersions()).hasSize(5).containsOnly(last);
        for (String server : SERVERS) {
            assertThat(cluster.outside.invocations(server, "k3s"))
                    .as("%s restarts once for each version", server)
                    .hasSize(before.getOrDefault(server, 0) + 2);
        }
        assertThat(cluster.davit("etcd", "snapshots", "ha").ok()).contains(newK3s, between);
        assertThat(cluster.apply(file).out()).contains("Nothing to do");
    }

    @Test
    @Order(7)
    void theWayBackBringsTheDataAndTheVersionsOfThen() throws Exception {
        String now = cluster.nodeVersions().getFirst();
        String then = now.equals(newK3s) ? oldK3s : newK3s; // of a leap, its beginning
        var before = cluster.newestSnapshot(it -> it.path("k3sVersion").asString().equals(then));
        cluster.kubectl("create", "configmap", "written-later").ok();

        String name = before.path("name").asString();
        long began = System.nanoTime();
        cluster.davit("etcd", "restore", name, "--with-versions", "--yes").ok();
        System.out.printf(
                "back from %s to %s: %d s%n",
                now,
                before.path("k3sVersion").asString(),
                Duration.ofNanos(System.nanoTime() - began).toSeconds());

        assertThat(cluster.nodeVersions())
                .hasSize(5)
                .containsOnly(before.path("k3sVersion").asString());
        assertThat(cluster.kubectl("get", "configmap", "written-later").exitCode()).isEqualTo(1);
        cluster.kubectl("create", "configmap", "written-now").ok();
        String etcd = before.path("etcdVersion").asString();
        assertThat(cluster.apply(spec(before.path("k3sVersion").asString(), etcd)).out())
                .contains("Nothing to do");
    }

    /** The stand-in runs no Jobs. */
    @Test
    @Order(8)
    void onceMoreInsideAWindowWithChecksAndDrains() throws Exception {
        String next = allK3s.get(allK3s.indexOf(cluster.nodeVersions().getFirst()) + 1);
        await().atMost(Duration.ofMinutes(2)).until(() -> pods().size() == 2);
        var pods = pods();
        var before = lives();
        cluster.kubectl("delete", "configmap", "notices"); // a client's, back with the snapshot
        var opens = LocalTime.now(ZoneOffset.UTC).plusSeconds(100).truncatedTo(ChronoUnit.MINUTES);
        String settings =
                """
                  upgrade:
                    canary: w2
                    drain: {timeout: 2m, grace: 1s}
                    window: {start: "%s", end: "%s", timeZone: UTC}
                    checks:
                      - {kind: Deployment, namespace: default, name: writer-w2}
                """
                        .formatted(opens, opens.plusHours(1));
        if (ExampleCluster.REAL_K3S) {
            create(SMOKE.replace("COMMAND", "false"));
            settings += "      - {kind: CronJob, namespace: default, name: smoke}\n";
        }
        Path file = Files.writeString(spec(next, newEtcd), settings, StandardOpenOption.APPEND);

        var waits = cluster.apply(file, "--yes");

        assertThat(waits.toString()).contains("the operation resumes automatically");
        assertThat(restarted(before)).isEmpty();
        try (var client = Bystander.ofApi(cluster)) {
            var ended =
                    await().atMost(Duration.ofMinutes(8))
                            .pollInterval(Duration.ofSeconds(5))
                            .until(
                                    () -> cluster.davit("operations", "watch"),
                                    it -> !it.toString().contains("paused by upgrade.window"));
            if (ExampleCluster.REAL_K3S) {
                assertThat(ended.toString()).contains("CronJob default/smoke has failed");
                assertThat(restarted(before)).isEmpty();
                cluster.kubectl("delete", "cronjob", "smoke").ok();
                create(SMOKE.replace("COMMAND", "true"));
                ended = cluster.apply(file);
            }
            ended.ok();
            client.noticedNothing("with window, checks and drains");
        }

        assertThat(cluster.nodeVersions()).hasSize(5).containsOnly(next);
        assertThat(cluster.ready("kubernetes.io/hostname")).as("none is cordoned").hasSize(5);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(pods()).hasSize(2).doesNotContainAnyElementsOf(pods));
    }

    @Test
    @Order(9)
    void workersGoBackAloneAndNobodyNotices() throws Exception {
        String now = cluster.nodeVersions().getFirst();
        var before = lives();
        String hold = "  upgrade: {holdWorkersAt: %s}\n".formatted(oldK3s);

        unnoticed(
                "workers back to " + oldK3s,
                Files.writeString(spec(now, newEtcd), hold, StandardOpenOption.APPEND));

        assertThat(cluster.nodeVersions()).containsExactly(now, now, now, oldK3s, oldK3s);
        assertThat(restarted(before)).containsExactly("w1", "w2");
        unnoticed("workers follow to " + now, spec(now, newEtcd));
        assertThat(cluster.nodeVersions()).containsOnly(now);
    }

    @Test
    @Order(10)
    void aPatchGoesBackByTheFileAndNobodyNotices() throws Exception {
        assumeThat(ExampleCluster.REAL_K3S).as("two patches of one minor version").isFalse();

        unnoticed("back to " + OLDER_PATCH, spec(OLDER_PATCH, newEtcd));

        assertThat(cluster.nodeVersions()).hasSize(5).containsOnly(OLDER_PATCH);
        cluster.kubectl("get", "configmap", "written-now").ok();
    }
}
