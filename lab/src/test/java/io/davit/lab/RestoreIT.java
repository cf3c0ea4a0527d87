package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
 * All of etcd's data are lost, then all machines; one command brings the cluster back. {@code
 * -Ddavit.test.megabytes=1000} tells how long that takes with a datastore of such a size.
 */
@Tag("long")
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RestoreIT {

    private static final Example WITH_SPARES =
            new Example(
                    Example.SMALL.file(),
                    "small",
                    List.of("e1", "e2", "e3", "s1", "w1", "w2", "x1", "x2"));

    private ExampleCluster cluster;
    private Path file;
    private String snapshot = "";
    private List<String> members = ExampleCluster.ETCD;

    @BeforeAll
    void bringUp() throws Exception {
        cluster = ExampleCluster.registered("it-restore", WITH_SPARES);
        file = cluster.spec();
        var apply = cluster.apply(file);
        assertThat(apply.exitCode()).as(apply.toString()).isZero();
        write("before");
        fill(Integer.getInteger("davit.test.megabytes", 0));
        assertThat(cluster.davit("etcd", "snapshot", "small").exitCode()).isZero();
        snapshot =
                new ObjectMapper()
                        .readTree(cluster.davit("etcd", "snapshots", "small", "-o", "json").ok())
                        .path("snapshots")
                        .path(0)
                        .path("name")
                        .asString();
        write("later");
    }

    @AfterAll
    void end() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private void fill(int megabytes) {
        cluster.lab
                .sh(
                        "e1",
                        """
                        for i in $(seq %d); do
                            head -c 1000000 /dev/urandom | etcdctl --endpoints=https://198.18.0.11:2379 \
                                --cacert=/etc/etcd/pki/ca.crt --cert=/etc/etcd/pki/server.crt \
                                --key=/etc/etcd/pki/server.key put /davit-test/$i >/dev/null || exit 1
                        done
                        """
                                .formatted(megabytes))
                .ok();
    }

    private void write(String name) throws IOException {
        Path object = file.resolveSibling(name + ".yaml");
        Files.writeString(
                object,
                """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: %s, namespace: default}
                data: {a: b}
                """
                        .formatted(name));
        cluster.kubectl("create", "--validate=false", "-f", object.toString()).ok();
    }

    private List<String> written() throws IOException {
        return cluster.kubectl("get", "configmaps", "-n", "default", "-o", "name")
                .ok()
                .lines()
                .map(name -> name.replace("configmap/", ""))
                .filter(List.of("before", "later", "last")::contains)
                .toList();
    }

    private void comesBack(String what, String... more) throws IOException {
        var arguments = new ArrayList<>(List.of("etcd", "restore", snapshot, "--yes"));
        arguments.addAll(List.of(more));
        long start = System.nanoTime();
        var restored = cluster.davit(arguments.toArray(String[]::new));
        System.out.printf("%s: restored in %.1f s%n", what, (System.nanoTime() - start) / 1e9);
        assertThat(restored.exitCode()).as(restored.toString()).isZero();
        assertThat(written()).containsExactly("before");
        assertThat(cluster.ready("kubernetes.io/hostname")).contains("s1", "w1", "w2");
        for (String host : members) {
            assertThat(cluster.lab.sh(host, "ls -A /var/lib/davit/agent/blobs 2>/dev/null").out())
                    .as("left on " + host)
                    .isEmpty();
        }
        var again = cluster.apply(file);
        assertThat(again.out()).as(again.toString()).contains("Nothing to do");
    }

    @Test
    @Order(1)
    void aMistakeIsTakenBackWhileAllRuns() throws Exception {
        assertThat(written()).containsExactly("before", "later");
        var unseen = cluster.davit("etcd", "restore", snapshot);
        assertThat(unseen.exitCode()).as(unseen.toString()).isNotZero();
        assertThat(unseen.toString()).contains("is lost").contains("--yes");
        assertThat(written()).containsExactly("before", "later");

        comesBack("a running cluster");
    }

    @Test
    @Order(2)
    void theDataOfAllMembersAreLost() throws Exception {
        write("last");
        for (String host : ExampleCluster.ETCD) {
            // systemd starts it again meanwhile, and it writes
            cluster.lab
                    .sh(
                            host,
                            "systemctl kill -s KILL etcd; for i in 1 2 3 4 5; do"
                                    + " rm -rf /var/lib/etcd/* && exit; done; exit 1")
                    .ok();
        }
        comesBack("without any data");
    }

    /** With other disks and identities, at the addresses of before. */
    @Test
    @Order(3)
    void allMachinesAreLost() throws Exception {
        write("last");
        var hosts = Example.SMALL.hosts();
        var replaced = new ArrayList<String>();
        for (String host : hosts) {
            cluster.lab.lab("reset", host).ok();
            replaced.addAll(List.of("--replace", host));
        }
        var staged = new ArrayList<>(List.of("agents"));
        staged.addAll(hosts);
        cluster.lab.tool("lab/stage", staged.toArray(String[]::new)).ok();
        await().atMost(Duration.ofSeconds(120))
                .until(() ->
                        cluster.davit("hosts")
                                        .ok()
                                        .lines()
                                        .filter(it -> it.contains("unassigned"))
                                        .count()
                                == WITH_SPARES.hosts().size());
        comesBack("on fresh machines", replaced.toArray(String[]::new));
    }

    @Test
    @Order(4)
    void mostMembersAreLostAndSpareMachinesHaveOtherAddresses() throws Exception {
        write("last");
        cluster.lab.lab("kill", "e2").ok();
        cluster.lab.lab("kill", "e3").ok();
        await().atMost(Duration.ofMinutes(2))
                .until(() -> cluster.plan(file).toString().contains("--replace e2 --replace e3"));
        Files.writeString(
                file, Files.readString(file).replace("0.12,", "0.17,").replace("0.13,", "0.18,"));
        members = List.of("e1", "x1", "x2");

        comesBack(
                "on spare machines", "--replace", "e2=198.18.0.17", "--replace", "e3=198.18.0.18");
    }
}
