package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
 * Etcd's members follow the file, 1 → 3 → 5 → 3 → 1, while somebody writes a hundred times a second
 * and counts what was acknowledged; somebody is killed on the way each time. Each test follows the
 * one before.
 */
@Tag("long")
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MembersIT {

    private static final Example HOSTS =
            new Example(
                    "examples/small.yaml",
                    "small",
                    List.of("e1", "e2", "e3", "e4", "e5", "b1", "s1", "s2"));

    private static final List<String> SERVERS = List.of("s1", "s2");

    private ExampleCluster cluster;

    @BeforeAll
    void bringUp() throws Exception {
        cluster = ExampleCluster.registered(new Lab("it-members"), HOSTS, HOSTS.hosts());
        var apply = cluster.apply(spec("e1"));
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    /** Two servers behind a load balancer, and these members. */
    private Path spec(String... members) throws IOException {
        String yaml = Files.readString(cluster.spec());
        var text =
                new StringBuilder(yaml.substring(0, yaml.indexOf("  hosts:"))).append("  hosts:\n");
        for (String host : HOSTS.hosts()) {
            String role =
                    switch (host.charAt(0)) {
                        case 'b' -> "load-balancer";
                        case 's' -> "control-plane";
                        default -> "etcd";
                    };
            if (!role.equals("etcd") || List.of(members).contains(host)) {
                text.append(
                        "    - {name: %s, address: %s, roles: [%s]}\n"
                                .formatted(host, HOSTS.address(host), role));
            }
        }
        return Files.writeString(cluster.spec().resolveSibling("members.yaml"), text);
    }

    private interface Work {
        void run() throws Exception;
    }

    /** Nothing that etcd has acknowledged meanwhile is lost, and all members have the same. */
    private void whileSomebodyWrites(String what, List<String> members, Work work)
            throws Exception {
        try (var writer =
                Bystander.ofEtcd(cluster, HOSTS.hosts().stream().limit(5).map(HOSTS::address))) {
            work.run();
            JsonNode counted = writer.noticed(what);
            assertThat(counted.path("lost")).as(counted.toString()).isEmpty();
            assertThat(counted.path("acknowledged").asInt()).isGreaterThan(100);
        }
        cluster.assertMembers(members);
    }

    /** Applies until it is done: who is killed on the way may end an apply. */
    private void follows(String... members) throws IOException {
        var spec = spec(members);
        var apply = cluster.apply(spec, "--yes");
        for (int again = 0; apply.exitCode() != 0 && again < 5; again++) {
            System.out.println(apply);
            cluster.lab.tool("lab/stage", "registered", "" + HOSTS.hosts().size(), "60").ok();
            cluster.davit("operations", "watch");
            apply = cluster.apply(spec, "--yes");
        }
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        assertThat(cluster.apply(spec).out()).contains("Nothing to do");
        for (String server : SERVERS) {
            String endpoints =
                    cluster.lab
                            .exec(
                                    server,
                                    "grep",
                                    "datastore-endpoint",
                                    "/etc/rancher/k3s/config.yaml")
                            .ok();
            for (String host : HOSTS.hosts()) {
                if (host.startsWith("e")) {
                    assertThat(endpoints.contains(HOSTS.address(host) + ":2379"))
                            .as("%s knows %s", server, host)
                            .isEqualTo(List.of(members).contains(host));
                }
            }
        }
    }

    private Process killsEtcdOf(String host) {
        return cluster.lab.background(
                host,
                Kill.when(
                        Kill.invoked("etcd") + " && [ \"$(systemctl show -P MainPID etcd)\" != 0 ]",
                        "kill -9 $(systemctl show -P MainPID etcd); echo killed"));
    }

    /** Once an agent has this step in its journal. */
    private Thread kills(String host, String step, String killed, String script) {
        return Thread.ofVirtual()
                .start(() -> {
                    cluster.lab.await(
                            host, "grep -qs 'INTENT.*%s' %s".formatted(step, Kill.JOURNAL));
                    cluster.lab.sh(killed, script).ok();
                });
    }

    @Test
    @Order(1)
    void oneBecomesThreeWhileANewOneIsKilled() throws Exception {
        Process kill = killsEtcdOf("e2");
        whileSomebodyWrites("1 → 3", List.of("e1", "e2", "e3"), () -> follows("e1", "e2", "e3"));
        assertThat(kill.waitFor(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Order(2)
    void threeBecomeFiveWhileAnOldOneIsKilled() throws Exception {
        var kill =
                kills("e4", "e4/etcd/service", "e3", "kill -9 $(systemctl show -P MainPID etcd)");
        var five = List.of("e1", "e2", "e3", "e4", "e5");
        whileSomebodyWrites("3 → 5", five, () -> follows("e1", "e2", "e3", "e4", "e5"));
        kill.join();
    }

    @Test
    @Order(3)
    void fiveBecomeThreeWhileTheControllerIsKilled() throws Exception {
        var kill = kills("e1", "e2/etcd/member-remove", "ctl", Kill.controller());
        whileSomebodyWrites("5 → 3", List.of("e1", "e4", "e5"), () -> follows("e1", "e4", "e5"));
        kill.join();
        for (String host : List.of("e2", "e3")) {
            assertThat(cluster.lab.sh(host, "ls -A /var/lib/etcd /etc/etcd; true").out())
                    .as("left on " + host)
                    .doesNotContain("-", "etcd.yaml");
            assertThat(cluster.lab.sh(host, "systemctl is-active etcd").out().strip())
                    .isNotEqualTo("active");
        }
    }

    /** Its name and address stay; nothing of it comes back. */
    @Test
    @Order(4)
    void anotherMachineTakesADeadOnesPlace() throws Exception {
        cluster.lab.lab("kill", "e4").ok();
        cluster.lab.lab("reset", "e4").ok();
        cluster.lab.tool("lab/stage", "agents", "e4").ok();
        var spec = spec("e1", "e4", "e5");
        await().atMost(Duration.ofSeconds(90))
                .until(() -> cluster.plan(spec).toString().contains("apply with --replace e4"));
        whileSomebodyWrites(
                "replaced",
                List.of("e1", "e4", "e5"),
                () -> {
                    var apply = cluster.apply(spec, "--yes", "--replace", "e4");
                    assertThat(apply.exitCode()).as(apply.toString()).isZero();
                });
        assertThat(cluster.apply(spec).out()).contains("Nothing to do");
    }

    /** What it knew of etcd opens nothing any more, so nobody writes with what a server had. */
    @Test
    @Order(5)
    void oneThatNeverComesBackIsGivenUpForAMachineWithAnotherAddress() throws Exception {
        cluster.lab.lab("kill", "e4").ok();
        var spec = spec("e1", "e2", "e5");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> cluster.plan(spec).toString().contains("--unreachable e4"));
        var apply = cluster.apply(spec, "--yes", "--unreachable", "e4");
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        cluster.assertMembers(List.of("e1", "e2", "e5"));
        assertThat(cluster.apply(spec).out()).contains("Nothing to do");

        // from its old disk it finds nobody who takes it for a member
        var boot = cluster.lab.lab("start", "e4");
        assertThat(boot.toString())
                .as("systemd waits for etcd as long as the lab waits for the boot")
                .contains("etcd.service/start running");
        cluster.assertMembers(List.of("e1", "e2", "e5"));
    }

    /** e3 has been in no cluster since it left. */
    @Test
    @Order(6)
    void aSpareMachineTakesADeadOnesPlace() throws Exception {
        cluster.lab.lab("kill", "e2").ok();
        await().atMost(Duration.ofSeconds(90))
                .until(() ->
                        cluster.davit("hosts")
                                .ok()
                                .lines()
                                .anyMatch(it -> it.contains("/e2 ") && it.contains(" offline ")));
        var spec = spec("e1", "e2", "e5");
        whileSomebodyWrites(
                "a spare one",
                List.of("e1", "e3", "e5"),
                () -> {
                    var replace = cluster.davit("replace", "e2", "-f", spec.toString(), "--yes");
                    assertThat(replace.exitCode()).as(replace.toString()).isZero();
                });
        // the command works on a copy of the file, on the controller's host
        cluster.lab.lab("copy", "ctl:/root/" + spec.getFileName(), spec.toString()).ok();
        assertThat(Files.readString(spec))
                .contains("{name: e2, address: %s, ".formatted(HOSTS.address("e3")));
        assertThat(cluster.apply(spec).out()).contains("Nothing to do");
    }

    @Test
    @Order(7)
    void threeBecomeOneThatWasNotTheFirstWhileItsAgentIsKilled() throws Exception {
        var kill =
                kills(
                        "e5",
                        "e1/etcd/member-remove",
                        "e5",
                        "kill -9 $(systemctl show -P MainPID davit-agent)");
        whileSomebodyWrites("3 → 1", List.of("e5"), () -> follows("e5"));
        assertThat(kill.join(Duration.ofSeconds(10))).isTrue();
    }
}
