package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.backup.s3.BucketSettings;
import io.davit.controller.backup.s3.ObjectPath;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ControllerConfigReaderTest {

    private static ControllerConfig parse(String text) throws BadConfigException {
        return ControllerConfigReader.parse("c.yaml", text);
    }

    @Test
    void namesAreEnoughTheRestHasDefaults() throws Exception {
        ControllerConfig config = parse("names: [ctl.example.test, 198.18.0.2]\n");
        assertThat(config.names().all()).containsExactly("ctl.example.test", "198.18.0.2");
        assertThat(config.agents().getPort()).isEqualTo(7443);
        assertThat(config.enrolment().getPort()).isEqualTo(7444);
        assertThat(config.operators().getPort()).isEqualTo(7445);
        assertThat(config.k3sSource()).isEqualTo(ControllerConfig.DEFAULT_K3S);
        assertThat(config.state()).isEqualTo(ControllerConfig.DEFAULT_STATE);
        assertThat(config.k3sChannels()).contains(ControllerConfig.DEFAULT_CHANNELS);
        assertThat(config.k3sReleases()).contains(ControllerConfig.DEFAULT_RELEASES);
    }

    @Test
    void aSiteWithItsOwnReleasesAsksNobodyOutsideUnlessToldTo() throws Exception {
        ControllerConfig mirror =
                parse("names: [a]\nartifacts: {k3s: https://mirror.example.test}\n");
        assertThat(mirror.k3sChannels()).isEmpty();
        assertThat(mirror.k3sReleases()).isEmpty();
        ControllerConfig told =
                parse(
                        """
                        names: [a]
                        artifacts:
                          k3s: https://mirror.example.test
                          k3s-channels: https://mirror.example.test/channels
                          k3s-releases: http://mirror.example.test/releases?per_page=30
                        """);
        assertThat(told.k3sChannels()).contains("https://mirror.example.test/channels");
        assertThat(told.k3sReleases()).contains("http://mirror.example.test/releases?per_page=30");
        for (String bad : List.of("/srv/channels", "ftp://x", "https://", "https://a b", "x")) {
            assertThatThrownBy(
                            () -> parse("names: [a]\nartifacts: {k3s-channels: '" + bad + "'}\n"))
                    .as(bad)
                    .isInstanceOf(BadConfigException.class)
                    .hasMessageContaining("c.yaml:2:27  artifacts.k3s-channels:");
        }
    }

    @Test
    void everythingCanBeSet() throws Exception {
        ControllerConfig config =
                parse(
                        """
                        names: ["198.18.0.2"]
                        state: "/s"
                        key-file: /k
                        listen:
                          agents: 198.18.0.2:1
                          enrolment: "[fd00::1]:2"
                          operators: 127.0.0.1:3
                          socket: /run/x/s
                        artifacts:
                          k3s: http://198.18.0.1:8000/k3s/
                          etcd: /srv/etcd
                        limits:
                          enrolments-per-second: 20
                          connections-per-address: 500
                          etcd-snapshots: 3
                        snapshots:
                          copies: /mnt/nas/davit
                          copies-kept: 90
                          trials: 7d
                        """);
        assertThat(config.agents().getAddress().getHostAddress()).isEqualTo("198.18.0.2");
        assertThat(config.enrolment().getPort()).isEqualTo(2);
        assertThat(config.k3sSource()).isEqualTo("http://198.18.0.1:8000/k3s");
        assertThat(config.etcdSource()).isEqualTo("/srv/etcd");
        assertThat(config.enrolmentsPerSecond()).isEqualTo(20);
        assertThat(config.connectionsPerAddress()).isEqualTo(500);
        assertThat(config.etcdSnapshots()).isEqualTo(3);
        assertThat(config.snapshots())
                .isEqualTo(
                        new SnapshotSettings(
                                Optional.of(
                                        new SnapshotSettings.Copies(
                                                new SnapshotSettings.Folder(
                                                        Path.of("/mnt/nas/davit")),
                                                Path.of("/etc/davit/snapshots.passphrase"),
                                                90)),
                                Optional.of(Duration.ofDays(7))));
    }

    @Test
    void trialsCanBeSwitchedOffAndNothingElseIsTakenForATime() throws Exception {
        assertThat(parse("names: [a]\nsnapshots: {trials: never}\n").snapshots().trials())
                .isEmpty();
        assertThatThrownBy(() -> parse("names: [a]\nsnapshots: {trials: nightly, copies: nas}\n"))
                .hasMessageContaining("snapshots.trials: \"nightly\" is not a valid interval")
                .hasMessageContaining("snapshots.copies: \"nas\" is not an absolute path");
    }

    @Test
    void copiesMayGoIntoABucketOfAnyStore() throws Exception {
        assertThat(bucket("names: [a]\nsnapshots: {copies: 's3://backup'}\n"))
                .isEqualTo(
                        new SnapshotSettings.InBucket(
                                new ObjectPath("backup", ""),
                                new BucketSettings(
                                        URI.create("https://s3.us-east-1.amazonaws.com"),
                                        "us-east-1",
                                        "backup",
                                        Path.of("/etc/davit/s3.credentials"),
                                        Optional.empty())));
        assertThat(
                        bucket(
                                """
                                names: [a]
                                snapshots:
                                  copies: s3://backup/davit/
                                  s3:
                                    endpoint: https://minio.example.test:9000/
                                    region: here
                                    credentials-file: /k
                                    ca-file: /ca.pem
                                """))
                .isEqualTo(
                        new SnapshotSettings.InBucket(
                                new ObjectPath("backup", "davit"),
                                new BucketSettings(
                                        URI.create("https://minio.example.test:9000"),
                                        "here",
                                        "backup",
                                        Path.of("/k"),
                                        Optional.of(Path.of("/ca.pem")))));
        assertThatThrownBy(() ->
                        parse(
                                "names: [a]\n"
                                        + "snapshots: {copies: 's3://B/x', s3: {endpoint:"
                                        + " 'https://x/y', colour: red}}\n"))
                .hasMessageContaining("snapshots.copies: \"s3://B/x\" is not a valid bucket")
                .hasMessageContaining("snapshots.s3.endpoint: \"https://x/y\" is not an https://")
                .hasMessageContaining("snapshots.s3.colour: unknown key");
    }

    private static SnapshotSettings.Where bucket(String text) throws BadConfigException {
        return parse(text).snapshots().copies().orElseThrow().where();
    }

    @Test
    void allProblemsAreToldAtOnceEachWithItsPlace() {
        assertThatThrownBy(() ->
                        parse(
                                """
                                names: [a_b]
                                listen:
                                  agent: 0.0.0.0:1
                                  operators: nowhere
                                state: here
                                artifacts: {k3s: "ftp://x"}
                                limits: {connections-per-address: -1}
                                colour: red
                                """))
                .isInstanceOf(BadConfigException.class)
                .extracting(e -> String.valueOf(e.getMessage()).lines().toList())
                .satisfies(lines ->
                        assertThat(lines)
                                .hasSize(7)
                                .anyMatch(l -> l.startsWith("c.yaml:1:8  names:"))
                                .anyMatch(
                                        l -> l.startsWith("c.yaml:3:3  listen.agent: unknown key"))
                                .anyMatch(l -> l.startsWith("c.yaml:4:14  listen.operators:"))
                                .anyMatch(l -> l.startsWith("c.yaml:5:8  state:"))
                                .anyMatch(l -> l.startsWith("c.yaml:6:18  artifacts.k3s:"))
                                .anyMatch(l -> l.startsWith("c.yaml:7:35  limits."))
                                .anyMatch(l -> l.startsWith("c.yaml:8:1  colour:")));
    }

    @Test
    void whatIsNoYamlOrTooCleverIsRefused() {
        for (String text :
                List.of(
                        "names: [a",
                        "names: [a]\nnames: [b]\n",
                        "x: &a [b]\nnames: *a\n",
                        "- a\n",
                        "names: [a]\nlisten: 7\n",
                        "",
                        "names: {a: b}\n",
                        "names: [[a]]\n")) {
            assertThatThrownBy(() -> parse(text)).as(text).isInstanceOf(BadConfigException.class);
        }
    }
}
