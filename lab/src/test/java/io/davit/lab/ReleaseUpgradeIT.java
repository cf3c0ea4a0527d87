package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Each release, built from the git history, brings up a cluster. Today's controller and agents then
 * take it over. {@code -Ddavit.release=COMMIT} tests one release only.
 */
@Tag("long")
class ReleaseUpgradeIT {

    private static final String RUN = "it-releases";
    private static final Example CLUSTER =
            new Example(
                    "lab/src/test/resources/upgrade-cluster.yaml",
                    "old",
                    List.of("s1", "e1", "e2", "w1"));
    private static final Map<String, List<String>> UNITS =
            Map.of(
                    "s1", List.of("etcd", "k3s"),
                    "e1", List.of("etcd", "haproxy", "keepalived"),
                    "e2", List.of("etcd", "haproxy", "keepalived"),
                    "w1", List.of("k3s-agent"));
    private static final List<String> JSON_COMMANDS =
            List.of(
                    "status",
                    "hosts",
                    "agents",
                    "clusters",
                    "operations",
                    "artifacts",
                    "token list",
                    "etcd snapshots",
                    "version",
                    "doctor",
                    "plan -f /root/cluster.yaml",
                    "simulate -f /root/cluster.yaml",
                    "spec validate -f /root/cluster.yaml");
    private static final String PASSPHRASE = "--passphrase-file=/root/passphrase";
    private static final String DROP_INS = "/etc/rancher/k3s/config.yaml.d";
    private static final int USAGE_ERROR = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Lab today = new Lab(RUN);

    static List<String> releases() throws IOException {
        String only = System.getProperty("davit.release");
        if (only != null) {
            return List.of(only);
        }
        try (Stream<Path> folders = Files.list(new Lab(RUN).home().resolve("released"))) {
            return folders.filter(Files::isDirectory)
                    .map(it -> String.valueOf(it.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void todaysDavitTakesOverAClusterWithoutRestartingIt(String release) throws IOException {
        String archive = today.tool("lab/build-release", release).ok().strip();
        var old = new Lab(RUN, Map.of("DAVIT_PACKAGE", archive));
        try (var cluster = ExampleCluster.registered(old, CLUSTER, CLUSTER.hosts())) {
            Path spec = cluster.spec();
            buildWithRelease(cluster, spec);
            if (Boolean.getBoolean("davit.record-release")) {
                recordFixtures(release, spec);
            }
            Map<String, String> servicesBefore = services(cluster);
            Map<String, Set<String>> jsonBefore = jsonFields();

            today.tool("lab/stage", "controller").ok();
            awaitAllRolesOk();
            assertThat(today.sh("ctl", "ls /var/lib/davit/controller").lines())
                    .contains("state.db.format-1");
            assertThat(restarts(cluster, spec)).as("with the old agents").isEmpty();

            cluster.davit("agents", "upgrade", "--yes").ok();
            awaitAllRolesOk();
            assertThat(json("agents").path("agents").valueStream())
                    .hasSameSizeAs(CLUSTER.hosts())
                    .allMatch(agent -> agent.path("state").asString().equals("current"));
            assertThat(restarts(cluster, spec)).as("with the new agents").isEmpty();
            assertThat(today.exec("w1", "ls", DROP_INS).lines())
                    .containsExactly("50-davit-labels-and-taints.yaml");
            cluster.apply(spec).ok();
            assertThat(cluster.plan(spec).ok()).contains("Nothing to do");
            awaitHealthy(cluster);
            cluster.davit("audit", "verify").ok();
            Map<String, Set<String>> jsonAfter = jsonFields();
            jsonBefore.forEach((command, fields) ->
                    assertThat(jsonAfter.get(command)).as(command).containsAll(fields));

            restoreBackupOfRelease(cluster, spec);
            assertThat(services(cluster)).isEqualTo(servicesBefore);

            rotateAgentToken(cluster, spec);
            restoreSnapshotOfRelease(cluster);
        }
    }

    private void buildWithRelease(ExampleCluster cluster, Path spec) {
        cluster.apply(spec).ok();
        if (ExampleCluster.REAL_K3S) {
            today.lab("k3s-lab-fixes", "s1").ok();
            today.lab("k3s-lab-fixes", "w1").ok();
        }
        // As after a reboot, the agent has not seen this start of the service.
        today.exec("w1", "systemctl", "restart", "k3s-agent").ok();
        awaitHealthy(cluster);
        cluster.davit("etcd", "snapshot", CLUSTER.cluster()).ok();
        today.sh("ctl", "umask 077; echo passphrase of the fixtures > /root/passphrase").ok();
        cluster.davit("etcd", "export", snapshot(), "/root/etcd.snapshot", PASSPHRASE).ok();
        cluster.davit("backup", "/root/controller.backup", PASSPHRASE).ok();
    }

    private void restoreBackupOfRelease(ExampleCluster cluster, Path spec) {
        today.sh(
                        "ctl",
                        "systemctl stop davit && rm -r /etc/davit/controller.*"
                                + " /etc/davit/monitoring.token /var/lib/davit/controller")
                .ok();
        cluster.davit("restore", "/root/controller.backup", PASSPHRASE).ok();
        today.exec("ctl", "systemctl", "start", "davit").ok();
        awaitAgents();
        cluster.davit("adopt", "--confirm", "--yes").ok();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster.apply(spec).ok()).contains("Nothing to do"));
        cluster.davit("audit", "verify").ok();
    }

    private void rotateAgentToken(ExampleCluster cluster, Path spec) {
        Map<String, String> before = services(cluster);
        String token = today.exec("w1", "sha256sum", "/etc/rancher/k3s/token").ok();

        cluster.apply(spec, "--rotate-agent-token", "--allow-downtime").ok();

        assertThat(today.exec("w1", "sha256sum", "/etc/rancher/k3s/token").ok())
                .isNotEqualTo(token);
        Map<String, String> after = services(cluster);
        after.entrySet().removeAll(before.entrySet());
        assertThat(after).as("restarted").containsOnlyKeys("s1 k3s", "w1 k3s-agent");
    }

    private void restoreSnapshotOfRelease(ExampleCluster cluster) throws IOException {
        cluster.kubectl("label", "node", "w1", "written=after-the-snapshot").ok();

        cluster.davit("etcd", "import", "/root/etcd.snapshot", PASSPHRASE).ok();
        cluster.davit("etcd", "restore", snapshot(), "--yes").ok();

        awaitHealthy(cluster);
        assertThat(cluster.ready("written")).isEmpty();
        assertThat(cluster.ready("disk=ssd")).containsExactly("w1");
    }

    /** Copies what the release has stored into its folder; see released/README.md. */
    private void recordFixtures(String release, Path spec) throws IOException {
        Path folder = Files.createDirectories(today.home().resolve("released/" + release + "/lab"));
        Files.copy(spec, folder.resolve("cluster.yaml"));
        var files =
                Map.of(
                        "controller.backup", "ctl:/root/controller.backup",
                        "etcd.snapshot", "ctl:/root/etcd.snapshot",
                        "w1-journal", "w1:/var/lib/davit/agent/journal",
                        "w1-ledger", "w1:/var/lib/davit/agent/ledger",
                        "w1-config.yaml", "w1:/etc/rancher/k3s/config.yaml",
                        "s1-config.yaml", "s1:/etc/rancher/k3s/config.yaml",
                        "k3s-agent.service", "w1:/etc/systemd/system/k3s-agent.service",
                        "k3s.service", "s1:/etc/systemd/system/k3s.service",
                        "keepalived.service",
                                "e1:/etc/systemd/system/keepalived.service.d/50-davit.conf",
                        "haproxy.service",
                                "e1:/etc/systemd/system/haproxy.service.d/50-davit.conf");
        files.forEach((name, from) -> today.lab("copy", from, folder + "/" + name).ok());
    }

    private void awaitAgents() {
        today.tool("lab/stage", "registered", String.valueOf(CLUSTER.hosts().size())).ok();
    }

    private void awaitHealthy(ExampleCluster cluster) {
        awaitAgents();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> cluster.davit("status").ok());
    }

    /**
     * Until the next apply, the status may report files that today's version renders differently.
     */
    private void awaitAllRolesOk() {
        awaitAgents();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertThat(
                                        json("status").findValues("roleStatus").stream()
                                                .flatMap(JsonNode::valueStream))
                                .hasSize(7)
                                .allMatch(role -> role.path("ok").asBoolean()));
    }

    /** Returns the steps of the plan that stop or start a service. */
    private static List<String> restarts(ExampleCluster cluster, Path spec) {
        Lab.Said plan = cluster.plan(spec, "--allow-downtime", "-o", "json");
        JsonNode parsed = new ObjectMapper().readTree(plan.out()).path("plan");
        assertThat(parsed.path("steps").isArray()).as(plan.toString()).isTrue();
        return parsed.path("steps")
                .valueStream()
                .filter(step -> step.path("effect").asString().matches("(?i).*(start|stop).*"))
                .map(JsonNode::toString)
                .toList();
    }

    private static Map<String, String> services(ExampleCluster cluster) {
        var invocations = new TreeMap<String, String>();
        UNITS.forEach((host, units) ->
                units.forEach(unit ->
                        invocations.put(host + " " + unit, cluster.outside.life(host, unit))));
        return invocations;
    }

    private String snapshot() {
        return json("etcd snapshots").at("/snapshots/0/name").asString();
    }

    private JsonNode json(String command) {
        return parsed(today.sh("ctl", "davit " + command + " -o json"));
    }

    private static JsonNode parsed(Lab.Said said) {
        assertThat(said.out()).as(said.toString()).startsWith("{");
        return new ObjectMapper().readTree(said.out());
    }

    /** Returns the path and type of each field in the JSON output, by command. */
    private Map<String, Set<String>> jsonFields() {
        var fields = new TreeMap<String, Set<String>>();
        for (String command : JSON_COMMANDS) {
            Lab.Said said = today.sh("ctl", "davit " + command + " -o json");
            if (said.exitCode() != USAGE_ERROR) { // an older release may lack the command
                addFields("", parsed(said), fields.computeIfAbsent(command, _ -> new TreeSet<>()));
            }
        }
        return fields;
    }

    private static void addFields(String path, JsonNode node, Set<String> fields) {
        if (path.endsWith(".lastErrorAt")) {
            return; // present only after a probe has failed since the agent started
        }
        fields.add(path + " " + node.getNodeType());
        node.properties().forEach(it -> addFields(path + "." + it.getKey(), it.getValue(), fields));
        if (node.isArray()) {
            node.forEach(element -> addFields(path + "[]", element, fields));
        }
    }
}
