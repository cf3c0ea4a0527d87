package io.davit.controller.backup.archive;

import io.davit.common.Secret;
import io.davit.common.SizeLimit;
import io.davit.controller.cluster.credentials.EscrowImport;
import io.davit.controller.cluster.credentials.MaterialCopy;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.state.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a controller needs to take back a snapshot that was exported, by itself or by another one.
 *
 * @param snapshot as it is held from then on
 * @param material of its cluster
 */
public record ExportedSnapshot(Snapshot snapshot, MaterialCopy material) {

    private static final SizeLimit FILE_LIMIT = SizeLimit.mebibytes(8);

    /** Sees what is in an exported file. */
    public interface Reader {

        /** All that lies beside the snapshot, by name; comes first. */
        void files(Map<String, Secret> files) throws IOException;

        /** The snapshot, as etcd wrote it. */
        void snapshot(InputStream content) throws IOException;
    }

    /**
     * Shows what is in a file. What was seen is to be trusted only when this returns.
     *
     * @param file its name, for people
     * @param stored closed by the caller
     * @throws IOException if the passphrase is not its, or it is damaged, or no exported snapshot
     */
    public static void read(String file, InputStream stored, Passphrase passphrase, Reader reader)
            throws IOException {
        var files = new TreeMap<String, Secret>();
        BackupFile.read(
                file,
                stored,
                passphrase,
                (name, content) -> {
                    if (name.equals(SnapshotExport.SNAPSHOT)) {
                        reader.files(files);
                        reader.snapshot(content);
                    } else {
                        files.put(name, Secret.of(FILE_LIMIT.read(content, name)));
                    }
                });
    }

    /** The cluster's spec as it was then. */
    public static Optional<Secret> spec(Map<String, Secret> files) {
        return Optional.ofNullable(files.get(SnapshotExport.SPEC));
    }

    /**
     * Makes sense of the files beside a snapshot.
     *
     * @throws IOException if they are not what an export writes
     */
    public static ExportedSnapshot of(Map<String, Secret> files) throws IOException {
        var manifest = Optional.ofNullable(files.get(SnapshotManifest.NAME));
        var spec = spec(files);
        if (manifest.isEmpty() || spec.isEmpty()) {
            throw new IOException("it is not a snapshot exported by Davit");
        }
        try {
            var material = below(files, SnapshotExport.MATERIAL);
            return new ExportedSnapshot(
                    SnapshotManifest.parse(manifest.get().revealText())
                            .held(spec.get().revealText()),
                    material.isEmpty()
                            ? EscrowImport.read(below(files, "escrow/"))
                            : MaterialCopy.read(material));
        } catch (StoreException e) {
            throw new IOException("its keys cannot be read: " + e.getMessage(), e);
        }
    }

    private static Map<String, Secret> below(Map<String, Secret> files, String folder) {
        var found = new TreeMap<String, Secret>();
        files.forEach((name, content) -> {
            if (name.startsWith(folder)) {
                found.put(name.substring(folder.length()), content);
            }
        });
        return found;
    }
}
