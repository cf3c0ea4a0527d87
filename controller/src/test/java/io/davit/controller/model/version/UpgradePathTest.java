package io.davit.controller.model.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpgradePathTest {

    private static final KnownReleases KNOWN =
            KnownReleases.of(
                    Map.of(),
                    Stream.of(
                                    "v1.33.4+k3s1",
                                    "v1.34.1+k3s1",
                                    "v1.34.9+k3s1",
                                    "v1.34.9+k3s2",
                                    "v1.34.10-rc1+k3s1",
                                    "v1.35.6+k3s1",
                                    "v1.36.1+k3s1")
                            .map(UpgradePathTest::k3s)
                            .toList());

    private static K3sVersion k3s(String text) {
        return K3sVersion.parse(text).orElseThrow();
    }

    private static EtcdVersion etcd(String text) {
        return EtcdVersion.parse(text).orElseThrow();
    }

    /**
     * "oldest newest wanted" of both.
     *
     * @param patch the newest of each minor version of etcd that can be had; 0: as wanted
     */
    private static List<String> path(String ofK3s, String ofEtcd, int patch) {
        var servers = Stream.of(ofK3s.split(" ")).map(UpgradePathTest::k3s).toList();
        var members = Stream.of(ofEtcd.split(" ")).map(UpgradePathTest::etcd).toList();
        return UpgradePath.of(
                        Span.of(servers.subList(0, 2)),
                        Span.of(members.subList(0, 2)),
                        _ -> false,
                        new Versions(servers.getLast(), members.getLast()),
                        KNOWN,
                        it -> patch == 0 ? it : new EtcdVersion(it.major(), it.minor(), patch))
                .stream()
                .map(it -> it.k3s() + " " + it.etcd())
                .toList();
    }

    private static List<String> k3sPath(String versions) {
        return path(versions, "3.6.14 3.6.14 3.6.14", 0).stream()
                .map(it -> it.replace(" 3.6.14", ""))
                .toList();
    }

    private static List<String> etcdPath(String versions, int patch) {
        return path("v1.36.1+k3s1 v1.36.1+k3s1 v1.36.1+k3s1", versions, patch).stream()
                .map(it -> it.replace("v1.36.1+k3s1 ", ""))
                .toList();
    }

    @Test
    void k3sTakesTheNewestPatchOfEachMinorVersionBetween() {
        assertThat(k3sPath("v1.33.4+k3s1 v1.33.4+k3s1 v1.36.1+k3s1"))
                .containsExactly("v1.34.9+k3s2", "v1.35.6+k3s1", "v1.36.1+k3s1");
        assertThat(k3sPath("v1.33.4+k3s1 v1.33.4+k3s1 v1.34.1+k3s1"))
                .containsExactly("v1.34.1+k3s1");
    }

    @Test
    void whatWasLeftHalfWayComesFirstAndNobodyGoesBack() {
        assertThat(k3sPath("v1.33.4+k3s1 v1.34.1+k3s1 v1.35.6+k3s1"))
                .containsExactly("v1.34.9+k3s2", "v1.35.6+k3s1");
        assertThat(k3sPath("v1.33.4+k3s1 v1.34.12+k3s1 v1.35.6+k3s1"))
                .as("newer than what is known")
                .containsExactly("v1.34.12+k3s1", "v1.35.6+k3s1");
        assertThat(k3sPath("v1.36.1+k3s1 v1.36.1+k3s1 v1.34.1+k3s1"))
                .containsExactly("v1.34.1+k3s1");
    }

    /** The rules of upgrades say what is missing. */
    @Test
    void whereNobodyKnowsAReleaseBetweenThereIsOneStage() {
        assertThat(k3sPath("v1.31.4+k3s1 v1.31.4+k3s1 v1.36.1+k3s1"))
                .containsExactly("v1.36.1+k3s1");
        assertThat(etcdPath("3.7.1 3.7.1 3.9.0", 0)).containsExactly("3.9.0");
    }

    @Test
    void etcdGoesToASafePatchFirst() {
        assertThat(etcdPath("3.5.16 3.5.16 3.7.1", 0)).containsExactly("3.5.33", "3.6.14", "3.7.1");
        assertThat(etcdPath("3.5.33 3.5.33 3.7.1", 0)).containsExactly("3.6.14", "3.7.1");
        assertThat(etcdPath("3.6.12 3.6.12 3.7.1", 0)).containsExactly("3.7.1");
        assertThat(etcdPath("3.5.16 3.5.16 3.5.33", 0)).containsExactly("3.5.33");
        assertThat(etcdPath("3.4.23 3.4.23 3.6.14", 0)).containsExactly("3.5.33", "3.6.14");
    }

    @Test
    void ofEtcdItTakesWhatCanBeHad() {
        assertThat(etcdPath("3.5.16 3.5.16 3.6.14", 36)).containsExactly("3.5.36", "3.6.14");
        assertThat(etcdPath("3.5.16 3.5.16 3.6.14", 20))
                .as("nothing safe is there")
                .containsExactly("3.6.14");
    }

    @Test
    void bothGoOnBesideEachOther() {
        assertThat(path("v1.34.1+k3s1 v1.34.1+k3s1 v1.36.1+k3s1", "3.5.16 3.5.16 3.7.1", 0))
                .containsExactly(
                        "v1.35.6+k3s1 3.5.33", "v1.36.1+k3s1 3.6.14", "v1.36.1+k3s1 3.7.1");
    }

    @Test
    void whereNothingRunsThereIsNothingToGoThrough() {
        var wanted = new Versions(k3s("v1.36.1+k3s1"), etcd("3.7.1"));
        assertThat(
                        UpgradePath.of(
                                Optional.empty(),
                                Optional.empty(),
                                _ -> false,
                                wanted,
                                KNOWN,
                                it -> it))
                .containsExactly(wanted);
    }
}
