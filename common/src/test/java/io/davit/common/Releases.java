package io.davit.common;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the fixtures of each release, for the tests of all modules; see released/README.md. */
public final class Releases {

    /** For {@code @MethodSource}. */
    public static final String ALL = "io.davit.common.Releases#all";

    private static final Path ROOT = Path.of("../released");

    private Releases() {}

    /** Returns the commit of each release. */
    public static List<String> all() {
        try (var folders = Files.list(ROOT)) {
            return folders.filter(Files::isDirectory)
                    .map(it -> String.valueOf(it.getFileName()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the path of one fixture of a release. */
    public static Path file(String release, String name) {
        return ROOT.resolve(release).resolve(name);
    }
}
