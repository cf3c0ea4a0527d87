package io.davit.agent.step.download;

import io.davit.agent.journal.Ledger.ArtifactEntry;
import io.davit.agent.observe.PlacedArtifact;
import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Artifact;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.HostFiles;
import io.davit.common.AtomicFiles;
import io.davit.common.Names;
import io.davit.proto.agent.v1.EnsureArtifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The files of an artifact, in a directory of their own: 1. fetched and verified under a part name;
 * 2. unpacked or moved into a directory that gets its final name, the SHA-256 of the published
 * file, last: what stands under such a name is whole. Nothing points there yet.
 */
public final class ArtifactContent {

    /** Kept free beside twice the artifact. */
    private static final long RESERVE = 512L * 1024 * 1024;

    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern VERSION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.+_-]{0,63}");

    private final String arch;

    public ArtifactContent(String arch) {
        this.arch = arch;
    }

    /**
     * The artifact that is meant.
     *
     * @throws StepEnded if the role has none of this name, or what is said of it cannot be
     */
    public Artifact artifact(EnsureArtifact ensure, Profile profile) throws StepEnded {
        Artifact artifact =
                profile.artifact(ensure.getArtifact())
                        .orElseThrow(() ->
                                StepEnded.refused(
                                        "cannot fetch \"%s\": role %s has no such artifact"
                                                .formatted(
                                                        Names.printable(ensure.getArtifact()),
                                                        profile.role())));
        judge(ensure, artifact);
        return artifact;
    }

    private void judge(EnsureArtifact ensure, Artifact artifact) throws StepEnded {
        String cannot = "cannot fetch " + artifact.name() + ": ";
        if (!SHA256.matcher(ensure.getSha256()).matches()) {
            throw StepEnded.failed(cannot + "its SHA-256 is not 64 lower-case hex digits");
        }
        if (!VERSION.matcher(ensure.getVersion()).matches()) {
            throw StepEnded.failed(
                    cannot + "invalid version \"" + Names.printable(ensure.getVersion()) + "\"");
        }
        if (!ensure.getArch().equals(arch)) {
            throw StepEnded.failed(
                    "%sthe file is for %s, but this host is %s"
                            .formatted(cannot, Names.printable(ensure.getArch()), arch));
        }
        if (ensure.getSizeBytes() <= 0 || ensure.getSizeBytes() > 8L * 1024 * 1024 * 1024) {
            throw StepEnded.failed(cannot + "invalid size " + ensure.getSizeBytes());
        }
        if (artifact.form() instanceof Artifact.Copied copied
                && !ensure.getFileName().matches(copied.fileNamePattern())) {
            throw StepEnded.failed(
                    cannot + "invalid file name \"" + Names.printable(ensure.getFileName()) + "\"");
        }
    }

    /** Room for the file and what is unpacked of it. */
    public void needRoom(EnsureArtifact ensure, ReadOnlyHost host) throws StepEnded, IOException {
        needSpace(ensure, PlacedArtifact.DIRECTORY, 2 * ensure.getSizeBytes(), host);
    }

    public static void needSpace(
            EnsureArtifact ensure, String directory, long bytes, ReadOnlyHost host)
            throws StepEnded, IOException {
        long free = host.freeBytes(directory);
        if (free < bytes + RESERVE) {
            throw StepEnded.blocked(
                    "cannot fetch %s %s: %d MiB are free in %s, but %d MiB are needed"
                            .formatted(
                                    ensure.getArtifact(),
                                    ensure.getVersion(),
                                    free >> 20,
                                    directory,
                                    (bytes + RESERVE) >> 20),
                    "free up space there, or add a larger disk");
        }
    }

    /**
     * Makes all of them be there, whole.
     *
     * @return the directory
     */
    public String bring(EnsureArtifact ensure, Artifact artifact, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        HostFiles files = work.system().files();
        files.makeOwnDirectories(PlacedArtifact.DIRECTORY, 0755);
        String directory = PlacedArtifact.directory(ensure.getSha256());
        for (ArtifactEntry entry : work.ledger().artifacts().values()) {
            if (entry.sha256().equals(ensure.getSha256())
                    && !isWhole(entry, directory, work.host())) {
                files.deleteFlatDirectory(directory);
            }
        }
        if (files.status(directory).isEmpty()) {
            Path part = new ArtifactFetch(ensure, work).fetch();
            unpack(ensure, artifact, part, directory, files);
        }
        return directory;
    }

    /**
     * What the ledger keeps of it.
     *
     * @param digests SHA-256 by file name
     * @param previous SHA-256 of the artifact before or after it, or empty
     */
    public static ArtifactEntry entry(
            EnsureArtifact ensure, SortedMap<String, String> digests, String previous) {
        return new ArtifactEntry(
                ensure.getVersion(), ensure.getSha256(), ensure.getFileName(), digests, previous);
    }

    /** All that the ledger knows of it stands there as it was unpacked. */
    public static boolean isWhole(ArtifactEntry entry, String directory, ReadOnlyHost host)
            throws IOException {
        for (var file : entry.files().entrySet()) {
            String path = directory + "/" + file.getKey();
            var status = host.status(path);
            if (status.isEmpty()
                    || !status.get().isFile()
                    || !host.digest(path).equals(Optional.of(file.getValue()))) {
                return false;
            }
        }
        return true;
    }

    /** The names in the directory with their SHA-256. */
    public static SortedMap<String, String> digests(String directory, ReadOnlyHost host)
            throws IOException {
        var digests = new TreeMap<String, String>();
        for (String name : host.list(directory)) {
            digests.put(name, host.digest(directory + "/" + name).orElse(""));
        }
        return digests;
    }

    private static void unpack(
            EnsureArtifact ensure, Artifact artifact, Path part, String directory, HostFiles files)
            throws StepEnded, IOException {
        String fresh = PlacedArtifact.DIRECTORY + "/.unpack-" + ensure.getSha256();
        files.deleteFlatDirectory(fresh);
        files.makeOwnDirectories(fresh, 0755);
        switch (artifact.form()) {
            case Artifact.Archive archive -> {
                try {
                    new ArchiveReader(archive.members(), ArchiveReader.LONGEST_MEMBER)
                            .unpack(part, files.resolve(fresh));
                } catch (IOException e) {
                    files.deleteFlatDirectory(fresh);
                    Files.deleteIfExists(part);
                    throw StepEnded.failed(
                            "cannot unpack %s %s: %s"
                                    .formatted(
                                            ensure.getArtifact(),
                                            ensure.getVersion(),
                                            e.getMessage()));
                }
            }
            case Artifact.Program program ->
                    moveInto(part, files.resolve(fresh).resolve(program.fileName()), 0755);
            case Artifact.Copied _ ->
                    moveInto(part, files.resolve(fresh).resolve(ensure.getFileName()), 0644);
        }
        AtomicFiles.syncDirectory(files.resolve(fresh));
        files.rename(fresh, directory);

        Files.deleteIfExists(part);
    }

    private static void moveInto(Path part, Path target, int mode) throws IOException {
        Files.setPosixFilePermissions(part, AtomicFiles.permissions(mode));
        Files.move(part, target);
    }

    /** Everything that is neither an artifact's current content nor the one before or after it. */
    public static void forgetOld(StepContext work) throws IOException {
        var kept = new ArrayList<String>();
        work.ledger()
                .artifacts()
                .values()
                .forEach(entry -> {
                    kept.add(entry.sha256());
                    kept.add(entry.previous());
                });
        HostFiles files = work.system().files();
        for (String name : files.list(PlacedArtifact.DIRECTORY)) {
            if (SHA256.matcher(name).matches() && !kept.contains(name)) {
                files.deleteFlatDirectory(PlacedArtifact.directory(name));
            }
        }
    }
}
