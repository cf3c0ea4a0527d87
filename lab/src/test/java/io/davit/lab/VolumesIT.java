package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** A Retain volume survives the removal of its node, and only the explicit option erases it. */
@Tag("long")
@Tag("real")
class VolumesIT {

    private static final String WORKER = "worker-1";
    private static final String DIRECTORY = "/var/lib/rancher/k3s/storage/pv-db_default_db";
    private static final String MANIFEST = "/var/lib/rancher/k3s/server/manifests/mine.yaml";

    private static final String VOLUME =
            """
            {"apiVersion": "v1", "kind": "List", "items": [
              {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "pv-db"},
               "spec": {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"],
                 "persistentVolumeReclaimPolicy": "Retain", "storageClassName": "manual",
                 "claimRef": {"namespace": "default", "name": "db"},
                 "local": {"path": "/var/lib/rancher/k3s/storage/pv-db_default_db"},
                 "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [
                   {"key": "kubernetes.io/hostname", "operator": "In", "values": ["worker-1"]}]}]}}}},
              {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "db"},
               "spec": {"accessModes": ["ReadWriteOnce"], "storageClassName": "manual",
                 "volumeName": "pv-db", "resources": {"requests": {"storage": "1Gi"}}}}]}
            """;

    private static final String ROW =
            WORKER + " +pv-db +default/db +Retain +1Gi +5 B +" + DIRECTORY;

    @Test
    void aRetainVolumeIsErasedOnlyWithTheExplicitOption() throws Exception {
        try (var scaled = ScaledCluster.registered("it-volumes", List.of("e1", "s1", WORKER))) {
            var cluster = scaled.cluster();
            cluster.apply(scaled.spec("s1", WORKER)).ok();
            createVolume(cluster);

            String json = cluster.plan(scaled.spec("s1"), "-o", "json").out();
            var volumes = JsonMapper.shared().readTree(json).at("/plan/volumes");
            assertThat(volumes).as(json).hasSize(1);
            assertThat(volumes.at("/0/claim").asString()).isEqualTo("default/db");
            assertThat(volumes.at("/0/fate").asString()).isEqualTo("kept");

            assertThat(cluster.apply(scaled.spec("s1"), "--yes").ok())
                    .contains("Volumes that stay")
                    .containsPattern(ROW)
                    .doesNotContain("did not create", "cannot list");
            assertThat(scaled.nodes()).containsExactly("s1");
            assertThat(data(cluster)).isEqualTo("rows\n");
            assertThat(cluster.lab.sh(WORKER, "ls -A /var/lib/rancher/k3s").ok())
                    .isEqualTo("storage\n");

            cluster.apply(scaled.spec("s1", WORKER)).ok();
            assertThat(data(cluster)).as("after the host has joined again").isEqualTo("rows\n");

            assertThat(cluster.apply(scaled.spec("s1"), "--yes", "--erase-volumes").ok())
                    .contains("Volumes that will be ERASED")
                    .containsPattern(ROW);
            scaled.assertFree(WORKER);

            takeDownNamesOnlyTheUsersManifest(scaled);
        }
    }

    private static void createVolume(ExampleCluster cluster) throws IOException {
        cluster.lab
                .sh(WORKER, "mkdir -p " + DIRECTORY + " && echo rows > " + DIRECTORY + "/data")
                .ok();
        Path file = Files.writeString(cluster.kubeconfig().resolveSibling("volume.json"), VOLUME);
        cluster.kubectl("create", "--validate=false", "-f", file.toString()).ok();
        if (ExampleCluster.REAL_K3S) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> cluster.kubectl("get", "pv", "pv-db").ok().contains("Bound"));
        }
    }

    private static String data(ExampleCluster cluster) {
        return cluster.lab.sh(WORKER, "cat " + DIRECTORY + "/data").ok();
    }

    /** K3s' packaged manifests and etcd's data must not be taken for user data. */
    private static void takeDownNamesOnlyTheUsersManifest(ScaledCluster scaled) {
        var cluster = scaled.cluster();
        cluster.lab.sh("s1", "install -D /dev/null " + MANIFEST).ok();

        String said =
                cluster.davit("clusters", "remove", "ha", "--destroy-data", "--yes-remove", "ha")
                        .ok();

        assertThat(said.lines().filter(line -> line.contains("did not create")))
                .singleElement()
                .asString()
                .endsWith("did not create: " + MANIFEST);
        scaled.assertFree("s1");
    }
}
