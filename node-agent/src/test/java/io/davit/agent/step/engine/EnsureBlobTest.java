package io.davit.agent.step.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.system.Finished;
import io.davit.common.Digests;
import io.davit.proto.agent.v1.EnsureBlob;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member's data directory is made of a snapshot that the controller holds. */
final class EnsureBlobTest {

    private static final String MEMBER = EngineHarness.MEMBER;
    private static final String FORMER = "former00-" + MEMBER;
    private static final String NEXT = "next0000-" + MEMBER;
    private static final byte[] SNAPSHOT = "a snapshot".getBytes(StandardCharsets.UTF_8);
    private static final String HELP = "--bump-revision uint\n--mark-compacted";

    @TempDir Path directory;
    private EngineHarness harness;
    private String help = HELP;
    private String failure = "";
    private List<String> restored = List.of();

    @BeforeEach
    void aHostWithEtcd() throws Exception {
        harness = new EngineHarness(directory);
        assertThat(harness.one(EngineHarness.prepare("etcd")).hasChanged()).isTrue();
        harness.host.write("/usr/local/bin/etcdutl", "");
        harness.host.write("/var/lib/etcd/" + FORMER + "/member/wal", "of before");
        harness.published.put(Digests.sha256Hex(SNAPSHOT), SNAPSHOT);
        harness.host.processes().when(argv -> argv.contains("restore"), this::restore);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private Finished restore(List<String> argv) {
        if (argv.contains("--help")) {
            return new Finished(0, help, "");
        }
        restored = argv;
        String to = argv.stream().filter(it -> it.startsWith("--data-dir=")).findFirst().get();
        try {
            assertThat(Path.of(argv.get(3))).hasBinaryContent(SNAPSHOT);
            Path member = Path.of(to.substring(to.indexOf('=') + 1)).resolve("member/snap");
            Files.createDirectories(member);
            Files.writeString(member.resolve("db"), "of the snapshot");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Finished(failure.isEmpty() ? 0 : 1, "", failure);
    }

    private static Map<String, String> parameters() {
        return new HashMap<>(
                Map.of(
                        "data-dir",
                        NEXT,
                        "former",
                        FORMER,
                        "name",
                        MEMBER,
                        "members",
                        MEMBER + "=https://198.18.0.11:2380",
                        "token",
                        "prod-next0000",
                        "revisions",
                        "1000000000"));
    }

    private static Step step(Map<String, String> parameters) {
        return EngineHarness.step("etcd", "data")
                .setEnsureBlob(
                        EnsureBlob.newBuilder()
                                .setBlob("snapshot")
                                .setName("20261123-160501-k7qm")
                                .setSha256(Digests.sha256Hex(SNAPSHOT))
                                .setSizeBytes(SNAPSHOT.length)
                                .putAllParameters(parameters))
                .build();
    }

    private Outcome make() throws InterruptedException {
        return harness.one(step(parameters()));
    }

    private List<String> directories() throws IOException {
        return harness.host.system().files().list("/var/lib/etcd");
    }

    private void assertNothingLies() {
        assertThat(harness.state.resolve("blobs")).doesNotExist();
    }

    @Test
    void itIsMadeBesideTheOneOfBeforeAndTheFileIsGone() throws Exception {
        var outcome = make();

        assertThat(outcome.getChanged().getWhat())
                .as("%s", outcome)
                .isEqualTo(
                        "created /var/lib/etcd/%s from snapshot 20261123-160501-k7qm"
                                .formatted(NEXT));
        assertThat(directories()).containsExactly(FORMER, NEXT);
        assertThat(restored)
                .startsWith("/usr/local/bin/etcdutl", "snapshot", "restore")
                .contains(
                        "--name=" + MEMBER,
                        "--initial-cluster=" + MEMBER + "=https://198.18.0.11:2380",
                        "--initial-advertise-peer-urls=https://198.18.0.11:2380",
                        "--initial-cluster-token=prod-next0000",
                        "--bump-revision=1000000000",
                        "--mark-compacted");
        Path made = harness.host.system().files().resolve("/var/lib/etcd/" + NEXT);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made)))
                .isEqualTo("rwx------");
        assertThat(made.resolve("member/snap/db")).hasContent("of the snapshot");
        assertNothingLies();
        assertThat(make().hasUnchanged()).as("once").isTrue();
    }

    @Test
    void anEtcdThatCannotRaiseRevisionsIsNotAskedTo() throws Exception {
        help = "--data-dir string";
        assertThat(make().hasChanged()).isTrue();
        assertThat(restored).noneMatch(it -> it.contains("revision") || it.contains("compacted"));
    }

    @Test
    void whatEarlierOnesLeftGoesButNotWhatTheMemberHas() throws Exception {
        harness.host.write("/var/lib/etcd/oldest00-" + MEMBER + "/member/wal", "");
        harness.host.write("/var/lib/etcd/.restoring/member/wal", "cut off");
        harness.host.write("/var/lib/etcd/notes/todo", "of a person");
        assertThat(make().hasChanged()).isTrue();
        assertThat(directories()).containsExactly(FORMER, NEXT, "notes");
    }

    @Test
    void whatEtcdRefusesIsNoDataDirectory() throws Exception {
        failure = "Error: expected sha256 [1], got [2]";
        assertThat(make().getFailed().getWhy())
                .isEqualTo(
                        "cannot restore snapshot 20261123-160501-k7qm: Error: expected sha256 [1],"
                                + " got [2]");
        assertThat(directories()).doesNotContain(NEXT);
        assertNothingLies();
        failure = "";
        assertThat(make().hasChanged()).as("another try").isTrue();
    }

    @Test
    void aBrokenTransferGoesOnAndAnotherFileIsRefused() throws Exception {
        harness.bytesPerFetch = 4;
        assertThat(make().hasChanged()).isTrue();
        assertThat(harness.offsets).containsExactly(0L, 4L, 8L);

        harness.host.system().files().rename("/var/lib/etcd/" + NEXT, "/var/lib/etcd/away");
        harness.published.put(
                Digests.sha256Hex(SNAPSHOT), "b snapshot".getBytes(StandardCharsets.UTF_8));
        assertThat(make().getFailed().getWhy()).contains("its SHA-256 is");
        assertThat(directories()).doesNotContain(NEXT);
        assertNothingLies();
    }

    @Test
    void whatTheProfileDoesNotAllowIsRefused() throws Exception {
        for (var bad :
                Map.of("data-dir", "../../etc", "token", "a b", "revisions", "1").entrySet()) {
            var parameters = parameters();
            parameters.put(bad.getKey(), bad.getValue());
            assertThat(harness.one(step(parameters)).getFailed().getWhy())
                    .endsWith(
                            "the parameter %s has a value that the agent does not allow"
                                    .formatted(bad.getKey()));
        }
        assertThat(harness.one(step(Map.of())).getFailed().getWhy())
                .contains("expected the parameters");
        assertThat(directories()).containsExactly(FORMER);
    }
}
