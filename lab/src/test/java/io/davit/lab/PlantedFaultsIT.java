package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.ObjectMapper;

/**
 * Plants one fault at a time in a healthy cluster. {@code davit why} must name its cause, and the
 * command in the remedy must make the cluster healthy again.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlantedFaultsIT {

    private static final Pattern COMMAND =
            Pattern.compile("`davit ((?:apply|repair|etcd defrag)[^`]*)`");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String MEMBER = "$(ls -d /var/lib/etcd/*/member | head -1)";

    private ExampleCluster cluster;
    private Path spec;

    /** A fault on a host. The script runs there; one that starts with "kubectl" runs outside. */
    record Fault(String name, String host, String script, String cause) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Fault> faults() {
        return List.of(
                broken(
                        "the etcd database is zeroed",
                        "e3",
                        "etcd",
                        "dd if=/dev/zero of=" + MEMBER + "/snap/db bs=4096 count=2 conv=notrunc",
                        "etcd member is damaged"),
                broken(
                        "the etcd WAL is overwritten",
                        "e2",
                        "etcd",
                        "for f in "
                                + MEMBER
                                + "/wal/*.wal; do yes | dd of=$f bs=512 seek=1 count=8"
                                + " conv=notrunc; done",
                        "etcd member is damaged"),
                broken(
                        "the etcd data is deleted",
                        "e1",
                        "etcd",
                        "rm -r " + MEMBER,
                        "etcd member is missing"),
                broken(
                        "the etcd key is deleted",
                        "e3",
                        "etcd",
                        "rm /etc/etcd/pki/peer.key",
                        "certificate or key file"),
                broken(
                        "the etcd binary is truncated",
                        "e2",
                        "etcd",
                        "truncate -s 10 /usr/local/bin/etcd",
                        "program is missing or damaged"),
                broken(
                        "the K3s binary is deleted",
                        "w2",
                        "k3s-agent",
                        "rm /usr/local/bin/k3s",
                        "program is missing or damaged"),
                broken(
                        "the HAProxy configuration is invalid",
                        "e2",
                        "haproxy",
                        "echo nonsense >> /etc/haproxy/haproxy.cfg",
                        "configuration file is invalid"),
                new Fault(
                        "the K3s configuration is edited",
                        "w1",
                        "echo 'debug: true' >> /etc/rancher/k3s/config.yaml",
                        "changed outside Davit"),
                new Fault(
                        "a node label is removed",
                        "w1",
                        "kubectl label node w1 disk-",
                        "changed outside Davit"),
                new Fault(
                        "a Node is deleted",
                        "w2",
                        "kubectl delete node w2",
                        "Node object was deleted"),
                new Fault(
                        "all HAProxy backends are disabled",
                        "e1",
                        "for s in s1 s2 s3; do echo \"disable server k3s/$s\" | socat -"
                                + " /run/haproxy/admin.sock; done",
                        "disabled in HAProxy"),
                new Fault(
                        "etcd raises NOSPACE",
                        "e3",
                        "curl -sf --cacert /etc/etcd/pki/ca.crt --cert /etc/etcd/pki/server.crt"
                                + " --key /etc/etcd/pki/server.key"
                                + " https://198.18.0.13:2379/v3/maintenance/alarm -d"
                                + " \"{\\\"action\\\":1,\\\"alarm\\\":1,\\\"memberID\\\":1}\"",
                        "reached its quota"),
                stopped("e3", "etcd"),
                stopped("s2", "k3s"),
                stopped("w1", "k3s-agent"),
                stopped("e1", "haproxy"),
                stopped("e2", "keepalived"),
                frozen("e3", "etcd"),
                frozen("s3", "k3s"),
                frozen("w2", "k3s-agent"));
    }

    private static Fault stopped(String host, String unit) {
        return new Fault(unit + " is stopped", host, "systemctl stop " + unit, "not running");
    }

    private static Fault frozen(String host, String unit) {
        return new Fault(
                unit + " hangs",
                host,
                "systemctl kill --kill-whom=main -s STOP " + unit,
                "it hangs");
    }

    private static Fault broken(
            String name, String host, String unit, String damage, String cause) {
        return new Fault(
                name,
                host,
                "set -e; systemctl stop %s; %s; systemctl start --no-block %s"
                        .formatted(unit, damage, unit),
                cause);
    }

    @BeforeAll
    void createCluster() throws Exception {
        var example = Example.HIGHLY_AVAILABLE;
        cluster =
                ExampleCluster.registered(
                        new Lab("it-planted"),
                        example,
                        example.hosts().stream().filter(it -> !it.equals("x1")).toList());
        spec = cluster.spec();
        cluster.apply(spec).ok();
    }

    @AfterAll
    void removeCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @MethodSource("faults")
    void whyNamesTheCauseAndItsCommandFixesIt(Fault fault) throws Exception {
        if (fault.script().startsWith("kubectl ")) {
            cluster.kubectl(fault.script().substring("kubectl ".length()).split(" ", -1)).ok();
        } else {
            cluster.lab.sh(fault.host(), fault.script()).ok();
        }

        String remedy = remedy(fault);
        var command = COMMAND.matcher(remedy);
        assertThat(command.find()).as(remedy).isTrue();
        if (command.group(1).startsWith("repair")) {
            var apply = cluster.apply(spec, "--timeout", "3m");
            assertThat(apply.exitCode()).as(apply.toString()).isEqualTo(3);
            assertThat(apply.out()).contains("davit " + command.group(1).replace(" HOST", ""));
        }
        String line =
                command.group(1).replace("FILE", spec.toString()).replace("HOST", fault.host());
        cluster.davit((line.startsWith("repair") ? line + " --yes" : line).split(" ", -1)).ok();

        await().atMost(TIMEOUT).untilAsserted(() -> cluster.davit("status").ok());
    }

    /** Waits until {@code davit why} names the fault's cause, and returns the remedy. */
    private String remedy(Fault fault) {
        var remedies = new ArrayList<String>();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    String answer = cluster.davit("why", "ha/" + fault.host(), "-o", "json").ok();
                    new ObjectMapper()
                            .readTree(answer)
                            .path("findings")
                            .valueStream()
                            .filter(it -> it.path("cause").asString("").contains(fault.cause()))
                            .forEach(it -> remedies.add(it.path("remedy").asString()));
                    assertThat(remedies).as(answer).isNotEmpty();
                });
        return remedies.getFirst();
    }
}
