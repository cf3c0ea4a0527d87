package io.davit.agent.step.download;

import io.davit.agent.profile.Artifact.Member;
import io.davit.common.TarReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Takes known members out of a tar.gz, by name. An archive with an absolute name or a name with
 * {@code ..} in it is refused whole; so is one where a wanted member is not a plain file, stands
 * there twice, carries setuid or setgid, or is too large. Everything else in it is passed over.
 */
final class ArchiveReader {

    /** etcd's programs have some 30 MiB each. */
    static final long LONGEST_MEMBER = 512L * 1024 * 1024;

    private static final long LONGEST_WHOLE = 2048L * 1024 * 1024;
    private static final int MOST_ENTRIES = 10_000;
    private static final Pattern ONE_DIRECTORY_DEEP = Pattern.compile("(\\./)?([^/]+/)?([^/]+)");

    private final List<Member> members;
    private final long longestMember;

    ArchiveReader(List<Member> members, long longestMember) {
        this.members = List.copyOf(members);
        this.longestMember = longestMember;
    }

    /**
     * Unpacks into an empty directory, each member under its own file name with mode 0755, fsynced.
     *
     * @throws IOException if the archive is refused; the directory is then of no use
     */
    void unpack(Path archive, Path into) throws IOException {
        Set<String> found = new HashSet<>();
        try (var tar = TarReader.gzip(archive, MOST_ENTRIES, LONGEST_WHOLE)) {
            while (tar.next()) {
                Optional<Member> member = wanted(tar.entry().getName());
                if (member.isPresent()) {
                    take(tar, member.get().fileName(), into, found);
                }
            }
        }
        for (Member member : members) {
            if (member.required() && !found.contains(member.fileName())) {
                throw new IOException("the archive does not contain " + member.fileName());
            }
        }
    }

    private Optional<Member> wanted(String name) {
        var matcher = ONE_DIRECTORY_DEEP.matcher(name);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String last = matcher.group(3);
        return members.stream().filter(member -> member.fileName().equals(last)).findFirst();
    }

    private void take(TarReader tar, String name, Path into, Set<String> found) throws IOException {
        if (!tar.isRegularFile()) {
            throw new IOException("the entry " + name + " is not a regular file");
        }
        tar.requireSafe(name, longestMember);
        if (!found.add(name)) {
            throw new IOException("the archive contains " + name + " twice");
        }
        Path target = into.resolve(name);
        tar.extract(target, 0755);
        try (var channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
    }
}
