package io.davit.agent.health;

import io.davit.agent.profile.UserData;
import io.davit.agent.system.FileView;
import io.davit.agent.system.HostClock;
import io.davit.agent.system.HostFiles;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.common.ProbeDetails.LocalPath.Kind;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the user data on this host by reading its disk, without the Kubernetes API. */
public final class LocalData {

    private static final int PAGE_SIZE = 100;

    private LocalData() {}

    /** Returns the paths that survive a removal unless the step asks to erase volumes. */
    public static List<String> volumes(UserData places, FileView files) throws IOException {
        return entries(places.volumes(), files);
    }

    private static List<String> entries(List<UserData.Area> areas, FileView files)
            throws IOException {
        var found = new ArrayList<String>();
        for (UserData.Area area : areas) {
            String directory = area.directory();
            if (found.stream().anyMatch(link -> directory.startsWith(link + "/"))) {
                continue;
            }
            if (files.linkTarget(directory).isPresent()) {
                found.add(directory); // a user has moved the directory to another disk
            }
            files.list(directory).stream()
                    .filter(name -> !area.own().matcher(name).matches())
                    .forEach(name -> found.add(directory + "/" + name));
        }
        return found;
    }

    /**
     * Returns one page with sizes. Counting stops after half of the deadline.
     *
     * @param page the index of the page's first entry; empty for the first page
     */
    static ProbeDetails page(
            UserData places, String page, HostFiles files, HostClock clock, Duration deadline)
            throws ProbeFailedException, IOException {
        if (!page.matches("[0-9]{0,9}")) {
            throw new ProbeFailedException(
                    "invalid page \"%s\"; expected a number".formatted(page));
        }
        var all = new TreeMap<String, Kind>();
        volumes(places, files).forEach(path -> all.put(path, Kind.VOLUME));
        entries(places.addedFiles(), files).forEach(path -> all.put(path, Kind.ADDED_FILE));
        for (String directory : places.external()) {
            if (!files.list(directory).isEmpty()) {
                all.put(directory, Kind.EXTERNAL);
            }
        }
        int first = page.isEmpty() ? 0 : Integer.parseInt(page);
        var entries = all.entrySet().stream().skip(first).limit(PAGE_SIZE).toList();
        long end = clock.nanoTime() + deadline.toNanos() / 2;
        var paths = new ArrayList<LocalPath>();
        for (Map.Entry<String, Kind> entry : entries) {
            // Each entry gets a share of the time, so that one huge volume hides no other size.
            long now = clock.nanoTime();
            var size = new Size(clock, now + (end - now) / (entries.size() - paths.size()));
            Files.walkFileTree(files.resolve(entry.getKey()), size);
            paths.add(new LocalPath(entry.getKey(), entry.getValue(), size.bytes, size.partial));
        }
        int next = first + PAGE_SIZE;
        return new ProbeDetails.LocalData(paths, next < all.size() ? String.valueOf(next) : "");
    }

    /** Adds up file sizes until a time limit. Follows no links and keeps no list in memory. */
    private static final class Size extends SimpleFileVisitor<Path> {

        private final HostClock clock;
        private final long endNanos;
        private long bytes;
        private boolean partial;

        Size(HostClock clock, long endNanos) {
            this.clock = clock;
            this.endNanos = endNanos;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
            return next();
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            bytes += attributes.size();
            partial |= attributes.isSymbolicLink() && Files.isDirectory(file);
            return next();
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) {
            partial = true;
            return next();
        }

        private FileVisitResult next() {
            if (clock.nanoTime() - endNanos < 0) {
                return FileVisitResult.CONTINUE;
            }
            partial = true;
            return FileVisitResult.TERMINATE;
        }
    }
}
