package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.cli.Davit;
import io.davit.cli.client.ExitCode;
import io.davit.common.AtomicFiles;
import io.davit.controller.backup.archive.HeldSnapshots;
import io.davit.controller.backup.archive.Passphrase;
import io.davit.controller.cluster.credentials.MaterialCopy;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.state.files.NewFile;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A controller that has never seen a cluster gets a snapshot that another one exported. */
class SnapshotImportTest {

    private static final String NAME = "20261123-120000-aaaa";

    @TempDir Path directory;

    private final StringWriter said = new StringWriter();
    private HeldSnapshots elsewhere;
    private ControllerRig rig;
    private Path words;
    private Path file;

    @BeforeEach
    void export() throws Exception {
        words = Files.writeString(directory.resolve("words"), "correct horse battery staple\n");
        Files.setPosixFilePermissions(words, AtomicFiles.permissions(0600));
        elsewhere = new HeldSnapshots(Files.createDirectory(directory.resolve("elsewhere")));
        file = exported(elsewhere.with("small"), "one.snapshot");
        rig =
                ControllerRig.start(
                        Files.createDirectory(directory.resolve("here")),
                        base -> EngineWiring.make(base, () -> {}));
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    private Path exported(HeldSnapshots from, String target) throws Exception {
        var snapshot = from.take("small", NAME, HeldSnapshots.file("all objects"), 7);
        Path path = directory.resolve(target);
        NewFile.write(path, from.export().content(snapshot, Passphrase.read(words)));
        return path;
    }

    private int run(Path from, String... more) {
        var line = Davit.commandLine();
        line.setOut(new PrintWriter(said, true));
        line.setErr(new PrintWriter(said, true));
        var argv = new ArrayList<>(List.of("etcd", "import", from.toString()));
        argv.addAll(List.of("--config", "" + directory.resolve("here/controller.yaml")));
        argv.addAll(List.of("--passphrase-file", "" + words));
        argv.addAll(List.of(more));
        return line.execute(argv.toArray(String[]::new));
    }

    private Snapshots held() {
        var base = rig.foundation();
        return new Snapshots(base.config().state(), base.changes(), base.records(), base.secrets());
    }

    @Test
    void itHoldsTheSnapshotAndTheClustersKeys() throws Exception {
        Path spec = directory.resolve("small.yaml");
        assertThat(run(file, "--spec", spec.toString())).as(said.toString()).isZero();

        assertThat(said.toString())
                .contains("cluster small does not exist yet; run davit apply -f FILE")
                .contains("davit etcd restore " + NAME);
        assertThat(spec).hasContent("kind: Cluster\n");
        var snapshot = held().find(NAME).orElseThrow();
        assertThat(snapshot.origin())
                .isEqualTo(elsewhere.snapshots.find(NAME).orElseThrow().origin());
        try (var content = held().open(snapshot)) {
            assertThat(content.readAllBytes()).isEqualTo(HeldSnapshots.file("all objects"));
        }
        var base = rig.foundation();
        assertThat(MaterialCopy.of(base.records(), base.secrets(), "small"))
                .isEqualTo(MaterialCopy.of(elsewhere.records, elsewhere.secrets, "small"));

        assertThat(run(file)).isZero();
        assertThat(said.toString()).contains("the controller already has snapshot " + NAME);

        Files.delete(held().file(NAME));
        assertThat(run(file)).isZero();
        assertThat(held().present(held().find(NAME).orElseThrow()))
                .as("its file was lost")
                .isTrue();
    }

    @Test
    void aNamesakeIsRefusedAndADamagedFileLeavesNothing() throws Exception {
        byte[] content = Files.readAllBytes(file);
        content[content.length - 40] ^= 1;
        Path damaged = Files.write(directory.resolve("damaged"), content);
        assertThat(run(damaged)).isEqualTo(ExitCode.FAILED);
        assertThat(said.toString()).contains("corrupt or truncated");
        assertThat(held().all()).isEmpty();
        var base = rig.foundation();
        assertThat(MaterialCopy.of(base.records(), base.secrets(), "small")).isEmpty();

        assertThat(run(file)).isZero();
        var other = new HeldSnapshots(Files.createDirectory(directory.resolve("other")));
        Path namesake = exported(other.with("small"), "other.snapshot");
        assertThat(run(namesake)).isEqualTo(ExitCode.FAILED);
        assertThat(said.toString())
                .contains("a different cluster named small")
                .contains("davit clusters remove small");
    }
}
