package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Somebody who uses a cluster from outside while a test works on it, and notices everything: a
 * Python program of the tests' resources that goes on until its stop file is there, and prints one
 * JSON object.
 */
final class Bystander implements AutoCloseable {

    private final Process process;
    private final Path stop;
    private final Duration ending;
    private final long start = System.nanoTime();

    /**
     * Starts it.
     *
     * @param ending how long it may go on once it is to stop
     * @param whom its first argument; the stop file is the second, more may follow
     */
    Bystander(Lab lab, Duration ending, String program, Path whom, String... more) {
        this.ending = ending;
        this.stop = whom.resolveSibling("stop-" + UUID.randomUUID());
        this.process = lab.net(program, Lab.with(whom.toString(), Lab.with(stop.toString(), more)));
    }

    /** Asks the API every 100 ms on a new connection, writes, and watches what it wrote. */
    static Bystander ofApi(ExampleCluster cluster) throws IOException {
        return new Bystander(
                cluster.lab, Duration.ofSeconds(60), "api-client.py", cluster.kubeconfig());
    }

    /** The same, but each request takes half a second, so that one is always under way. */
    static Bystander slowOfApi(ExampleCluster cluster) throws IOException {
        return new Bystander(
                cluster.lab, Duration.ofSeconds(60), "api-client.py", cluster.kubeconfig(), "0.5");
    }

    /** Writes into etcd a hundred times a second, at any of these, with the certificate of s1. */
    static Bystander ofEtcd(ExampleCluster cluster, Stream<String> addresses) throws IOException {
        Path certificates = Files.createTempDirectory(cluster.kubeconfig().getParent(), "server");
        for (String file : List.of("ca.crt", "client.crt", "client.key")) {
            cluster.lab
                    .lab("copy", "s1:/etc/rancher/k3s/etcd/" + file, certificates.toString())
                    .ok();
        }
        return new Bystander(
                cluster.lab,
                Duration.ofSeconds(150),
                "etcd-writer.py",
                certificates,
                addresses.toArray(String[]::new));
    }

    /** Ends it; nothing has failed for it, and nothing is lost. */
    JsonNode noticedNothing(String meanwhile) throws IOException, InterruptedException {
        JsonNode noticed = noticed(meanwhile);
        assertThat(noticed.path("failures")).as(noticed.toString()).isEmpty();
        assertThat(noticed.path("failed_writes")).as(noticed.toString()).isEmpty();
        assertThat(noticed.path("lost")).as(noticed.toString()).isEmpty();
        return noticed;
    }

    /**
     * The same, but for the one write that may wait in vain: etcd drops what is proposed in the
     * milliseconds in which its leader hands over (docs/upgrade.md).
     */
    void noticedAtMostANewLeader(String meanwhile) throws IOException, InterruptedException {
        JsonNode noticed = noticed(meanwhile);
        assertThat(noticed.path("failures")).as(noticed.toString()).isEmpty();
        assertThat(noticed.path("failed_writes"))
                .as(noticed.toString())
                .hasSizeLessThanOrEqualTo(1)
                .allMatch(it -> it.asString().contains("TimeoutError"));
        assertThat(noticed.path("lost")).as(noticed.toString()).isEmpty();
    }

    /** Ends it, and prints what it noticed: numbers, and how many of each list. */
    JsonNode noticed(String meanwhile) throws IOException, InterruptedException {
        double seconds = (System.nanoTime() - start) / 1e9;
        close();
        assertThat(process.waitFor(ending)).isTrue();
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.exitValue()).as(told).isZero();
        JsonNode noticed = new ObjectMapper().readTree(told.substring(told.indexOf('{')));
        var counts = new StringJoiner(", ");
        noticed.forEachEntry((name, value) ->
                counts.add(name + " " + (value.isArray() ? value.size() : value.asLong())));
        System.out.printf("%s in %.1f s: %s%n", meanwhile, seconds, counts);
        return noticed;
    }

    @Override
    public void close() throws IOException {
        if (!Files.exists(stop)) {
            Files.createFile(stop);
        }
    }
}
