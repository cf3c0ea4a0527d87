package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * K3s and etcd go up and back again, by turns, while the controller, agents and whole hosts are
 * killed at random moments: {@code -Ddavit.test.kills=100 -Ddavit.test.seed=N}. The person does
 * nothing but go on with what has stopped.
 */
@Tag("long")
class UpgradeKillsIT {

    private static final Example HOSTS = Example.HIGHLY_AVAILABLE;
    private static final List<String> NAMES = HOSTS.hosts().subList(0, 8);
    private static final String OLD = "v1.33.2+k3s1";
    private static final String NEW = "v1.34.1+k3s1";
    private static final int MOST_IN_ONE = 15;
    private static final long SEED = Long.getLong("davit.test.seed", System.nanoTime());

    @TempDir Path folder;

    private final Random random = new Random(SEED);
    private final List<String> kills = new ArrayList<>();
    private ExampleCluster cluster;
    private Path cuts;

    @BeforeEach
    void register() throws IOException {
        System.out.println("kills during upgrades: seed " + SEED);
        cuts = Files.createDirectory(folder.resolve("cuts"));
        cluster =
                ExampleCluster.registered(
                        StandIns.lab("it-upgrade-kills", folder, OLD, NEW), HOSTS, NAMES);
    }

    @AfterEach
    void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void itComesWhereThePersonWantsIt() throws Exception {
        var etcd = cluster.lab.versions("etcd");
        cluster.apply(cluster.specOf(OLD, etcd.get(0))).ok();
        cluster.kubectl("create", "configmap", "kept").ok();
        var ports =
                NAMES.stream()
                        .limit(6)
                        .map(it -> HOSTS.address(it) + (it.startsWith("e") ? ":2379" : ":6443"))
                        .toArray(String[]::new);

        while (kills.size() < Integer.getInteger("davit.test.kills", 100)) {
            try (var witness =
                    new Bystander(
                            cluster.lab, Duration.ofSeconds(30), "two-down.py", cuts, ports)) {
                underFire(cluster.apply(cluster.specOf(NEW, etcd.get(1)), "--detach"));
                assertThat(witness.noticedNothing("up").path("stops").asInt()).isPositive();
            }
            assertRuns(NEW, etcd.get(1));

            var before =
                    cluster.newestSnapshot(
                            it -> it.path("etcdVersion").asString().equals(etcd.get(0)));
            underFire(
                    cluster.davit(
                            "etcd",
                            "restore",
                            before.path("name").asString(),
                            "--with-versions",
                            "--yes",
                            "--detach"));
            assertRuns(OLD, etcd.get(0));
        }
    }

    private void assertRuns(String k3s, String etcd) throws IOException {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> cluster.plan(cluster.specOf(k3s, etcd)).ok());
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(cluster.ready("kubernetes.io/hostname")).hasSize(5));
        assertThat(cluster.nodeVersions()).hasSize(5).containsOnly(k3s);
        cluster.assertMembers(ExampleCluster.ETCD);
        cluster.kubectl("get", "configmap", "kept").ok();
    }

    private void underFire(Lab.Said begun) throws Exception {
        String operation =
                Pattern.compile("\\d{8}-\\d{6}-\\w{4}")
                        .matcher(begun.ok())
                        .results()
                        .toList()
                        .getLast()
                        .group();
        var done = new FutureTask<>(() -> seeThrough(operation));
        var person = Thread.ofVirtual().start(done);
        int before = kills.size();
        person.join(Duration.ofSeconds(random.nextInt(20))); // else most would hit its beginning

        while (kills.size() < before + MOST_IN_ONE
                && !person.join(Duration.ofMillis(random.nextInt(12_000)))) {
            kill();
        }
        System.out.printf(
                "%d kills so far: %s%n", kills.size(), kills.subList(before, kills.size()));
        done.get().ok();
    }

    private Lab.Said seeThrough(String operation) {
        var said = cluster.davit("operations", "watch", operation);
        for (int i = 0; i < 5 * MOST_IN_ONE && said.exitCode() != 0; i++) {
            cluster.lab.tool("lab/stage", "registered", "" + NAMES.size(), "60");
            if (said.exitCode() == 3) {
                var lines = said.toString().strip().lines().toList();
                System.out.println(lines.subList(Math.max(0, lines.size() - 4), lines.size()));
                cluster.davit(
                        "operations",
                        said.toString().contains("needs approval") ? "approve" : "resume",
                        operation);
            }
            said = cluster.davit("operations", "watch", operation);
        }
        return said;
    }

    /** Returns when what was killed runs again. */
    private void kill() throws IOException {
        String host = random.nextInt(3) == 0 ? NAMES.get(random.nextInt(NAMES.size())) : atWork();
        switch (random.nextInt(3)) {
            case 0 -> kill("ctl", "davit");
            case 1 -> kill(host, "davit-agent");
            default -> {
                Path cut = Files.createFile(cuts.resolve(HOSTS.address(host)));
                cluster.lab.lab("kill", host).ok();
                cluster.lab.lab("start", host); // its boot may wait for a quorum that others lack
                Files.delete(cut);
                kills.add("power of " + host);
            }
        }
    }

    private void kill(String host, String unit) {
        String runs = "systemctl -q is-active " + unit;
        cluster.lab.await(host, runs);
        cluster.lab.exec(host, "systemctl", "kill", "--kill-whom=main", "-s", "KILL", unit).ok();
        cluster.lab.await(host, runs);
        kills.add(unit + " of " + host);
    }

    /** Whose agent has written into its journal last. */
    private String atWork() {
        var byTime = new TreeMap<String, String>();
        NAMES.forEach(host ->
                byTime.put(cluster.lab.exec(host, "stat", "-c", "%y", Kill.JOURNAL).out(), host));
        return byTime.lastEntry().getValue();
    }
}
