package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.controller.Specs;
import io.davit.controller.model.version.Versions;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SpecTextTest {

    private static final String SPEC =
            Specs.SMALL
                    .replace(
                            "    - {name: e2, address: 198.18.0.12, roles: [etcd]}\n",
                            """
                                # was 198.18.0.12 for years
                                - name: e2   # 198.18.0.12
                                  labels: {}
                                  address: "198.18.0.12"   # 198.18.0.12, third shelf
                                  roles: [etcd]
                            """)
                    .replace("disk: ssd", "disk: ssd, at: 198.18.0.16");

    private static ReadSpec read(String text) {
        var read = new SpecReader(K3sKeys.standard()).read(text.getBytes(StandardCharsets.UTF_8));
        assertThat(read.problems()).isEmpty();
        return read;
    }

    @Test
    void onlyTheAddressOfThatHostIsAnother() {
        for (String host : new String[] {"e2", "w2", "s1"}) {
            for (String spec : new String[] {SPEC, SPEC.replace("\n", "\r\n")}) {
                var read = read(spec);
                var old = read.spec().orElseThrow().cluster().host(host).orElseThrow();
                var text =
                        new String(
                                SpecText.withAddress(
                                        spec.getBytes(StandardCharsets.UTF_8),
                                        read,
                                        old,
                                        "198.18.0.199"),
                                StandardCharsets.UTF_8);

                assertThat(text.replace("198.18.0.199", old.address())).isEqualTo(spec);
                var changed = read(text).spec().orElseThrow().cluster();
                assertThat(changed.host(host).orElseThrow().address()).isEqualTo("198.18.0.199");
            }
        }
    }

    @Test
    void aChannelIsReplacedByTheVersion() {
        String spec = SPEC.replace("version: v1.34.1+k3s1", "channel: stable");
        var read =
                new SpecReader(K3sKeys.standard())
                        .read(spec.getBytes(StandardCharsets.UTF_8), new OfflineVersions());

        byte[] changed =
                SpecText.withVersions(
                        spec.getBytes(StandardCharsets.UTF_8),
                        read,
                        ValidSpec.versions(read(SPEC).spec().orElseThrow().cluster()));

        assertThat(new String(changed, StandardCharsets.UTF_8)).isEqualTo(SPEC);
    }

    @Test
    void aVersionIsReplacedHoweverItIsSpelled() {
        String spec = SPEC.replace("v1.34.1+k3s1", "1.34.1").replace("3.5.16", "v3.5.16");
        String wanted = SPEC.replace("v1.34.1+k3s1", "v1.33.5+k3s1").replace("3.5.16", "3.5.21");
        var cluster = read(wanted).spec().orElseThrow().cluster();

        byte[] changed =
                SpecText.withVersions(
                        spec.getBytes(StandardCharsets.UTF_8),
                        read(spec),
                        new Versions(cluster.k3sVersion(), cluster.etcdVersion()));

        assertThat(new String(changed, StandardCharsets.UTF_8)).isEqualTo(wanted);
    }
}
