package io.davit.controller.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Digests;
import io.davit.common.Releases;
import io.davit.common.Secret;
import io.davit.controller.cluster.credentials.MaterialCopy;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.session.StoredEpoch;
import io.davit.controller.security.audit.AuditChain;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.CertificateRecord;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.state.store.Json;
import io.davit.controller.state.store.KeyFile;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.SqliteStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.DriverManager;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the backup and the exported snapshot that each release made of a running lab cluster. */
class ReleasedBackupTest {

    private static final Passphrase PASSPHRASE =
            Passphrase.of(Secret.ofText("passphrase of the fixtures"));

    @TempDir private Path directory;

    private static Manifest unpack(Path backup, Path into) throws IOException {
        Files.createDirectories(into);
        BackupFile.read(
                backup, PASSPHRASE, (name, content) -> Files.copy(content, into.resolve(name)));
        String manifest = Files.readString(into.resolve(Manifest.NAME));
        return new Json().read(manifest, Manifest.class, Manifest.NAME);
    }

    private Manifest unpack(String release) throws IOException {
        return unpack(Releases.file(release, "lab/controller.backup"), directory);
    }

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void theBackupAndTheExportedSnapshotOpenWhole(String release) throws Exception {
        Manifest manifest = unpack(release);
        var secrets =
                new SealedSecrets(
                        KeyFile.read(directory.resolve("controller.key"), new SecureRandom()));

        assertThat(ControllerConfigReader.read(directory.resolve("controller.yaml")).state())
                .isEqualTo(Path.of("/var/lib/davit/controller"));
        try (var store = SqliteStore.open(directory.resolve("state.db"))) {
            var records = new Records(store);
            var audit =
                    new AuditChain(secrets.require(records, Changes.KEY_NAME), Clock.systemUTC());
            assertThat(audit.check(records, Optional.empty()).problem()).isEmpty();
            assertThat(StoredEpoch.last(records)).isEqualTo(manifest.epoch()).isPositive();
            assertHostCertificatesArePinned(records);

            ExportedSnapshot exported = exportedSnapshot(release);
            Snapshot stored = Snapshots.find(records, exported.snapshot().name()).orElseThrow();
            assertThat(exported.snapshot().content()).isEqualTo(stored.content());
            assertThat(stored.origin().joined()).containsKeys("control-plane/s1", "worker/w1");
            assertThat(texts(exported.material()))
                    .isEqualTo(texts(MaterialCopy.of(records, secrets, "old").orElseThrow()));
        }
    }

    private static void assertHostCertificatesArePinned(Records records) {
        assertThat(records.all(HostRecord.TABLE))
                .hasSize(4)
                .allSatisfy(host -> {
                    String serial = host.value().activeSerial().orElseThrow();
                    assertThat(records.find(CertificateRecord.TABLE, serial).orElseThrow().sha256())
                            .hasSize(64);
                });
    }

    private static Map<String, String> texts(MaterialCopy material) {
        var digests = new TreeMap<String, String>();
        material.files().forEach((name, it) -> digests.put(name, Digests.sha256Hex(it.reveal())));
        return digests;
    }

    private static ExportedSnapshot exportedSnapshot(String release) throws IOException {
        var found = new TreeMap<String, Secret>();
        try (var in = Files.newInputStream(Releases.file(release, "lab/etcd.snapshot"))) {
            ExportedSnapshot.read(
                    release,
                    in,
                    PASSPHRASE,
                    new ExportedSnapshot.Reader() {
                        @Override
                        public void files(Map<String, Secret> files) {
                            found.putAll(files);
                        }

                        @Override
                        public void snapshot(InputStream content) throws IOException {
                            assertThat(Digests.sha256Hex(content.readAllBytes()))
                                    .isEqualTo(
                                            ExportedSnapshot.of(found)
                                                    .snapshot()
                                                    .content()
                                                    .sha256());
                        }
                    });
        }
        return ExportedSnapshot.of(found);
    }

    /** An operator may take the backup for a rollback with the new command. */
    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void aBackupOfAnOldStateKeepsItsFormat(String release) throws Exception {
        Manifest manifest = unpack(release);
        var sources =
                new Backup.Sources(
                        directory.resolve("controller.yaml"),
                        directory.resolve("controller.key"),
                        directory,
                        List.of());
        Path backup = directory.resolve("new.backup");

        Backup.run(
                sources,
                backup,
                PASSPHRASE,
                "test",
                Clock.fixed(manifest.takenAt(), ZoneOffset.UTC));

        assertThat(unpack(backup, directory.resolve("again")).epoch()).isEqualTo(manifest.epoch());
        try (var connection =
                        DriverManager.getConnection(
                                "jdbc:sqlite:" + directory + "/again/state.db");
                var statement = connection.createStatement();
                var format = statement.executeQuery("PRAGMA user_version")) {
            assertThat(format.getString(1))
                    .isEqualTo(Files.readString(Releases.file(release, "state-format")).strip());
        }
    }
}
