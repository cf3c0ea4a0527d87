package io.davit.agent.upgrade;

import io.davit.agent.step.context.ArtifactSource;
import io.davit.agent.step.download.FileFetch;
import io.davit.agent.system.Command;
import io.davit.agent.system.HostSystem;
import io.davit.common.AtomicFiles;
import io.davit.proto.agent.v1.UpgradeAgent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's builds on this host, a folder each: {@code /opt/davit/agent/VERSION-DIGEST}. A folder
 * has such a name only when all of it is on the disk and was held to its list of SHA-256.
 */
final class InstalledBuilds {

    private static final Logger LOG = LoggerFactory.getLogger(InstalledBuilds.class);
    private static final Duration LONGEST_FETCH = Duration.ofMinutes(30);
    private static final Duration LONGEST_SYNC = Duration.ofMinutes(2);

    /** An archive unpacks to three times its size or less; it is there beside that. */
    private static final int UNPACKED = 4;

    private static final long RESERVE = 256L << 20;

    private final Path home;
    private final ArtifactSource artifacts;
    private final HostSystem system;

    InstalledBuilds(Path home, ArtifactSource artifacts, HostSystem system) {
        this.home = home;
        this.artifacts = artifacts;
        this.system = system;
    }

    /** A build that was left here by the version before, or by an order that came too early. */
    boolean has(UpgradeAgent order) throws IOException {
        Path tree = home.resolve(order.getBuild());
        if (!Files.isDirectory(tree, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try {
            BuildReader.verify(tree, order.getVersion(), order.getBuild());
            return true;
        } catch (IOException e) {
            LOG.warn(
                    "not using the installed copy of build {}: {}",
                    order.getBuild(),
                    e.getMessage());
            AtomicFiles.deleteTree(tree);
            return false;
        }
    }

    /**
     * Fetches a build, and puts it in place once it is held to all that the order says.
     *
     * @param tell hears what is being done
     */
    void bring(UpgradeAgent order, Consumer<String> tell)
            throws RefusedException, IOException, InterruptedException {
        needRoom(order);
        unpack(order, fetch(order, tell), tell);
    }

    private void needRoom(UpgradeAgent order) throws RefusedException, IOException {
        long needed = UNPACKED * order.getSizeBytes() + RESERVE;
        long free = Files.getFileStore(home).getUsableSpace();
        if (free < needed) {
            throw new RefusedException(
                    "no_room",
                    "%d MiB are free in %s, but %d MiB are needed"
                            .formatted(free >> 20, home, needed >> 20),
                    "free up space there, then run `davit agents upgrade` again");
        }
    }

    private Path fetch(UpgradeAgent order, Consumer<String> tell)
            throws RefusedException, IOException, InterruptedException {
        Path part = home.resolve(".part-" + order.getSha256());
        try (Stream<Path> others = Files.list(home)) {
            for (Path other : others.toList()) {
                if (other.getFileName().toString().startsWith(".part-") && !other.equals(part)) {
                    Files.delete(other);
                }
            }
        }
        long until = system.clock().nanoTime() + LONGEST_FETCH.toNanos();
        var patience =
                new FileFetch.Patience() {
                    @Override
                    public boolean overdue() {
                        return system.clock().nanoTime() - until > 0;
                    }

                    @Override
                    public void pause(Duration duration) throws InterruptedException {
                        system.clock().sleep(duration);
                    }

                    @Override
                    public void progress(String doing) {
                        tell.accept(doing);
                    }
                };
        return switch (new FileFetch(artifacts, order.getSha256(), order.getSizeBytes(), patience)
                .into(part)) {
            case FileFetch.Fetched() -> part;
            case FileFetch.Overdue(String got) ->
                    throw new RefusedException(
                            "busy",
                            "the download of the new agent timed out: %s in %d min"
                                    .formatted(got, LONGEST_FETCH.toMinutes()));
            case FileFetch.BrokeOff(String cause) ->
                    throw new RefusedException("busy", "cannot download the build: " + cause);
            case FileFetch.Wrong(String actual) ->
                    throw new RefusedException(
                            "not_valid",
                            "the SHA-256 of the download is %s; expected %s"
                                    .formatted(actual, order.getSha256()),
                            "import the agent archive again with `davit agents import` on the"
                                    + " controller host");
        };
    }

    private void unpack(UpgradeAgent order, Path archive, Consumer<String> tell)
            throws RefusedException, IOException, InterruptedException {
        tell.accept("unpacking");
        Path fresh = home.resolve(".new");
        AtomicFiles.deleteTree(fresh);
        Files.createDirectory(fresh);
        try {
            BuildReader.unpack(archive, fresh);
            BuildReader.verify(fresh, order.getVersion(), order.getBuild());
        } catch (IOException e) {
            AtomicFiles.deleteTree(fresh);
            Files.deleteIfExists(archive);
            throw new RefusedException(
                    "not_valid",
                    "cannot use the archive of build %s: %s"
                            .formatted(order.getBuild(), e.getMessage()),
                    "import a different archive on the controller host");
        }
        // all files of the tree at once; one by one would be hundreds of waits for the disk
        var synced =
                system.processes().run(Command.of(LONGEST_SYNC, "sync", "-f", fresh.toString()));
        if (!synced.ok()) {
            throw new IOException("cannot flush the new agent's files to disk: " + synced.cause());
        }
        Files.move(fresh, home.resolve(order.getBuild()), StandardCopyOption.ATOMIC_MOVE);
        Files.delete(archive);
        AtomicFiles.syncDirectory(home);
    }
}
