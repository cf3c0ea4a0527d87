package io.davit.lab;

import static io.davit.lab.ScaledCluster.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/**
 * A worker dies and is given up: the agent token changes everywhere, every server survives every
 * later start, and the worker is kept out and wiped when it comes back; another one comes back with
 * a new disk, and so does the first server; a server is thrown out. Each test follows the one
 * before.
 */
@Tag("long")
@Tag("real")
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RotationIT {

    private static final String RUN = "it-rotate";
    private static final String WORKERS_TOKEN = "/etc/rancher/k3s/token";

    private ScaledCluster scaled;
    private ExampleCluster cluster;
    private String oldToken = "";
    private String newToken = "";

    @BeforeAll
    void bringUp() throws Exception {
        scaled = ScaledCluster.registered(RUN, HOSTS.hosts());
        cluster = scaled.cluster();
        var apply = cluster.apply(scaled.spec("s1", "s2", "worker-1", "worker-10"));
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        oldToken = cluster.lab.exec("worker-10", "cat", WORKERS_TOKEN).ok().strip();
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** What a server's supervisor says to a machine that shows this token: 200 or 401. */
    private String codeOf(String server, String token) {
        String password = token.substring(token.lastIndexOf(':') + 1);
        String basic =
                Base64.getEncoder()
                        .encodeToString(("node:" + password).getBytes(StandardCharsets.UTF_8));
        return cluster.lab
                .lab(
                        "net",
                        "curl",
                        "-sk",
                        "-o",
                        "/dev/null",
                        "-w",
                        "%{http_code}",
                        "-H",
                        "Authorization: Basic " + basic,
                        "https://" + HOSTS.address(server) + ":6443/v1-k3s/config")
                .ok()
                .strip();
    }

    private void onlyTheNewTokenOpens(List<String> servers) {
        for (String server : servers) {
            assertThat(codeOf(server, newToken)).as(server).isEqualTo("200");
            assertThat(codeOf(server, oldToken)).as(server).isEqualTo("401");
        }
    }

    private boolean ready(String node) throws IOException {
        return cluster.kubectl("get", "node", node, "--no-headers")
                .out()
                .matches("(?s)\\S+\\s+Ready\\s.*");
    }

    @Test
    @Order(1)
    void aDeadWorkerIsGivenUpAndTheTokenChanges() throws Exception {
        cluster.lab.lab("kill", "worker-10").ok();
        await().atMost(Duration.ofSeconds(60))
                .until(() -> cluster.davit("hosts").ok().contains("offline"));
        var spec = scaled.spec("s1", "s2", "worker-1");
        assertThat(cluster.plan(spec, "--unreachable", "worker-10", "--verbose").out())
                .contains("create a new K3s agent token")
                .contains("agent token rotated because worker-10 was force-removed")
                .contains("offline, force-removed; wiped if it reconnects");
        assertThat(cluster.plan(spec, "--unreachable", "worker-10", "-o", "json").out())
                .contains("agent token, version 2");
        Path seen = cluster.kubeconfig().resolveSibling("worker-1.ready");
        Process watch = watch("worker-1", seen);
        withoutAFailedRequest(
                "rotated",
                () -> {
                    var apply = cluster.apply(spec, "--yes", "--unreachable", "worker-10");
                    assertThat(apply.exitCode()).as(apply.toString()).isZero();
                });
        watch.destroy();
        watch.waitFor();
        assertThat(Files.readString(seen).lines())
                .isNotEmpty()
                .allMatch(line -> line.contains("True"));

        newToken = cluster.lab.exec("worker-1", "cat", WORKERS_TOKEN).ok().strip();
        assertThat(newToken).startsWith("K10").isNotEqualTo(oldToken);
        onlyTheNewTokenOpens(List.of("s1", "s2"));
        assertThat(scaled.nodes()).containsExactlyInAnyOrder("s1", "s2", "worker-1");
        assertThat(cluster.davit("hosts").ok()).contains("retired").doesNotContain("wiped");
        scaled.nothingToDo(spec);
    }

    private interface Work {
        void run() throws Exception;
    }

    /** While it runs, a client of the API asks on ever new connections. */
    private void withoutAFailedRequest(String what, Work work) throws Exception {
        try (var client = Bystander.ofApi(cluster)) {
            work.run();
            JsonNode noticed = client.noticed(what);
            assertThat(noticed.path("failures")).as(noticed.toString()).isEmpty();
        }
    }

    /** Writes down the node's Ready condition twice a second, as the API tells it. */
    private Process watch(String node, Path to) throws IOException {
        var builder =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "while :; do \"$@\" && echo; sleep 0.5; done",
                                "sh",
                                cluster.lab.home().resolve("lab/kubectl").toString(),
                                "--kubeconfig",
                                cluster.kubeconfig().toString(),
                                "--request-timeout=20s",
                                "get",
                                "node",
                                node,
                                "-o",
                                "jsonpath={.status.conditions[?(@.type==\"Ready\")].status}")
                        .directory(cluster.lab.home().toFile())
                        .redirectOutput(to.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("DAVIT_LAB_RUN", RUN);
        return builder.start();
    }

    private void startAgain(String server) {
        cluster.lab.exec(server, "systemctl", "restart", "k3s").ok();
        await().atMost(Duration.ofSeconds(90)).until(() -> codeOf(server, newToken).equals("200"));
        assertThat(cluster.lab.exec(server, "systemctl", "is-active", "k3s").ok().strip())
                .isEqualTo("active");
    }

    @Test
    @Order(2)
    void everyServerSurvivesEveryLaterStart() throws Exception {
        for (int time = 0; time < 2; time++) {
            for (String server : List.of("s1", "s2")) {
                startAgain(server);
            }
        }
        onlyTheNewTokenOpens(List.of("s1", "s2"));
        cluster.lab.lab("kill", "s2").ok();
        cluster.lab.lab("start", "s2").ok();
        await().atMost(Duration.ofSeconds(120)).until(() -> codeOf("s2", newToken).equals("200"));
        cluster.lab.exec("worker-1", "systemctl", "restart", "k3s-agent").ok();
        await().atMost(Duration.ofSeconds(90)).until(() -> ready("worker-1") && ready("s2"));
        cluster.lab.tool("lab/stage", "registered", "6").ok();
        scaled.nothingToDo(scaled.spec("s1", "s2", "worker-1"));
    }

    @Test
    @Order(3)
    void aServerAndAWorkerThatComeLaterHaveTheNewToken() throws Exception {
        var spec = scaled.spec("s1", "s2", "s3", "worker-1", "worker-2");
        var apply = cluster.apply(spec);
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        startAgain("s3");
        startAgain("s3");
        onlyTheNewTokenOpens(List.of("s1", "s2", "s3"));
        assertThat(cluster.lab.exec("worker-2", "cat", WORKERS_TOKEN).ok().strip())
                .isEqualTo(newToken);
        assertThat(ready("worker-2")).isTrue();
        scaled.nothingToDo(spec);
    }

    /** Its disk is new, so it has another identity, and nothing that the old one knew is left. */
    @Test
    @Order(4)
    void aWorkerThatWasInstalledAnewTakesItsPlaceAndNobodyElseRestarts() throws Exception {
        var others = List.of("s1", "s2", "s3", "worker-1");
        var before = others.stream().map(this::life).toList();
        cluster.lab.lab("reset", "worker-2").ok();
        cluster.lab.tool("lab/stage", "agents", "worker-2").ok();
        var spec = scaled.spec("s1", "s2", "s3", "worker-1", "worker-2");
        await().atMost(Duration.ofSeconds(90))
                .until(() ->
                        cluster.plan(spec).toString().contains("apply with --replace worker-2"));
        long start = System.nanoTime();
        var apply = cluster.davit("replace", "worker-2", "-f", spec.toString(), "--yes");
        System.out.printf("replaced in %.1f s%n", (System.nanoTime() - start) / 1e9);
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        assertThat(ready("worker-2")).isTrue();
        assertThat(others.stream().map(this::life).toList()).isEqualTo(before);
        scaled.nothingToDo(spec);
    }

    /** The first server at that: no machine is special. */
    @Test
    @Order(5)
    void theFirstServerComesBackOnANewDiskAndNobodyNotices() throws Exception {
        var others = List.of("s2", "s3", "worker-1", "worker-2");
        var before = others.stream().map(this::life).toList();
        cluster.lab.lab("reset", "s1").ok();
        cluster.lab.tool("lab/stage", "agents", "s1").ok();
        var spec = scaled.spec("s1", "s2", "s3", "worker-1", "worker-2");
        await().atMost(Duration.ofSeconds(90))
                .until(() -> cluster.plan(spec).toString().contains("apply with --replace s1"));
        withoutAFailedRequest(
                "the first server was replaced",
                () -> {
                    var apply = cluster.apply(spec, "--yes", "--replace", "s1");
                    assertThat(apply.exitCode()).as(apply.toString()).isZero();
                });
        assertThat(ready("s1")).isTrue();
        assertThat(others.stream().map(this::life).toList()).isEqualTo(before);
        startAgain("s1");
        assertThat(ready("s1")).isTrue();
        scaled.nothingToDo(spec);
    }

    private String life(String host) {
        return cluster.outside.life(host, host.startsWith("s") ? "k3s" : "k3s-agent");
    }

    @Test
    @Order(6)
    void theDeadWorkerIsKeptOutAndWipedWhenItBootsAgain() throws Exception {
        cluster.lab.lab("start", "worker-10").ok();
        await().atMost(Duration.ofSeconds(120))
                .until(() -> cluster.davit("hosts").ok().contains("retired (wiped)"));
        assertThat(
                        cluster.lab
                                .sh(
                                        "worker-10",
                                        "ls -A /etc/rancher /var/lib/rancher /usr/local/bin/k3s"
                                            + " /etc/systemd/system/k3s-agent.service 2>/dev/null |"
                                            + " grep -v ':$' | grep .; true")
                                .ok())
                .isBlank();
        assertThat(cluster.lab.sh("worker-10", "systemctl is-active k3s-agent").out().strip())
                .isNotEqualTo("active");
        assertThat(scaled.nodes()).doesNotContain("worker-10");
        assertThat(cluster.davit("events").ok())
                .contains("wiped")
                .contains(
                        "uninstalled the worker role from the host, which was node worker-10 of"
                                + " cluster ha");
        String refused =
                cluster.lab
                        .sh("worker-10", "journalctl -u k3s-agent -o cat --no-pager | tail -n 20")
                        .out();
        System.out.printf("the worker's last words:%n%s%n", refused);

        // the address and the host are not taken again, whatever the spec says
        var again = cluster.apply(scaled.spec("s1", "s2", "s3", "worker-1", "worker-10"));
        assertThat(again.exitCode()).as(again.toString()).isNotZero();
    }

    /** It is here, well, and in wrong hands; what it knew is worth nothing afterwards. */
    @Test
    @Order(7)
    void anEvictedWorkerGetsNothingMoreAndNobodyElseNotices() throws Exception {
        String known = cluster.lab.exec("worker-1", "cat", WORKERS_TOKEN).ok().strip();
        var spec = scaled.spec("s1", "s2", "s3", "worker-2");
        withoutAFailedRequest(
                "evicted",
                () -> {
                    cluster.davit("hosts", "evict", "ha/worker-1").ok();
                    await().atMost(Duration.ofSeconds(60))
                            .until(() ->
                                    cluster.lab
                                            .sh("worker-1", "journalctl -u davit-agent -o cat")
                                            .ok()
                                            .contains("PERMISSION_DENIED"));
                    var apply = cluster.apply(spec, "--yes");
                    assertThat(apply.exitCode()).as(apply.toString()).isZero();
                });
        newToken = cluster.lab.exec("worker-2", "cat", WORKERS_TOKEN).ok().strip();
        for (String server : List.of("s1", "s2", "s3")) {
            assertThat(codeOf(server, newToken)).as(server).isEqualTo("200");
            assertThat(codeOf(server, known)).as(server).isEqualTo("401");
        }
        assertThat(scaled.nodes()).containsExactlyInAnyOrder("s1", "s2", "s3", "worker-2");
        scaled.nothingToDo(spec);
    }

    /** It had the server token and a certificate for etcd; neither opens anything afterwards. */
    @Test
    @Order(8)
    void anEvictedServerIsCutOffFromEtcdAndTheOthersSurviveEveryLaterStart() throws Exception {
        String askEtcd =
                "curl -sk -o /dev/null --cert /etc/rancher/k3s/etcd/client.crt --key"
                        + " /etc/rancher/k3s/etcd/client.key https://198.18.0.11:2379/health;"
                        + " echo $?";
        assertThat(cluster.lab.sh("s3", askEtcd).out().strip()).isEqualTo("0");
        String known = cluster.lab.exec("s3", "cat", WORKERS_TOKEN).ok().strip();
        cluster.davit("hosts", "evict", "ha/s3").ok();
        var spec = scaled.spec("s1", "s2", "worker-2");
        assertThat(cluster.plan(spec, "--allow-downtime", "--verbose").out())
                .contains("create a new K3s server token and new etcd CAs")
                .contains("server credentials rotated because s3 was force-removed")
                .contains("the keys of the K3s CAs, which Davit cannot rotate");
        assertThat(cluster.plan(spec, "--allow-downtime", "-o", "json").out())
                .contains("server credentials, version 2");

        // with one member the API is away while it restarts
        var apply = cluster.apply(spec, "--yes", "--allow-downtime");

        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        assertThat(cluster.lab.sh("s3", askEtcd).out().strip()).isNotEqualTo("0");
        assertThat(cluster.lab.exec("s1", "cat", WORKERS_TOKEN).ok().strip()).isNotEqualTo(known);
        assertThat(
                        cluster.etcdctl(
                                        "e1",
                                        "198.18.0.11",
                                        "get",
                                        "/bootstrap/",
                                        "--prefix",
                                        "--keys-only")
                                .ok()
                                .lines()
                                .filter(line -> !line.isBlank()))
                .as("the datastore opens with one token")
                .hasSize(1);
        newToken = cluster.lab.exec("worker-2", "cat", WORKERS_TOKEN).ok().strip();
        for (int time = 0; time < 2; time++) {
            startAgain("s1");
            startAgain("s2");
        }
        assertThat(scaled.nodes()).containsExactlyInAnyOrder("s1", "s2", "worker-2");
        scaled.nothingToDo(spec);
    }
}
