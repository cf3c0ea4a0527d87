package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AddonReaderTest {
    private static final String HEAD =
            """
            apiVersion: davit/v1
            kind: Cluster
            metadata: {name: a}
            spec:
              k3s: {version: v1.34.1+k3s1}
              hosts: [{name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}]
              addons:
            """;
    private static final String CHART = "chart: {name: 'oci://example.test/web', version: 1.0.0}";

    private static ReadSpec read(String yaml, Map<String, String> files) {
        var complete =
                AddonFiles.embed(
                        yaml.getBytes(StandardCharsets.UTF_8),
                        name -> Optional.ofNullable(files.get(name)));
        return new SpecReader(K3sKeys.standard()).read(complete, new OfflineVersions());
    }

    private static Addon.Source source(ReadSpec read) {
        assertThat(read.problems()).isEmpty();
        return read.spec().orElseThrow().cluster().addons().getFirst().source();
    }

    @Test
    void valuesHaveTheTypesThatHelmGivesThem() {
        String values =
                """
                a: 0644
                b: 'yes'
                c: yes
                d:
                e: 1.5
                f: {secret: db}
                g: {secret: {literal: x}}
                h: "é\\t\\\\"
                """;
        var chart =
                (Addon.Chart)
                        source(
                                read(
                                        HEAD + "    - {name: w, valuesFile: v.yaml, " + CHART + "}",
                                        Map.of("v.yaml", values)));

        assertThat(JsonText.compact(chart.values()))
                .isEqualTo(
                        "{\"a\":420,\"b\":\"yes\",\"c\":true,\"d\":null,\"e\":1.5,\"f\":{secret:"
                                + " db},\"g\":{\"secret\":\"x\"},\"h\":\"\\u00e9\\u0009\\\\\"}");
    }

    @Test
    void embedsAManifestInYamlAndJson() {
        String json =
                """
                {"apiVersion": "davit/v1", "kind": "Cluster", "metadata": {"name": "a"}, "spec": {"k3s": {"version": "v1.34.1+k3s1"},
                 "hosts": [{"name": "s1", "address": "198.18.0.11", "roles": ["etcd", "control-plane"]}],
                 "addons": [{"name": "m", "manifestFile": "m.yaml"}]}}
                """;
        String object = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
        for (String spec :
                List.of(json, "---\n" + HEAD + "    - {name: m, manifestFile: m.yaml}\n...\n")) {
            var manifest =
                    (Addon.Manifest)
                            source(
                                    read(
                                            spec,
                                            Map.of(
                                                    "m.yaml",
                                                    "---\n" + object + "---\n---\n" + object)));
            assertThat(manifest.objects()).hasSize(2);
        }
    }

    @Test
    void neverReadsAFileOutsideTheDirectoryOfTheSpec() {
        for (String name : List.of("../v.yaml", "/v.yaml", "a/../../v.yaml")) {
            byte[] yaml =
                    (HEAD + "    - {name: m, manifestFile: " + name + "}")
                            .getBytes(StandardCharsets.UTF_8);
            assertThat(AddonFiles.embed(yaml, Optional::of)).isEqualTo(yaml);
        }
    }

    @Test
    void reportsEachProblemWithItsPosition() {
        String addons =
                """
                - {name: a, manifestFile: bad.yaml}
                - {name: b, manifestFile: gone.yaml}
                - {name: c}
                - {name: d, chart: {repo: "https://u:hunter2@example.test", name: d, version: "^1"}}
                - {name: e, network: true, CHART}
                - {name: e, remove: true}
                - {name: f, valuesFile: big.yaml, CHART}
                """
                        .replace("CHART", CHART)
                        .indent(4);
        var read =
                read(
                        HEAD + addons,
                        Map.of(
                                "bad.yaml",
                                "\n\nkind: Pod",
                                "big.yaml",
                                "a: " + "x".repeat(300_000)));

        assertThat(read.problems())
                .extracting(it -> it.line() + ":" + it.column() + " " + it.message())
                .containsExactly(
                        "8:31 bad.yaml, line 3, column 1: this document is not a Kubernetes object",
                        "9:31 cannot find the file \"gone.yaml\"",
                        "10:7 expected exactly one of chart, manifest and manifestFile, found 0",
                        "11:31 invalid repo \"https://***@example.test\"",
                        "11:83 invalid version \"^1\"",
                        "12:7 this add-on provides the network, but cni is flannel",
                        "13:7 duplicate add-on name \"e\"",
                        "14:7 the values have 300013 bytes as JSON; the limit is 262144");
    }

    @Test
    void ciliumNeedsItsChart() {
        assertThat(read(HEAD + "  network: {cni: cilium}", Map.of()).problems())
                .singleElement()
                .extracting(Problem::path)
                .isEqualTo("network.cni");
    }

    @Test
    void markingAnAddonAsTheNetworkIsAChange() {
        String spec =
                HEAD
                        + "    - {name: n, namespace: a, network: %s, "
                        + CHART
                        + "}\n  network: {cni: none}";
        var accepted = read(spec.formatted(false), Map.of()).spec().orElseThrow();
        assertThat(
                        SpecComparison.of(accepted, read(spec.formatted(true), Map.of()), Set.of())
                                .changes())
                .extracting(FieldChange::path)
                .containsExactly("addons[n].network");
    }
}
