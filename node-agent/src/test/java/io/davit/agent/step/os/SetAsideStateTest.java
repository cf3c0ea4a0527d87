package io.davit.agent.step.os;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.step.engine.EngineHarness;
import io.davit.proto.agent.v1.DataDisposal;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.RemoveRole;
import io.davit.proto.agent.v1.RunAction;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The action set-aside moves a role's state, and leaves volumes and users' files in place. */
final class SetAsideStateTest {

    private static final String K3S = "/var/lib/rancher/k3s/";
    private static final String PASSWORD = "/etc/rancher/node/password";
    private static final String DATABASE = "agent/containerd/meta.db";

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void open() throws Exception {
        harness = new EngineHarness(directory);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private void install(String role, String... files) throws Exception {
        assertThat(harness.one(prepare(role)).hasChanged()).isTrue();
        for (String file : files) {
            harness.host.write(file, "content");
        }
    }

    private Outcome setAside(String role, String name) throws Exception {
        return harness.one(
                step(role, "set-aside")
                        .setRunAction(
                                RunAction.newBuilder().setAction("set-aside").putArgs("name", name))
                        .build());
    }

    @Test
    void stateMovesAndUserDataStays() throws Exception {
        var state =
                List.of(
                        DATABASE,
                        "data/abc/bin/k3s",
                        "server/cred/passwd",
                        "agent/etc/containerd/config.toml");
        var kept =
                List.of(
                        K3S + "storage/pvc-1/data",
                        K3S + "agent/images/mine.tar",
                        K3S + "agent/etc/containerd/config.toml.tmpl",
                        K3S + "server/manifests/mine.yaml",
                        "/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/cache/data",
                        "/etc/cni/net.d/05-cilium.conflist",
                        PASSWORD);
        install(
                "control-plane",
                Stream.concat(state.stream().map(it -> K3S + it), kept.stream())
                        .toArray(String[]::new));

        assertThat(setAside("control-plane", "set-aside-1").getChanged().getWhat())
                .isEqualTo("moved the state to " + K3S + "set-aside-1");

        assertThat(state).noneMatch(it -> harness.host.exists(K3S + it));
        assertThat(state).allMatch(it -> harness.host.exists(K3S + "set-aside-1/" + it));
        assertThat(kept).allMatch(harness.host::exists);
    }

    @Test
    void containersAreKilledAndTheirVolumesStayMounted() throws Exception {
        install("worker");
        String volume = "/var/lib/kubelet/pods/1/volumes/kubernetes.io~nfs/share";
        harness.host.write("/sys/fs/cgroup/cgroup.controllers", "cpu\n");
        harness.host.write("/sys/fs/cgroup/kubepods.slice/cgroup.procs", "900\n");
        var outside = harness.host.transientUnits();
        outside.mount(volume);
        outside.mount("/run/k3s/containerd/io/1/rootfs");
        outside.link("cni0", "");

        setAside("worker", "set-aside-1");

        assertThat(outside.ran()).contains(List.of("kill", "-KILL", "--", "900"));
        assertThat(outside.mounts()).containsExactly("/", volume);
        assertThat(outside.interfaces()).isEmpty();
    }

    @Test
    void aRepeatedActionLeavesTheNewStateAlone() throws Exception {
        install("worker", K3S + DATABASE);
        setAside("worker", "set-aside-1");
        harness.host.write(K3S + DATABASE, "new");

        assertThat(setAside("worker", "set-aside-1").hasUnchanged()).isTrue();
        assertThat(harness.host.exists(K3S + DATABASE)).isTrue();
    }

    @Test
    void anInterruptedActionContinues() throws Exception {
        install(
                "worker",
                K3S + "set-aside-1.partial/" + DATABASE,
                K3S + "agent/client-kubelet.crt");

        assertThat(setAside("worker", "set-aside-1").hasChanged()).isTrue();
        assertThat(harness.host.files().list(K3S + "set-aside-1/agent"))
                .containsExactly("client-kubelet.crt", "containerd");
    }

    @Test
    void dataOnAnotherDiskIsSetAsideOnThatDisk() throws Exception {
        install("worker", K3S + DATABASE, "/mnt/ssd/abc/k3s");
        harness.host.transientUnits().mount(K3S + "agent/containerd");
        harness.host
                .files()
                .link(K3S + "data", harness.host.files().resolve("/mnt/ssd").toString());

        assertThat(setAside("worker", "set-aside-1").hasChanged()).isTrue();
        assertThat(harness.host.exists(K3S + "agent/containerd/set-aside-1/meta.db")).isTrue();
        assertThat(harness.host.exists("/mnt/ssd/set-aside-1/abc/k3s")).isTrue();
    }

    @Test
    void anUnusablePasswordAndKubeletCheckpointsMove() throws Exception {
        install("worker", "/var/lib/kubelet/cpu_manager_state");
        harness.host.write(PASSWORD, "\0\0\0");

        setAside("worker", "set-aside-1");

        assertThat(harness.host.exists(PASSWORD)).isFalse();
        assertThat(harness.host.files().list(K3S + "set-aside-1"))
                .contains("password", "cpu_manager_state");
    }

    @Test
    void aMembersDataMovesAndASavedSnapshotStays() throws Exception {
        String member = "abcd1234-" + EngineHarness.MEMBER;
        install("etcd", "/var/lib/etcd/" + member + "/member/snap/db", "/var/lib/etcd/mine.db");

        setAside("etcd", "set-aside-1");

        assertThat(harness.host.files().list("/var/lib/etcd"))
                .containsExactly("mine.db", "set-aside-1");
        assertThat(harness.host.exists("/var/lib/etcd/set-aside-1/" + member + "/member/snap/db"))
                .isTrue();
    }

    @Test
    void theRemovalOfTheRoleDeletesWhatWasSetAside() throws Exception {
        install("worker", K3S + DATABASE, K3S + "storage/pvc-1/data");
        assertThat(setAside("worker", "set-aside-1").hasChanged()).isTrue();

        harness.one(
                step("worker", "remove")
                        .setRemoveRole(
                                RemoveRole.newBuilder().setData(DataDisposal.DATA_DISPOSAL_DESTROY))
                        .build());

        assertThat(harness.host.files().list(K3S)).containsExactly("storage");
    }

    @Test
    void aPathAsNameAndAForeignInstallationAreRefused() throws Exception {
        harness.host.write(K3S + DATABASE, "theirs");

        assertThat(setAside("worker", "../x").toString()).contains("invalid value");
        assertThat(setAside("worker", "set-aside-1").getBlocked().getWhy())
                .contains("has not installed");
        assertThat(harness.host.exists(K3S + DATABASE)).isTrue();
    }
}
