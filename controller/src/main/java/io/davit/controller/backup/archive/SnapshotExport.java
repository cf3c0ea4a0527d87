package io.davit.controller.backup.archive;

import io.davit.common.Secret;
import io.davit.controller.cluster.credentials.Escrow;
import io.davit.controller.cluster.credentials.MaterialCopy;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.state.files.NewFile;
import io.davit.controller.state.store.Json;
import io.davit.controller.state.store.KeyFile;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.SqliteStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a snapshot of etcd, with all that is needed to restore it by hand or by another
 * controller, into one encrypted file. The snapshot is opened as it is written, so that it is plain
 * nowhere; a chunk that was changed ends all of it.
 */
public final class SnapshotExport {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotExport.class);

    static final String SPEC = "spec.yaml";
    static final String SNAPSHOT = "snapshot.db";

    /** Below it lies what only a controller reads. */
    static final String MATERIAL = "escrow/davit/";

    private static final Map<String, String> FILES =
            Map.of(
                    SPEC,
                    "the cluster's last applied spec at the time of the snapshot, including"
                            + " networks and hosts",
                    SNAPSHOT,
                    "the etcd snapshot, for etcdutl snapshot restore (etcdctl before etcd 3.5)",
                    "escrow/k3s/token",
                    "the server token, which K3s needs to decrypt its bootstrap data",
                    "escrow/k3s/agent-token",
                    "the agent token, which workers use to join",
                    "escrow/k3s/tls",
                    "the K3s CAs and keys, laid out as in server/tls on a server",
                    "escrow/etcd",
                    "the CAs for etcd's server, client and peer certificates",
                    "escrow/davit",
                    "the same secrets with all earlier versions, for davit etcd import");

    private final Path state;
    private final Reads reads;
    private final SealedSecrets secrets;
    private final String version;
    private final Clock clock;
    private final SecureRandom random;

    /**
     * Exports those of one state.
     *
     * @param state its directory
     * @param reads of it, or of a copy of it
     * @param version of this Davit
     */
    public SnapshotExport(
            Path state,
            Reads reads,
            SealedSecrets secrets,
            String version,
            Clock clock,
            SecureRandom random) {
        this.state = state;
        this.reads = reads;
        this.secrets = secrets;
        this.version = version;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Writes one on this host, whether the controller runs or not: its state is copied, and read
     * with the key of this host, as a backup does.
     *
     * @param target must not exist
     * @return what it is of
     * @throws IOException naming what cannot be read or written
     */
    public static Snapshot run(
            Path state,
            Path keyFile,
            String name,
            Path target,
            Passphrase passphrase,
            String version,
            Clock clock)
            throws IOException {
        try (var copy = StateCopy.of(state, clock)) {
            var random = new SecureRandom();
            var secrets = new SealedSecrets(KeyFile.read(keyFile, random));
            try (SqliteStore store = SqliteStore.open(copy.file())) {
                var records = new Records(store);
                var snapshot =
                        Snapshots.find(records, name)
                                .orElseThrow(() ->
                                        new IOException(
                                                "cannot export snapshot %s: this controller has no snapshot with that name"
                                                        .formatted(name)));
                var export = new SnapshotExport(state, records, secrets, version, clock, random);
                BackupFile.write(target, passphrase, export.entries(snapshot), random);
                return snapshot;
            }
        }
    }

    /**
     * What a file of it has, to be written wherever it is to be.
     *
     * @throws IOException if it cannot be read
     */
    public NewFile.Writing content(Snapshot snapshot, Passphrase passphrase) throws IOException {
        var entries = entries(snapshot);
        return out -> BackupFile.encrypt(out, passphrase, entries, random);
    }

    /**
     * Whether a file is an exported snapshot of exactly this cluster, not of another one that has
     * its name. Only its beginning is read.
     *
     * @param file closed by the caller
     */
    public boolean isOf(String cluster, InputStream file, Passphrase passphrase) {
        try {
            String text = BackupFile.first(file, passphrase, SnapshotManifest.LONGEST);
            String found = SnapshotManifest.parse(text).clusterId();
            return MaterialCopy.of(reads, secrets, cluster)
                    .filter(material -> material.cluster().equals(found))
                    .isPresent();
        } catch (IOException e) {
            LOG.info(
                    "ignoring a file that is named like a snapshot of {} but is not one: {}",
                    cluster,
                    e.getMessage());
            return false;
        }
    }

    private List<BackupFile.Entry> entries(Snapshot snapshot) throws IOException {
        // before anything is written: is it there, and does it open?
        Snapshots.open(state, reads, secrets, snapshot).close();
        String cluster = snapshot.cluster();
        var escrow = Escrow.files(reads, secrets, cluster);
        var material = MaterialCopy.of(reads, secrets, cluster);
        if (escrow.isEmpty() || material.isEmpty()) {
            throw new IOException(
                    "cannot export snapshot %s: this controller has no keys for cluster %s"
                            .formatted(snapshot.name(), cluster));
        }
        var manifest =
                SnapshotManifest.of(
                        snapshot, material.get().cluster(), version, clock.instant(), FILES);
        var entries = new ArrayList<BackupFile.Entry>();
        entries.add(text(SnapshotManifest.NAME, new Json().write(manifest) + "\n"));
        entries.add(text(SPEC, snapshot.origin().specYaml()));
        escrow.get()
                .forEach((name, content) ->
                        entries.add(new BackupFile.InMemory("escrow/" + name, content)));
        material.get()
                .files()
                .forEach((name, content) ->
                        entries.add(new BackupFile.InMemory(MATERIAL + name, content)));
        entries.add(
                new BackupFile.Streamed(
                        SNAPSHOT,
                        snapshot.content().sizeBytes(),
                        () -> Snapshots.open(state, reads, secrets, snapshot)));
        return entries;
    }

    private static BackupFile.Entry text(String name, String content) {
        return new BackupFile.InMemory(name, Secret.ofText(content));
    }
}
