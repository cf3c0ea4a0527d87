package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** Applies a manifest add-on and registry credentials to a real K3s. It runs no Pods. */
@Tag("long")
@EnabledIfEnvironmentVariable(named = "DAVIT_K3S", matches = ".+")
class AddonsIT {

    private static final String REGISTRY =
            "  registries: {configs: {r.example.test: {auth: {username: u, password: {secret:"
                    + " registry}}}}}\n";

    private static Path spec(ExampleCluster cluster, String addon) throws IOException {
        Path file =
                cluster.spec(
                        "addons.yaml",
                        "    version: v",
                        "    server: {disable: [coredns, local-storage, metrics-server, servicelb,"
                                + " traefik]}\n"
                                + "    version: v");
        return Files.writeString(
                file,
                Files.readString(file).replace("cni: none", "cni: flannel")
                        + REGISTRY
                        + "  addons:\n    - "
                        + addon
                        + "\n");
    }

    private static String settings(String color) {
        return "{name: settings, namespace: shop, manifest: \"{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {color: %s}}\"}"
                .formatted(color);
    }

    private static Lab.Said color(ExampleCluster cluster) throws IOException {
        return cluster.kubectl(
                "-n", "shop", "get", "configmap", "settings", "-o", "jsonpath={.data.color}");
    }

    @Test
    void aManifestIsInstalledChangedRepairedAndRemoved() throws Exception {
        try (var cluster = ExampleCluster.registered("it-addons", Example.ONE_HOST)) {
            cluster.lab
                    .sh("ctl", "printf '%s\\n' 'hunter2 \"#' | davit secret set one registry")
                    .ok();
            assertThat(cluster.apply(spec(cluster, settings("red")), "--verbose").ok())
                    .doesNotContain("hunter2");
            assertThat(color(cluster).ok()).isEqualTo("red");
            assertThat(
                            cluster.lab
                                    .sh(
                                            "h1",
                                            "cat /var/lib/rancher/k3s/agent/etc/containerd/config.toml")
                                    .ok())
                    .contains("hunter2 \\\"#");
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(cluster.apply(spec(cluster, settings("red"))).ok())
                                    .contains("Nothing to do"));

            Path blue = spec(cluster, settings("blue"));
            assertThat(cluster.plan(blue, "--verbose").out())
                    .containsPattern("-.*red")
                    .containsPattern("\\+.*blue");
            cluster.apply(blue).ok();
            assertThat(color(cluster).ok()).isEqualTo("blue");

            cluster.kubectl(
                            "-n",
                            "shop",
                            "patch",
                            "configmap",
                            "settings",
                            "-p",
                            "{\"data\":{\"color\":\"green\"}}")
                    .ok();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(cluster.davit("status").out())
                                    .contains("drifted", "settings"));
            cluster.apply(blue).ok();
            assertThat(color(cluster).ok()).isEqualTo("blue");

            assertThat(cluster.apply(spec(cluster, "{name: settings, remove: true}"), "--yes").ok())
                    .contains("ConfigMap");
            assertThat(color(cluster).err()).contains("NotFound");
        }
    }
}
