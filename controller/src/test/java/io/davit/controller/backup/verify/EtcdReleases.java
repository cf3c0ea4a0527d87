package io.davit.controller.backup.verify;

import io.davit.common.HostNeeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Releases of etcd to try with: a stand-in of a few lines, and what the lab has fetched. */
final class EtcdReleases {

    static final Path STAND_IN = Path.of("stand-in");

    /**
     * As far as a trial sees etcd: it takes no file without a database (bbolt's magic number), and
     * answers when it serves.
     */
    private static final Map<String, String> SCRIPTS =
            Map.of(
                    "etcdutl",
                    """
                    #!/bin/sh
                    [ "$1 $2 $3 $4" = "snapshot restore snapshot.db --data-dir=/proc/self/cwd/data" ] || exit 9
                    od -An -tx4 -j16 -N4 snapshot.db | grep -q ed0cdaed || { echo "invalid database" >&2; exit 1; }
                    mkdir data
                    """,
                    "etcd",
                    """
                    #!/bin/sh
                    [ -d data ] && : >clients:0 && exec sleep 60
                    """,
                    "etcdctl",
                    """
                    #!/bin/sh
                    [ -e clients:0 ] || { echo "Error: context deadline exceeded" >&2; exit 1; }
                    echo '{"header":{"revision":6},"kvs":[{"key":"L2Jvb3RzdHJhcC8wMTIzNDU2Nzg5YWI="}],"count":3}'
                    """);

    private EtcdReleases() {}

    static Stream<Path> all() throws IOException {
        var found = new ArrayList<>(List.of(STAND_IN));
        Path lab =
                Path.of(System.getenv().getOrDefault("DAVIT_LAB", "/var/lib/davit-lab"))
                        .resolve("artifacts");
        if (Files.isDirectory(lab)) {
            try (var files = Files.walk(lab, 3)) {
                files.filter(file -> file.endsWith("etcd") && Files.isExecutable(file))
                        .filter(file -> file.toString().contains("-" + HostNeeds.arch()))
                        .map(Path::getParent)
                        .forEach(found::add);
            }
        }
        return found.stream();
    }

    /** As published. */
    static Path archive(Path release, Path directory) throws IOException {
        Path archive = directory.resolve(release.getFileName() + ".tar.gz");
        if (Files.exists(archive)) {
            return archive;
        }
        try (var tar = new TarArchiveOutputStream(new Fast(archive))) {
            for (String name : List.of("README.md", "etcd", "etcdctl", "etcdutl")) {
                byte[] content =
                        release.equals(STAND_IN)
                                ? SCRIPTS.getOrDefault(name, "").getBytes(StandardCharsets.UTF_8)
                                : Files.exists(release.resolve(name))
                                        ? Files.readAllBytes(release.resolve(name))
                                        : new byte[0];
                if (content.length > 0) {
                    var entry = new TarArchiveEntry("etcd-v3-linux/" + name);
                    entry.setSize(content.length);
                    tar.putArchiveEntry(entry);
                    tar.write(content);
                    tar.closeArchiveEntry();
                }
            }
        }
        return archive;
    }

    /** Without compression. */
    private static final class Fast extends GZIPOutputStream {
        Fast(Path file) throws IOException {
            super(Files.newOutputStream(file));
            def.setLevel(0);
        }
    }
}
