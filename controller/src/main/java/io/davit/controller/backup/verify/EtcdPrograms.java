package io.davit.controller.backup.verify;

import io.davit.common.AtomicFiles;
import io.davit.controller.cluster.snapshot.Snapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Has etcd's release for this machine, in the version that a snapshot was taken with. */
@FunctionalInterface
public interface EtcdPrograms {

    /** Those of a release; the last is there since 3.5. */
    Set<String> NAMES = Set.of("etcd", "etcdctl", "etcdutl");

    /**
     * The published archive, held to its checksum.
     *
     * @throws IOException saying why it cannot be had
     */
    Path archive(Snapshot snapshot) throws IOException, InterruptedException;

    /** This machine's architecture, as etcd's releases call it. */
    static String arch() {
        return System.getProperty("os.arch", "").equals("aarch64") ? "arm64" : "amd64";
    }

    /** Unpacks the programs of an archive. */
    static void unpack(Path archive, Path folder) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(archive));
                var tar = new TarArchiveInputStream(new GZIPInputStream(in))) {
            for (TarArchiveEntry entry = tar.getNextEntry();
                    entry != null;
                    entry = tar.getNextEntry()) {
                String name = entry.getName().replaceFirst(".*/", "");
                if (entry.isFile() && NAMES.contains(name)) {
                    Path program = folder.resolve(name);
                    Files.copy(tar, program);
                    Files.setPosixFilePermissions(program, AtomicFiles.permissions(0700));
                }
            }
        }
    }
}
