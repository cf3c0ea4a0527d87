package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.profile.Slot;
import io.davit.agent.system.FakeHost;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.common.ProbeDetails.LocalPath.Kind;
import io.davit.common.ProbeDetails.PersistentVolume;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an agent reports about volumes, from its disk and from the API. */
final class VolumeProbesTest {

    private static final String STORAGE = "/var/lib/rancher/k3s/storage/";
    private static final String MANIFESTS = "/var/lib/rancher/k3s/server/manifests/";

    @TempDir Path directory;
    private FakeHost host;

    @BeforeEach
    void open() throws IOException {
        host = new FakeHost(directory);
    }

    private ProbeDetails read(String role, String probe, String page) throws InterruptedException {
        var call = ProbeCall.newBuilder().setProbe(probe).putArgs("page", page).build();
        var reading =
                new Probes(Catalogue.compiledIn(), host.system())
                        .read(role, call, Duration.ofSeconds(30));
        assertThat(reading.error()).isEmpty();
        return reading.details();
    }

    private ProbeDetails.LocalData localData(String role, String page) throws InterruptedException {
        return (ProbeDetails.LocalData) read(role, "local-data", page);
    }

    @Test
    void userDataIsListedWithSizesAndDavitsOwnFilesAreNot() throws Exception {
        for (Slot slot : Catalogue.compiledIn().profile("control-plane").orElseThrow().slots()) {
            host.write(slot.path(), "own");
        }
        host.write(MANIFESTS + "coredns.yaml", "own");
        host.write(MANIFESTS + "shop.yaml", "1");
        host.write(STORAGE + "pvc-1/a", "12");
        host.write(STORAGE + "pvc-1/deep/b", "345");
        host.write("/var/lib/longhorn/replicas/r", "1234");

        assertThat(localData("control-plane", "").paths())
                .containsExactly(
                        new LocalPath("/var/lib/longhorn", Kind.EXTERNAL, 4, false),
                        new LocalPath(MANIFESTS + "shop.yaml", Kind.ADDED_FILE, 1, false),
                        new LocalPath(STORAGE + "pvc-1", Kind.VOLUME, 5, false));
    }

    @Test
    void aSnapshotBesideEtcdsDataIsListed() throws Exception {
        host.write("/var/lib/etcd/.restoring/db", "own");
        host.write("/var/lib/etcd/backup.db", "12");

        assertThat(localData("etcd", "").paths())
                .containsExactly(
                        new LocalPath("/var/lib/etcd/backup.db", Kind.ADDED_FILE, 2, false));
    }

    @Test
    void manyVolumesComeInPages() throws Exception {
        for (int i = 0; i < 130; i++) {
            host.write(STORAGE + "pvc-" + i + "/a", "");
        }

        var first = localData("worker", "");
        var second = localData("worker", first.nextPage());

        assertThat(first.paths()).hasSize(100);
        assertThat(second.paths()).hasSize(30).doesNotContainAnyElementsOf(first.paths());
        assertThat(second.nextPage()).isEmpty();
    }

    @Test
    void onlyLocalAndHostPathVolumesAreListed() throws Exception {
        host.kubeApi()
                .answer(
                        "GET /api/v1/persistentvolumes?limit=50",
                        200,
                        """
                        {"metadata":{"continue":"more"},"items":[
                         {"metadata":{"name":"nfs"},"spec":{"nfs":{"path":"/share"}}},
                         {"metadata":{"name":"pvc-1"},"status":{"phase":"Bound"},"spec":{
                           "local":{"path":"/mnt/a"},"capacity":{"storage":"1Gi"},
                           "claimRef":{"namespace":"shop","name":"tmp"},
                           "persistentVolumeReclaimPolicy":"Delete",
                           "nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[
                             {"key":"kubernetes.io/hostname","operator":"In","values":["w1"]}]}]}}}},
                         {"metadata":{"name":"any"},"spec":{"hostPath":{"path":"/var//lib/./kubelet/"},
                           "persistentVolumeReclaimPolicy":"Retain",
                           "nodeAffinity":{"required":{"nodeSelectorTerms":[{"matchExpressions":[
                             {"key":"kubernetes.io/hostname","operator":"NotIn","values":["w1"]}]}]}}}}]}
                        """);
        host.kubeApi()
                .answer(
                        "GET /api/v1/namespaces/shop/persistentvolumeclaims?fieldSelector=metadata.name%3Dtmp&limit=200",
                        200,
                        "{\"items\":[{\"metadata\":{\"ownerReferences\":[{\"kind\":\"Pod\"}]}}]}");

        assertThat(read("control-plane", "persistent-volumes", ""))
                .isEqualTo(
                        new ProbeDetails.PersistentVolumes(
                                List.of(
                                        new PersistentVolume(
                                                "pvc-1",
                                                "/mnt/a",
                                                "w1",
                                                "shop/tmp",
                                                "Delete",
                                                "1Gi",
                                                true),
                                        new PersistentVolume(
                                                "any",
                                                "/var/lib/kubelet",
                                                "",
                                                "",
                                                "Retain",
                                                "",
                                                false)),
                                "more"));
    }
}
