package io.davit.agent.step.engine;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.proto.agent.v1.Obstacle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What makes K3s fail on machines that had one before, or that were never meant for it. */
final class ObstaclesTest {

    private static final String NET =
            """
            Inter-|   Receive
             face |bytes    packets
                lo: 1 1
              eth0: 1 1
            """;

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void open() throws IOException {
        harness = new EngineHarness(directory);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private List<Obstacle> of(String role) {
        return harness.engine().observe().getRolesList().stream()
                .filter(it -> it.getRole().equals(role))
                .findFirst()
                .orElseThrow()
                .getObstaclesList();
    }

    private void says(String role, String why, String remedy) {
        assertThat(of(role))
                .singleElement()
                .satisfies(found -> {
                    assertThat(found.getWhy()).contains(why);
                    assertThat(found.getRemedy()).contains(remedy);
                });
    }

    @Test
    void aDropInOfAnEarlierK3sIsOneUntilItIsGone() throws Exception {
        String folder = "/etc/systemd/system/k3s-agent.service.d";
        harness.host.write(folder + "/override.conf", "[Service]\nExecStart=\n");

        says("worker", folder + " was not made by Davit", "systemctl daemon-reload");
        assertThat(harness.one(prepare("worker")).getBlocked().getWhy()).contains(folder);
        assertThat(of("control-plane")).isEmpty();

        harness.host.files().delete(folder + "/override.conf");
        assertThat(harness.one(prepare("worker")).hasChanged()).isTrue();
    }

    @Test
    void anEnvironmentFileMayHaveAProxyButNoSettingsOfK3s() throws Exception {
        harness.host.write(
                "/etc/default/k3s-agent",
                """
                # K3S_TOKEN=commented
                HTTPS_PROXY=http://proxy.example.test:3128
                NO_PROXY=127.0.0.0/8,10.0.0.0/8
                CONTAINERD_HTTPS_PROXY=http://proxy.example.test:3128
                """);
        assertThat(of("worker")).isEmpty();

        harness.host.write("/etc/sysconfig/k3s-agent", "K3S_TOKEN='old'\n");
        says("worker", "/etc/sysconfig/k3s-agent sets K3S_TOKEN", "remove that line");
    }

    /** What one host alone needs may lie beside Davit's configuration, but not what joins it. */
    @Test
    void whatIsAddedOnceTheRoleIsInstalledIsToldAsWell() throws Exception {
        assertThat(harness.one(prepare("worker")).hasChanged()).isTrue();
        assertThat(of("worker")).isEmpty();

        String folder = "/etc/systemd/system/k3s-agent.service.d";
        harness.host.write(folder + "/override.conf", "[Service]\nExecStart=\n");
        says("worker", folder + " was not made by Davit", "then run `systemctl restart k3s-agent`");
        harness.host.files().delete(folder + "/override.conf");

        harness.host.write("/etc/default/k3s-agent", "K3S_URL=https://192.0.2.1:6443\n");
        says(
                "worker",
                "/etc/default/k3s-agent sets K3S_URL",
                "then run `systemctl restart k3s-agent`");
        harness.host.files().delete("/etc/default/k3s-agent");

        String own = "/etc/rancher/k3s/config.yaml.d/90-own.yaml";
        harness.host.write(own, "node-external-ip: 192.0.2.7\nnode-label+: [a=b]\n");
        assertThat(of("worker")).isEmpty();
        harness.host.write(own, "node-external-ip: 192.0.2.7\nserver: https://192.0.2.1:6443\n");
        says("worker", own + " sets server", "remove that key");
        harness.host.files().delete(own);

        String containerd = "/var/lib/rancher/k3s/agent/etc/containerd/";
        harness.host.write(containerd + "config.toml.tmpl", "version = 2\n");
        says("worker", containerd + "config.toml.tmpl is", "config-v3.toml.tmpl");
        harness.host.write(containerd + "config-v3.toml.tmpl", "version = 3\n");
        assertThat(of("worker")).isEmpty();
    }

    @Test
    void anotherConfigurationForHaproxyIsOneToo() throws Exception {
        harness.host.write("/etc/default/haproxy", "CONFIG=/etc/haproxy/mine.cfg\n");
        says("load-balancer", "/etc/default/haproxy sets CONFIG", "remove that line");
    }

    @Test
    void interfacesOfAnotherClusterAreNamed() throws Exception {
        harness.host.write("/proc/net/dev", NET + "  cni0: 1 1\nkube-ipvs0: 0 0\n");
        says("worker", "cni0, kube-ipvs0", "ip link delete cni0; ip link delete kube-ipvs0");
        assertThat(of("etcd")).isEmpty();
        harness.host.write("/proc/net/dev", NET + "cni-podman0: 1 1\n");
        assertThat(of("worker")).isEmpty();
    }

    /** Which network the cluster will have, only the plan knows. */
    @Test
    void theNetworkOfAnotherClusterIsToldButDoesNotEndThePreparation() throws Exception {
        harness.host.write("/etc/cni/net.d/87-podman-bridge.conflist", "{\"type\": \"bridge\"}");
        assertThat(of("worker")).isEmpty();

        harness.host.write("/etc/cni/net.d/05-old.conflist", "{\"type\": \"cilium-cni\"}");
        says(
                "worker",
                "left behind the CNI configuration /etc/cni/net.d/05-old.conflist",
                "rm -r /etc/cni/net.d/05-old");
        assertThat(harness.one(prepare("worker")).hasChanged()).isTrue();
    }

    @Test
    void nothingCanBeRunFromAFileSystemThatIsMountedNoexec() throws Exception {
        harness.host.write(
                "/proc/self/mounts",
                """
                /dev/sda1 / ext4 rw,relatime 0 0
                tmpfs /tmp tmpfs rw,noexec 0 0
                /dev/sda2 /var ext4 rw,nodev,noexec,relatime 0 0
                """);
        says("worker", "/var is mounted noexec", "mount -o remount,exec /var");
        assertThat(of("etcd")).isEmpty();

        harness.host.write(
                "/proc/self/mounts",
                "/dev/sda2 /var ext4 rw,noexec 0 0\n/dev/sdb /var/lib/rancher ext4 rw 0 0\n");
        assertThat(of("worker")).as("a disk of its own").isEmpty();
    }

    @Test
    void aKernelWithoutTheMemoryControllerIsToldWithTheWordsForItsCommandLine() throws Exception {
        harness.host.write("/sys/fs/cgroup/cgroup.controllers", "cpuset cpu io pids\n");
        says("worker", "without the cgroup controller memory", "/etc/default/grub");
        harness.host.write("/boot/firmware/cmdline.txt", "console=tty1\n");
        says(
                "control-plane",
                "memory",
                "add \"cgroup_enable=memory cgroup_memory=1\" to the kernel command line in"
                        + " /boot/firmware/cmdline.txt");
        harness.host.write("/sys/fs/cgroup/cgroup.controllers", "cpuset cpu io memory pids\n");
        assertThat(of("worker")).isEmpty();
    }

    @Test
    void aMissingHierarchyOfTheFirstVersionIsNoticedAsWell() throws Exception {
        harness.host.write("/sys/fs/cgroup/cpu/cgroup.procs", "1\n");
        says("worker", "without the cgroup controller memory", "cgroup_memory=1");
        harness.host.write("/sys/fs/cgroup/memory/cgroup.procs", "1\n");
        assertThat(of("worker")).isEmpty();
    }
}
