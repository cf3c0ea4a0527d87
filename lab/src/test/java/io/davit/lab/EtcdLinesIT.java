package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Through the lines of etcd that {@code DAVIT_ETCD} has, while somebody writes a hundred times a
 * second. On each a member is replaced first: those that were removed are known to have come back
 * with an upgrade (etcd-io/etcd#20967).
 */
@Tag("long")
@Tag("real")
class EtcdLinesIT {

    private static final Example HOSTS = Example.HIGHLY_AVAILABLE;
    private static final String IN_THE_WAY = "/usr/local/bin/.etcd.davit-new";

    @Test
    void nothingIsLostAndNobodyComesBack() throws Exception {
        assumeThat(System.getenv("DAVIT_ETCD")).as("DAVIT_ETCD names releases of etcd").isNotNull();
        try (var cluster = ExampleCluster.registered("it-etcd-lines", HOSTS)) {
            var lines =
                    cluster.lab.versions("etcd").stream().skip(2).toList(); // Debian's are older
            assertThat(lines).hasSizeGreaterThan(1);
            String third = "e3";
            cluster.apply(spec(cluster, lines.getFirst(), third)).ok();
            for (String version : lines) {
                if (!version.equals(lines.getFirst())) {
                    unnoticed(cluster, "etcd goes to ", version, third);
                }
                third = third.equals("e3") ? "x1" : "e3";
                unnoticed(cluster, "a member is replaced on ", version, third);
            }

            var older = lines.reversed().subList(1, lines.size());
            givenUp(cluster, older.getFirst(), lines.getLast(), third);
            for (String before : older) {
                unnoticed(cluster, "etcd goes back to ", before, third);
            }
            cluster.apply(spec(cluster, lines.get(1), third), "--yes").ok();
            var snapshot =
                    cluster.newestSnapshot(
                            it -> it.path("etcdVersion").asString().equals(lines.getFirst()));
            cluster.davit(
                            "etcd",
                            "restore",
                            snapshot.path("name").asString(),
                            "--with-versions",
                            "--yes")
                    .ok();
            assertRuns(cluster, lines.getFirst(), third);
        }
    }

    /**
     * A downgrade gets no further than to be enabled, since no older program can be put in place.
     */
    private static void givenUp(ExampleCluster cluster, String older, String now, String third)
            throws Exception {
        var members = List.of("e1", "e2", third);
        Supplier<String> status =
                () ->
                        cluster.etcdctl(
                                        "e1",
                                        HOSTS.address("e1"),
                                        "endpoint",
                                        "status",
                                        "-w",
                                        "json")
                                .ok();
        members.forEach(it -> cluster.lab.exec(it, "mkdir", "-p", IN_THE_WAY + "/full").ok());
        cluster.apply(spec(cluster, older, third), "--yes");
        assertThat(status.get()).contains("targetVersion");
        members.forEach(it -> cluster.lab.exec(it, "rm", "-r", IN_THE_WAY).ok());

        cluster.apply(spec(cluster, now, third), "--yes").ok();

        assertThat(status.get()).doesNotContain("targetVersion");
    }

    private static Path spec(ExampleCluster cluster, String etcd, String third) throws IOException {
        Path file = cluster.specOf(cluster.lab.versions("k3sAll").getLast(), etcd);
        return Files.writeString(
                file,
                Files.readString(file)
                        .replace(
                                "e3, address: " + HOSTS.address("e3"),
                                third + ", address: " + HOSTS.address(third)));
    }

    private static void unnoticed(ExampleCluster cluster, String what, String etcd, String third)
            throws Exception {
        try (var writer =
                        Bystander.ofEtcd(
                                cluster, Stream.of("e1", "e2", third).map(HOSTS::address));
                var client = Bystander.ofApi(cluster)) {
            cluster.apply(spec(cluster, etcd, third), "--yes").ok();
            assertThat(writer.noticedNothing(what + etcd).path("acknowledged").asInt())
                    .isGreaterThan(100);
            client.noticedAtMostANewLeader(what + etcd);
        }
        assertRuns(cluster, etcd, third);
    }

    private static void assertRuns(ExampleCluster cluster, String etcd, String third) {
        var members = List.of("e1", "e2", third);
        cluster.assertMembers(members);
        for (String member : members) {
            assertThat(cluster.etcdctl(member, HOSTS.address(member), "endpoint", "status").ok())
                    .contains(", " + etcd + ",");
        }
    }
}
