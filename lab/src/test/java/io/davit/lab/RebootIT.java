package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Patch day: packages were upgraded on ten hosts, and each of them boots anew while a client asks
 * the API every 100 ms on a new connection. Each test follows the one before.
 */
@Tag("long")
@Tag("real")
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RebootIT {

    private static final Example TEN =
            new Example(
                    "examples/ha.yaml",
                    "ha",
                    List.of("e1", "e2", "e3", "s1", "s2", "s3", "w1", "w2", "w3", "w4"));

    private static final String W2 = "    - {name: w2, address: 198.18.0.18, roles: [worker]}\n";

    private static final Duration MOST = Duration.ofMinutes(40);

    private ExampleCluster cluster;

    @BeforeAll
    void register() throws IOException {
        cluster = ExampleCluster.registered("it-reboot", TEN);
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private Path spec() throws IOException {
        return cluster.spec(
                "ten.yaml",
                W2,
                W2
                        + W2.replace("w2", "w3").replace(".18,", ".19,")
                        + W2.replace("w2", "w4").replace(".18,", ".20,"));
    }

    /** Its kernel's id of the boot, by host. */
    private Map<String, String> boots() {
        var boots = new TreeMap<String, String>();
        for (String host : TEN.hosts()) {
            boots.put(
                    host,
                    cluster.lab.exec(host, "cat", "/proc/sys/kernel/random/boot_id").ok().strip());
        }
        return boots;
    }

    /** As apt leaves a host after an upgrade of the C library. */
    private void upgraded(List<String> hosts) {
        for (String host : hosts) {
            cluster.lab
                    .sh(
                            host,
                            "echo '*** System restart required ***' > /run/reboot-required;"
                                    + " printf 'libc6\\nlinux-base\\n' > /run/reboot-required.pkgs")
                    .ok();
        }
    }

    /** The newest operation, once it has ended. */
    private JsonNode ended() {
        return await().atMost(MOST)
                .pollInterval(Duration.ofSeconds(3))
                .until(
                        () ->
                                new ObjectMapper()
                                        .readTree(cluster.davit("operations", "-o", "json").out())
                                        .path("operations")
                                        .path(0),
                        it ->
                                it.path("state").isString()
                                        && !it.path("state").asString().endsWith("RUNNING"));
    }

    private void allAreWell(Map<String, String> before, List<String> rebooted) throws IOException {
        var after = boots();
        assertThat(TEN.hosts())
                .filteredOn(host -> !after.getOrDefault(host, "").equals(before.get(host)))
                .containsExactlyElementsOf(rebooted);
        assertThat(cluster.kubectl("get", "nodes", "--no-headers").lines())
                .hasSize(7)
                .allMatch(line -> line.split("\\s+", 3)[1].equals("Ready"));
        assertThat(cluster.davit("status", "ha").ok()).doesNotContain("need a reboot");
        assertThat(cluster.davit("hosts", "reboot", "--needed").ok())
                .contains("no host of ha needs a reboot");
        assertThat(cluster.apply(spec()).out()).contains("Nothing to do");
    }

    @Test
    @Order(1)
    void nobodyNeedsOneAfterTheBringUp() throws Exception {
        cluster.apply(spec()).ok();
        assertThat(cluster.davit("hosts", "reboot", "--needed").ok())
                .contains("no host of ha needs a reboot");
    }

    @Test
    @Order(2)
    void thePlanIsShownAndNothingIsDoneBeforeAPersonHasAgreed() {
        var before = boots();
        upgraded(TEN.hosts());
        var asked = cluster.davit("hosts", "reboot", "--needed");
        assertThat(asked.exitCode()).as(asked.toString()).isEqualTo(3);
        assertThat(asked.toString())
                .contains("etcd members, one at a time: ")
                .contains("servers, one at a time: s1, s2, s3")
                .contains("workers: w1 first; if it is healthy, then w2, w3, w4")
                .contains("run the command again with --yes");
        await().atMost(Duration.ofMinutes(2))
                .until(() -> cluster.davit("status", "ha").out().contains("need a reboot"));
        assertThat(boots()).isEqualTo(before);
    }

    @Test
    @Order(3)
    void tenHostsBootAnewAndTheApiServesMeanwhile() throws Exception {
        var before = boots();
        try (var client = Bystander.ofApi(cluster)) {
            cluster.davit("hosts", "reboot", "--needed", "--yes", "--detach").ok();
            assertThat(ended().path("state").asString()).endsWith("DONE");
            client.noticedNothing("reboot of ten hosts");
        }
        allAreWell(before, TEN.hosts());
    }

    @Test
    @Order(4)
    void aControllerThatDiesMeanwhileGoesOnAndRebootsNobodyTwice() throws Exception {
        var before = boots();
        var some = List.of("e3", "s2", "w4");
        upgraded(some);
        cluster.davit("hosts", "reboot", "--needed", "ha", "--yes", "--detach").ok();
        cluster.lab
                .sh("ctl", Kill.when("davit hosts | grep -q ' offline '", Kill.controller()))
                .ok();
        assertThat(ended().path("state").asString()).endsWith("DONE");
        allAreWell(before, some);
    }
}
