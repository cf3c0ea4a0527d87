package io.davit.agent.upgrade;

import io.davit.agent.system.FileDigest;
import io.davit.common.AtomicFiles;
import io.davit.common.DavitVersion;
import io.davit.common.Digests;
import io.davit.common.Names;
import io.davit.common.TarReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/**
 * Unpacks a build of the agent and holds it to its own list of contents.
 *
 * <ol>
 *   <li>An archive has plain files and directories with these names and no others: {@code
 *       SHA256SUMS}, {@code VERSION}, {@code LICENSE}, {@code bin/davit-agent}, {@code
 *       lib/NAME.jar}, {@code lib/agent.aot}, and what is below {@code runtime/}. One with a link,
 *       a device, setuid or setgid, a name twice, or too much of anything is refused whole.
 *   <li>Modes are 0755 or 0644, owners this process'. Times are kept, since Java uses what was
 *       recorded of a start only while no jar is newer.
 *   <li>{@code SHA256SUMS} must name every file, each with its digest; its own digest is in the
 *       build's name.
 * </ol>
 */
final class BuildReader {

    private static final long LONGEST_MEMBER = 256L * 1024 * 1024;
    private static final long LONGEST_WHOLE = 1024L * 1024 * 1024;
    private static final int MOST_ENTRIES = 5_000;
    private static final String SUMS = "SHA256SUMS";
    private static final Pattern FILE =
            Pattern.compile(
                    "SHA256SUMS|VERSION|LICENSE|bin/davit-agent|lib/agent\\.aot"
                            + "|lib/[A-Za-z0-9][A-Za-z0-9._+-]{0,127}\\.jar"
                            + "|runtime(/[A-Za-z0-9_][A-Za-z0-9._+$-]{0,127}){1,8}");
    private static final Pattern DIRECTORY =
            Pattern.compile("bin|lib|runtime(/[A-Za-z0-9_][A-Za-z0-9._+$-]{0,127}){0,7}");
    private static final Pattern SUM = Pattern.compile("([0-9a-f]{64}) [ *](.{1,1100})");

    private BuildReader() {}

    /**
     * Unpacks into an empty directory.
     *
     * @throws IOException if the archive is refused; the directory is then of no use
     */
    static void unpack(Path archive, Path into) throws IOException {
        var directories = new LinkedHashMap<Path, FileTime>();
        var names = new TreeSet<String>();
        try (var tar = TarReader.gzip(archive, MOST_ENTRIES, LONGEST_WHOLE)) {
            while (tar.next()) {
                TarArchiveEntry entry = tar.entry();
                String name = name(tar);
                if (name.isEmpty()) {
                    directories.put(into, entry.getLastModifiedTime());
                    continue;
                }
                if (!names.add(name)) {
                    throw new IOException("the archive contains " + name + " twice");
                }
                Path target = into.resolve(name);
                if (entry.isDirectory()) {
                    Files.createDirectories(target);
                    directories.put(target, entry.getLastModifiedTime());
                } else {
                    Files.createDirectories(target.getParent());
                    tar.extract(target, (entry.getMode() & 0100) != 0 ? 0755 : 0644);
                    Files.setLastModifiedTime(target, entry.getLastModifiedTime());
                }
            }
        }
        for (var directory : directories.entrySet()) {
            Files.setPosixFilePermissions(directory.getKey(), AtomicFiles.permissions(0755));
            Files.setLastModifiedTime(directory.getKey(), directory.getValue());
        }
    }

    private static String name(TarReader tar) throws IOException {
        String name = tar.entry().getName().replaceFirst("^\\./", "").replaceFirst("/$", "");
        if (!tar.isRegularFile() && !tar.isDirectory()) {
            throw new IOException(
                    "the entry %s is neither a regular file nor a directory"
                            .formatted(Names.printable(name)));
        }
        tar.requireSafe(name, LONGEST_MEMBER);
        boolean known =
                tar.isDirectory()
                        ? name.isEmpty() || name.equals(".") || DIRECTORY.matcher(name).matches()
                        : FILE.matcher(name).matches();
        if (!known) {
            throw new IOException("the archive has an unexpected entry: " + safe(name));
        }
        return name.equals(".") ? "" : name;
    }

    private static String safe(String name) {
        String shown = name.replaceAll("[^A-Za-z0-9._/+-]", "?");
        return shown.length() > 100 ? shown.substring(0, 100) + "…" : shown;
    }

    /**
     * Holds what lies in a directory to its SHA256SUMS and to what it should be.
     *
     * @throws IOException if it differs; the message says in what
     */
    static void verify(Path tree, String version, String build) throws IOException {
        Path sums = tree.resolve(SUMS);
        if (!Files.isRegularFile(sums, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException("the archive does not contain " + SUMS);
        }
        String actual = DavitVersion.build(version, Digests.sha256Hex(sums));
        if (!actual.equals(build)) {
            throw new IOException("the archive contains build " + actual + "; expected " + build);
        }
        Map<String, String> wanted = sums(sums);
        for (String needed : List.of("VERSION", "bin/davit-agent", "lib/davit-agent.jar")) {
            if (!wanted.containsKey(needed)) {
                throw new IOException("the archive does not contain " + needed);
            }
        }
        var there = files(tree);
        there.remove(SUMS);
        if (!there.equals(wanted.keySet())) {
            var difference = new TreeSet<>(there);
            difference.removeAll(wanted.keySet());
            var missing = new TreeSet<>(wanted.keySet());
            missing.removeAll(there);
            throw new IOException(
                    "the files differ from the list in SHA256SUMS: "
                            + Stream.concat(
                                            difference.stream()
                                                    .map(name -> safe(name) + " unlisted"),
                                            missing.stream().map(name -> safe(name) + " missing"))
                                    .limit(3)
                                    .toList()
                            + (difference.size() + missing.size() > 3 ? " …" : ""));
        }
        for (var file : wanted.entrySet()) {
            if (!FileDigest.of(tree.resolve(file.getKey())).equals(file.getValue())) {
                throw new IOException(
                        "the file %s does not match its checksum in SHA256SUMS"
                                .formatted(file.getKey()));
            }
        }
        String says = Files.readString(tree.resolve("VERSION"), StandardCharsets.US_ASCII).strip();
        if (!says.equals(version)) {
            throw new IOException(
                    "the file VERSION contains " + safe(says) + "; expected " + version);
        }
    }

    private static Map<String, String> sums(Path file) throws IOException {
        var sums = new TreeMap<String, String>();
        int number = 0;
        for (String line : Files.readAllLines(file, StandardCharsets.US_ASCII)) {
            number++;
            var matcher = SUM.matcher(line);
            if (!matcher.matches() || !FILE.matcher(matcher.group(2)).matches()) {
                throw new IOException(
                        "line %d of SHA256SUMS is \"%s\"; expected a SHA-256 checksum, two spaces, and a file name that is allowed in an agent archive"
                                .formatted(number, Names.printable(line)));
            }
            sums.put(matcher.group(2), matcher.group(1));
        }
        return sums;
    }

    /** Names of all that is no directory; a package has links among its legal notices. */
    private static Set<String> files(Path tree) throws IOException {
        var files = new TreeSet<String>();
        try (Stream<Path> found =
                Files.find(tree, Integer.MAX_VALUE, (_, it) -> !it.isDirectory())) {
            found.forEach(file -> files.add(tree.relativize(file).toString()));
        } catch (UncheckedIOException e) {
            throw new IOException("cannot read the archive: " + e.getMessage(), e);
        }
        return files;
    }
}
