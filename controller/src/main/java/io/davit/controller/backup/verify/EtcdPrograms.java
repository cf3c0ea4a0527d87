package io.davit.controller.backup.verify;

import io.davit.common.TarReader;
import io.davit.controller.cluster.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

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

    /** Unpacks the programs of an archive. */
    static void unpack(Path archive, Path folder) throws IOException {
        try (var tar = TarReader.gzip(archive, 10_000, 2048L << 20)) {
            while (tar.next()) {
                String name = tar.entry().getName().replaceFirst(".*/", "");
                if (tar.isRegularFile() && NAMES.contains(name)) {
                    tar.extract(folder.resolve(name), 0700);
                }
            }
        }
    }
}
