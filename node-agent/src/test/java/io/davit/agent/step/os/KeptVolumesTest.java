package io.davit.agent.step.os;

import static io.davit.agent.step.engine.EngineHarness.prepare;
import static io.davit.agent.step.engine.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.step.engine.EngineHarness;
import io.davit.agent.system.Finished;
import io.davit.proto.agent.v1.DataDisposal;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.RemoveRole;
import io.davit.proto.agent.v1.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The removal of a K3s role erases volumes only if the step says so. */
final class KeptVolumesTest {

    private static final String STORAGE = "/var/lib/rancher/k3s/storage";
    private static final List<String> VOLUMES =
            List.of(
                    STORAGE + "/pvc-1_shop_db/data",
                    "/var/lib/rancher/k3s/other-storage/pvc-2/data",
                    "/var/lib/rancher/host path/data");

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void prepareWorker() throws Exception {
        harness = new EngineHarness(directory);
        assertThat(harness.one(prepare("worker")).hasChanged()).isTrue();
        harness.host.write("/var/lib/rancher/k3s/agent/client-kubelet.key", "secret");
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private void writeVolumes() throws Exception {
        for (String file : VOLUMES) {
            harness.host.write(file, "rows");
        }
    }

    private static Step removal(String role, boolean eraseVolumes) {
        return step(role, "remove")
                .setRemoveRole(
                        RemoveRole.newBuilder()
                                .setData(DataDisposal.DATA_DISPOSAL_DESTROY)
                                .setEraseVolumes(eraseVolumes))
                .build();
    }

    private Outcome remove(String role, boolean eraseVolumes) throws Exception {
        return harness.one(removal(role, eraseVolumes));
    }

    @Test
    void volumesStayAndK3sOwnDataIsErased() throws Exception {
        writeVolumes();

        assertThat(remove("worker", false).getChanged().getWhat())
                .isEqualTo(
                        "removed role worker; kept the volumes in /var/lib/rancher,"
                                + " /var/lib/rancher/k3s, "
                                + STORAGE);

        assertThat(VOLUMES).allMatch(harness.host::exists);
        assertThat(harness.host.files().list("/var/lib/rancher/k3s"))
                .containsExactly("other-storage", "storage");
    }

    @Test
    void aHostWithKeptVolumesJoinsAgainAndErasesThemOnRequest() throws Exception {
        writeVolumes();
        remove("worker", false);

        assertThat(harness.one(prepare("control-plane")).hasChanged()).isTrue();
        assertThat(remove("control-plane", false).hasChanged()).isTrue();
        assertThat(harness.one(prepare("worker")).hasChanged()).isTrue();
        assertThat(VOLUMES).allMatch(harness.host::exists);

        assertThat(remove("worker", true).hasChanged()).isTrue();
        assertThat(harness.host.files().list("/var/lib/rancher")).isEmpty();
    }

    @Test
    void theCheckOfAConversionSeesNoObstacle() throws Exception {
        writeVolumes();

        var results =
                harness.engine().check(List.of(removal("worker", false), prepare("control-plane")));

        assertThat(results.getFirst().getWouldChange().getChange())
                .contains("everything in /var/lib/rancher except its volumes");
        assertThat(results.getLast().hasWouldChange()).as(results.toString()).isTrue();
    }

    @Test
    void anotherK3sBesideKeptVolumesIsStillAnObstacle() throws Exception {
        writeVolumes();
        remove("worker", false);
        harness.host.write("/var/lib/rancher/k3s/server/db/state.db", "theirs");

        assertThat(harness.one(prepare("worker")).getBlocked().getWhy())
                .contains("was not made by Davit");
    }

    @Test
    void aHostWithoutVolumesIsLeftEmpty() throws Exception {
        Files.createDirectories(harness.host.files().resolve(STORAGE + "/lost+found"));

        remove("worker", false);

        assertThat(harness.host.files().list("/var/lib/rancher")).isEmpty();
    }

    @Test
    void aLinkToAnotherDiskStays() throws Exception {
        harness.host.files().link(STORAGE, "/mnt/ssd");

        remove("worker", false);

        assertThat(harness.host.files().linkTarget(STORAGE)).contains("/mnt/ssd");
        assertThat(harness.one(prepare("worker")).hasChanged()).isTrue();
    }

    @Test
    void aDiskMountedForVolumesBlocksOnlyTheirErasure() throws Exception {
        writeVolumes();
        harness.host.transientUnits().mount(STORAGE);

        assertThat(remove("worker", true).getBlocked().getWhy())
                .contains(STORAGE + " is a mount point");
        assertThat(remove("worker", false).hasChanged()).isTrue();
        assertThat(VOLUMES).allMatch(harness.host::exists);
    }

    @Test
    void aNetworkVolumeThatStaysMountedIsNeverEntered() throws Exception {
        String nfs = "/var/lib/kubelet/pods/1/volumes/kubernetes.io~nfs/share";
        harness.host.write(nfs + "/data", "rows");
        harness.host.transientUnits().mount(nfs);
        harness.host.transientUnits().next("umount", new Finished(32, "target is busy", ""));

        assertThat(remove("worker", true).getRetry().getWhy()).contains("cannot unmount " + nfs);
        assertThat(harness.host.exists(nfs + "/data")).isTrue();
    }
}
