package io.davit.controller.artifact.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.davit.controller.ReleaseServer;
import io.davit.controller.TestClock;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.model.version.VersionConcern.Kind;
import io.davit.controller.state.store.InMemoryStore;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class VersionConcernsTest {

    private static final String WELL = "3.6.14";

    private final ReleaseServer server = new ReleaseServer();
    private final VersionConcerns concerns =
            new VersionConcerns(
                    K3sReleases.of(
                            "https://example.test/k3s",
                            Optional.of(server.channels()),
                            Optional.empty(),
                            new InMemoryStore(),
                            new TestClock(Instant.parse("2026-11-23T12:00:00Z"))),
                    EtcdReleases.of("https://example.test/etcd"));

    VersionConcernsTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    private List<VersionConcern> of(String k3s, String etcd) {
        return of(k3s, k3s, etcd);
    }

    private List<VersionConcern> of(String k3s, String workers, String etcd) {
        return concerns.of(
                K3sVersion.parse(k3s).orElseThrow(),
                K3sVersion.parse(workers).orElseThrow(),
                EtcdVersion.parse(etcd).orElseThrow());
    }

    @Test
    void whatLacksFixesIsToldFromWhatWasSaidLast() throws Exception {
        server.channel(
                "stable", "v1.35.4+k3s1",
                "latest", "v1.36.0+k3s1",
                "v1.36", "v1.36.0+k3s1",
                "v1.35", "v1.35.4+k3s1",
                "v1.34", "v1.34.9+k3s1");
        assertThat(of("v1.20.1+k3s1", WELL)).as("nobody was asked yet").isEmpty();
        concerns.refresh();
        int asked = server.requests().size();

        assertThat(of("v1.36.0+k3s1", WELL)).isEmpty();
        assertThat(of("v1.34.9+k3s1", WELL)).isEmpty();
        assertThat(of("v1.34.1+k3s1", WELL))
                .singleElement()
                .satisfies(it -> assertThat(it.kind()).isEqualTo(Kind.NEWER_PATCH))
                .satisfies(it -> assertThat(it.remedy()).contains("k3s.version: v1.34.9+k3s1"));
        assertThat(of("v1.33.9+k3s1", WELL))
                .singleElement()
                .satisfies(it -> assertThat(it.kind()).isEqualTo(Kind.UNSUPPORTED))
                .satisfies(it -> assertThat(it.remedy()).contains("k3s.version: v1.34.9+k3s1"));
        assertThat(of("v1.34.1+k3s1", "v1.33.9+k3s1", WELL))
                .singleElement()
                .satisfies(
                        it -> assertThat(it.remedy()).contains("upgrade.holdWorkersAt: v1.34.9"));
        assertThat(of("v1.35.0+k3s1", "v1.34.9+k3s1", WELL))
                .singleElement()
                .satisfies(it -> assertThat(it.remedy()).contains("k3s.version: v1.35.4"));
        assertThat(server.requests()).hasSize(asked);
    }

    @Test
    void ofEtcdTheTableKnows() {
        assertThat(of("v1.34.1+k3s1", "3.5.16"))
                .extracting(VersionConcern::program, VersionConcern::kind)
                .containsExactly(tuple("etcd", Kind.KNOWN_HOLES));
        assertThat(of("v1.34.1+k3s1", "3.4.30"))
                .extracting(VersionConcern::program, VersionConcern::kind)
                .containsExactly(tuple("etcd", Kind.UNSUPPORTED));
    }
}
