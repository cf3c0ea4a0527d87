package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts of a running cluster lose a data disk, or get another address or machine-id. */
@Tag("long")
@Tag("real")
class HostChangesIT {

    private static final String FOUR_HOSTS =
            """
              endpoint: {virtualIp: 198.18.0.100}
              hosts:
                - {name: n1, address: 198.18.0.11, roles: [etcd, control-plane, load-balancer]}
                - {name: n2, address: 198.18.0.12, roles: [etcd, control-plane, load-balancer]}
                - {name: n3, address: 198.18.0.13, roles: [etcd]}
                - {name: w1, address: 198.18.0.14, roles: [worker]}
            """;

    private static final String ONE_HOST =
            """
              hosts:
                - {name: h1, address: 198.18.0.11, roles: [etcd, control-plane, worker]}
            """;

    private static final String VOLUME = "/var/lib/rancher/k3s/storage/pv/data";

    @Test
    void aClusterRecoversFromChangesToItsHosts() throws Exception {
        try (var cluster = registered("n1", "n2", "n3", "w1")) {
            Path spec = spec(cluster, FOUR_HOSTS);
            cluster.apply(spec).ok();
            cluster.lab.sh("w1", "install -D /etc/hostname " + VOLUME).ok();

            aMissingFileOrInterfaceIsRefused(cluster, spec);
            etcdWaitsForItsData(cluster);
            etcdMountsALateDisk(cluster);
            k3sWaitsForItsData(cluster, spec);
            k3sWaitsForItsVolumes(cluster);
            theOldMachineIdRestoresTheIdentity(cluster);

            follow(cluster, spec, "w1", "198.18.0.14", "198.18.0.24", "davit-agent k3s-agent");
            cluster.lab.sh("w1", "test -s " + VOLUME).ok();

            String member = memberId(cluster, "198.18.0.12");
            follow(cluster, spec, "n2", "198.18.0.12", "198.18.0.22", "");
            assertThat(memberId(cluster, "198.18.0.22")).isEqualTo(member);
        }
    }

    @Test
    void aSingleHostClusterFollowsItsAddress() throws Exception {
        try (var cluster = registered("h1")) {
            Path spec = spec(cluster, ONE_HOST);
            cluster.apply(spec).ok();
            cluster.lab.sh("h1", "kubectl label node h1 kept=yes").ok();

            follow(cluster, spec, "h1", "198.18.0.11", "198.18.0.21", "davit-agent");

            assertThat(cluster.ready("kept=yes")).containsExactly("h1");
            assertThat(cluster.etcdctl("h1", "198.18.0.21", "member", "list").ok())
                    .contains("https://198.18.0.21:2380");
        }
    }

    private static ExampleCluster registered(String... hosts) throws IOException {
        return ExampleCluster.registered(
                "it-host-changes", new Example("examples/ha.yaml", "c", List.of(hosts)));
    }

    private static Path spec(ExampleCluster cluster, String hosts) throws IOException {
        Path file = cluster.spec();
        Object[] versions =
                Files.readAllLines(file).stream()
                        .map(String::strip)
                        .filter(it -> it.startsWith("version:"))
                        .toArray();
        String head =
                """
                apiVersion: davit/v1
                kind: Cluster
                metadata: {name: c}
                spec:
                  k3s:
                    %s
                    server:
                      disable: [coredns, local-storage, metrics-server, servicelb, traefik]
                  etcd:
                    %s
                  network: {clusterCidrs: [198.19.0.0/17], serviceCidrs: [198.19.128.0/17]}
                """
                        .formatted(versions);
        return Files.writeString(file, head + hosts);
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofSeconds(2));
    }

    private static void awaitHealthy(ExampleCluster cluster) {
        eventually().untilAsserted(() -> cluster.davit("status", "c").ok());
    }

    private static void awaitOutput(ExampleCluster cluster, String text, String... command) {
        eventually()
                .untilAsserted(() ->
                        assertThat(cluster.davit(command).out()).containsIgnoringWhitespaces(text));
    }

    private static void aMissingFileOrInterfaceIsRefused(ExampleCluster cluster, Path spec)
            throws IOException {
        String settings =
                """
                      flannel-iface: eth1
                      kube-apiserver-arg: [audit-policy-file=/etc/k3s/audit.yaml]
                """;
        Path bad = spec.resolveSibling("bad.yaml");
        Files.writeString(
                bad, Files.readString(spec).replace("      disable:", settings + "      disable:"));

        assertRefused(
                cluster.apply(bad),
                "\"eth1\" is not an active interface",
                "\"/etc/k3s/audit.yaml\" does not exist");
    }

    private static void assertRefused(Lab.Said said, String... texts) {
        assertThat(said.exitCode()).as(said.toString()).isNotZero();
        assertThat(said.out() + said.err()).containsIgnoringWhitespaces(texts);
    }

    /** A tmpfs over the directory stands for the empty mount point. */
    private static void etcdWaitsForItsData(ExampleCluster cluster) {
        cluster.lab
                .sh(
                        "n3",
                        "systemctl stop etcd && mount -t tmpfs none /var/lib/etcd && ! systemctl"
                                + " start etcd")
                .ok();
        awaitOutput(cluster, "the data of this etcd member is missing", "why", "c");
        assertThat(cluster.lab.sh("n3", "ls -A /var/lib/etcd").ok()).isEmpty();

        cluster.lab.sh("n3", "umount /var/lib/etcd").ok();

        awaitHealthy(cluster);
    }

    /** The data moves to a nofail bind mount whose source appears only later. */
    private static void etcdMountsALateDisk(ExampleCluster cluster) {
        cluster.lab
                .sh(
                        "n3",
                        """
                        systemctl stop etcd && mkdir /srv/late && cp -a /var/lib/etcd /srv/late/data &&
                        umount /var/lib/etcd && ln -s /srv/late/missing /srv/disk &&
                        echo '/srv/disk /var/lib/etcd none bind,nofail 0 0' >>/etc/fstab &&
                        systemctl daemon-reload && ! systemctl start etcd && ! mountpoint -q /var/lib/etcd
                        """)
                .ok();

        cluster.lab.sh("n3", "ln -sfn /srv/late/data /srv/disk").ok();

        awaitHealthy(cluster);
        cluster.lab.sh("n3", "mountpoint /var/lib/etcd").ok();
    }

    private static void k3sWaitsForItsData(ExampleCluster cluster, Path spec) {
        cluster.lab
                .sh(
                        "w1",
                        "systemctl stop k3s-agent && mount -t tmpfs none /var/lib/rancher && !"
                                + " systemctl start k3s-agent")
                .ok();
        awaitOutput(cluster, "a disk with K3s data is not mounted", "why", "c");
        assertRefused(cluster.apply(spec), "the K3s data is missing", "mount the disk");
        assertThat(cluster.lab.sh("w1", "ls -A /var/lib/rancher").ok()).isEmpty();

        cluster.lab.sh("w1", "umount /var/lib/rancher").ok();

        awaitHealthy(cluster);
    }

    private static void k3sWaitsForItsVolumes(ExampleCluster cluster) {
        cluster.lab
                .sh(
                        "w1",
                        """
                        systemctl stop k3s-agent && mv /var/lib/rancher/k3s/storage /srv/volumes &&
                        ln -s /srv/missing/volumes /srv/disk &&
                        echo '/srv/disk /var/lib/rancher/k3s/storage none bind,nofail 0 0' >>/etc/fstab &&
                        systemctl daemon-reload && ! systemctl start k3s-agent
                        """)
                .ok();
        awaitOutput(cluster, "is in /etc/fstab but is not mounted", "why", "c");

        cluster.lab.sh("w1", "ln -sfn /srv/volumes /srv/disk").ok();

        awaitHealthy(cluster);
    }

    private static void theOldMachineIdRestoresTheIdentity(ExampleCluster cluster) {
        String old = cluster.lab.sh("w1", "cat /etc/machine-id").ok().strip();
        String remedy = "write " + old + " to /etc/machine-id";
        setMachineId(cluster, "0123456789abcdef0123456789abcdef");
        eventually()
                .untilAsserted(() ->
                        assertThat(cluster.lab.sh("w1", "journalctl --merge -u davit-agent").ok())
                                .contains(remedy));
        assertRefused(
                cluster.lab.sh("w1", "/opt/davit/agent/current/bin/davit-agent doctor"), remedy);
        awaitOutput(cluster, "offline", "status", "c");

        setMachineId(cluster, old);

        awaitHealthy(cluster);
    }

    private static void setMachineId(ExampleCluster cluster, String id) {
        // systemd may have mounted the file read-only during the first boot.
        cluster.lab
                .sh(
                        "w1",
                        "umount -q /etc/machine-id; echo "
                                + id
                                + " >/etc/machine-id && systemctl restart davit-agent")
                .ok();
    }

    /** Changes a host's address, restarts these units, and follows the remedy of davit why. */
    private static void follow(
            ExampleCluster cluster, Path spec, String host, String from, String to, String units)
            throws IOException {
        cluster.lab
                .sh(
                        host,
                        "ip addr del "
                                + from
                                + "/24 dev eth0 && ip addr add "
                                + to
                                + "/24 dev eth0 && ip route replace default via 198.18.0.1"
                                + (units.isEmpty()
                                        ? ""
                                        : " && systemctl restart --no-block " + units))
                .ok();
        awaitOutput(cluster, "connects from " + to, "status", "c");
        String remedy = "set the address of " + host + " to " + to;
        awaitOutput(cluster, remedy, "why", "c");
        assertRefused(cluster.apply(spec), remedy);

        cluster.apply(Files.writeString(spec, Files.readString(spec).replace(from + ",", to + ",")))
                .ok();

        awaitHealthy(cluster);
        // A real K3s may still be starting, and an apply then waits for it.
        eventually()
                .untilAsserted(
                        () -> assertThat(cluster.apply(spec).ok()).contains("Nothing to do"));
        if (ExampleCluster.REAL_K3S) {
            eventually()
                    .untilAsserted(() ->
                            assertThat(cluster.kubectl("get", "node", host, "-o", "json").ok())
                                    .contains(to)
                                    .doesNotContain("\"" + from + "\""));
        }
    }

    private static String memberId(ExampleCluster cluster, String address) {
        return cluster.etcdctl("n1", "198.18.0.11", "member", "list").lines().stream()
                .filter(line -> line.contains("https://" + address + ":2380"))
                .map(line -> line.substring(0, line.indexOf(',')))
                .findFirst()
                .orElseThrow();
    }
}
