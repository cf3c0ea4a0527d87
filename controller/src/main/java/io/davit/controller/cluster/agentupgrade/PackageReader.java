package io.davit.controller.cluster.agentupgrade;

import io.davit.common.DavitVersion;
import io.davit.common.Digests;
import io.davit.common.Names;
import io.davit.common.SizeLimit;
import io.davit.common.TarReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads from an archive what it is: its version, its build, and for which machines its Java runtime
 * was made. Nothing is unpacked; agents hold it to its own list of contents.
 */
final class PackageReader {

    private static final int MOST_ENTRIES = 5_000;
    private static final long LONGEST_WHOLE = 1024L << 20;
    private static final SizeLimit SUMS = SizeLimit.mebibytes(2);
    private static final int ELF_HEAD = 20;
    private static final byte[] ELF = {0x7f, 'E', 'L', 'F'};
    private static final int AMD64 = 0x3e;
    private static final int ARM64 = 0xb7;

    private String version = "";
    private String sums = "";
    private String arch = "";

    private PackageReader() {}

    /**
     * Reads the whole archive.
     *
     * @throws IOException if it is none of an agent; the message says why
     */
    static AgentPackage read(Path file, boolean own) throws IOException {
        var reader = new PackageReader();
        try (var tar = TarReader.gzip(file, MOST_ENTRIES, LONGEST_WHOLE)) {
            while (tar.next()) {
                reader.take(tar.entry().getName().replaceFirst("^\\./", ""), tar.content());
            }
        }
        return reader.is(file, own);
    }

    private void take(String name, InputStream in) throws IOException {
        switch (name) {
            case "VERSION" -> version = new SizeLimit(100).readText(in, name).strip();
            case "SHA256SUMS" -> sums = Digests.sha256Hex(SUMS.read(in, name));
            case "runtime/bin/java" -> arch = arch(in.readNBytes(ELF_HEAD));
            default -> {
                // looked at by the agents
            }
        }
    }

    /** By the machine in the ELF header (elf(5), e_machine). */
    private static String arch(byte[] head) {
        boolean elf =
                head.length == ELF_HEAD
                        && head[0] == ELF[0]
                        && head[1] == ELF[1]
                        && head[2] == ELF[2]
                        && head[3] == ELF[3];
        if (!elf) {
            return "";
        }
        return switch (head[18] & 0xff) {
            case AMD64 -> "amd64";
            case ARM64 -> "arm64";
            default -> "";
        };
    }

    private AgentPackage is(Path file, boolean own) throws IOException {
        if (DavitVersion.parse(version).isEmpty()) {
            throw new IOException(
                    version.isEmpty()
                            ? "it has no VERSION file"
                            : "its VERSION file contains \"%s\"; expected a version such as 0.2.1"
                                    .formatted(Names.printable(version)));
        }
        if (sums.isEmpty()) {
            throw new IOException("it has no SHA256SUMS file");
        }
        if (arch.isEmpty()) {
            throw new IOException(
                    "its runtime/bin/java is not a Linux executable for amd64 or arm64");
        }
        return new AgentPackage(
                version,
                DavitVersion.build(version, sums),
                arch,
                Digests.sha256Hex(file),
                Files.size(file),
                own);
    }
}
