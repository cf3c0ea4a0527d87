package io.davit.cli.client;

import io.davit.common.AtomicFiles;
import io.davit.common.Names;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Named credential directories, one for each controller. The file {@code
 * ~/.config/davit/contexts/NAME} contains the directory's path, and {@code current-context}
 * contains a name. A context only points to a credential, so removing it never deletes a key.
 */
public record Contexts(Path home, Map<String, String> environment) {

    /** The environment variable that names a context. */
    public static final String VARIABLE = "DAVIT_CONTEXT";

    /** The built-in context of the default credential directory. */
    public static final String DEFAULT = "default";

    /**
     * The credential that a command uses.
     *
     * @param context empty if DAVIT_CREDENTIAL or the default selected the directory
     * @param source what selected it, such as "--context"
     */
    public record Selection(Optional<String> context, Path folder, String source) {}

    public static Contexts ofThisUser() {
        return new Contexts(Path.of(System.getProperty("user.home")), System.getenv());
    }

    /**
     * Selects the credential: by the option, then the environment, then the current context, then
     * the default directory. An unknown context is an error, never a reason to try the next.
     */
    public Selection select(Optional<String> option) {
        if (option.isPresent()) {
            return new Selection(option, folder(option.get()), "--context");
        }
        Optional<Path> directory = variable(Credential.VARIABLE).map(Path::of);
        Optional<String> named = variable(VARIABLE);
        if (named.isPresent()) {
            Path folder = folder(named.get());
            if (directory.isPresent() && !absolute(directory.get()).equals(absolute(folder))) {
                throw new CliException(
                        ExitCode.USAGE,
                        "%s and %s select different credentials"
                                .formatted(VARIABLE, Credential.VARIABLE),
                        "unset one of the two variables, or add --context NAME");
            }
            return new Selection(named, folder, VARIABLE);
        }
        if (directory.isPresent()) {
            return new Selection(Optional.empty(), directory.get(), Credential.VARIABLE);
        }
        Optional<String> current = current();
        return new Selection(
                current,
                folder(current.orElse(DEFAULT)),
                current.isPresent() ? "davit context use" : DEFAULT);
    }

    /** Returns all names in alphabetical order, including the built-in context. */
    public List<String> names() {
        var names = new TreeSet<>(List.of(DEFAULT));
        try (var files = Files.list(base().resolve("contexts"))) {
            files.map(file -> file.getFileName().toString())
                    .filter(Names::isOperatorName)
                    .forEach(names::add);
        } catch (NoSuchFileException e) {
            return List.of(DEFAULT);
        } catch (IOException e) {
            throw failed("list the contexts", e);
        }
        return List.copyOf(names);
    }

    /** Returns a context's credential directory, which may not exist yet. */
    public Path folder(String name) {
        if (name.equals(DEFAULT)) {
            return Credential.folderBelow(home);
        }
        return read(file(name))
                .map(Path::of)
                .orElseThrow(() ->
                        new CliException(
                                ExitCode.USAGE,
                                "context \"%s\" does not exist".formatted(name),
                                "use one of %s, or create it with davit context add %s"
                                        .formatted(String.join(", ", names()), name)));
    }

    /** Returns the name that {@link #use} saved. */
    public Optional<String> current() {
        return read(currentFile());
    }

    /** Adds a context, and returns its credential directory. */
    public Path add(String name, Optional<Path> credential) {
        Path file = file(name);
        if (name.equals(DEFAULT) || read(file).isPresent()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot add context \"%s\": it already exists".formatted(name),
                    "choose another name; davit context list shows the names in use");
        }
        Path folder = absolute(credential.orElse(base().resolve("credentials").resolve(name)));
        write(file, folder.toString());
        return folder;
    }

    /** Makes an existing context the current one. */
    public void use(String name) {
        folder(name);
        if (name.equals(DEFAULT)) {
            delete(currentFile());
        } else {
            write(currentFile(), name);
        }
    }

    /**
     * Removes a context, and returns its credential directory, which stays untouched. The current
     * context cannot be removed: later commands would silently go to a different controller.
     */
    public Path remove(String name) {
        Path folder = folder(name);
        if (name.equals(DEFAULT)) {
            throw new CliException(
                    ExitCode.FAILED, "cannot remove context \"default\": it is built in", "");
        }
        if (current().equals(Optional.of(name))) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot remove context \"%s\": it is the current context".formatted(name),
                    "switch first, for example with davit context use default");
        }
        delete(file(name));
        return folder;
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    private Path base() {
        return home.resolve(".config/davit");
    }

    private Path currentFile() {
        return base().resolve("current-context");
    }

    private Path file(String name) {
        if (!Names.isOperatorName(name)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "invalid context name \"%s\"".formatted(Names.printable(name)),
                    "use up to 63 lower-case letters, digits, dots, hyphens and underscores;"
                            + " start and end with a letter or a digit");
        }
        return base().resolve("contexts").resolve(name);
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw failed("read " + file, e);
        }
    }

    private void write(Path file, String line) {
        try {
            Files.createDirectories(
                    base().resolve("contexts"),
                    PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0700)));
            AtomicFiles.write(file, (line + "\n").getBytes(StandardCharsets.UTF_8), 0600);
        } catch (IOException e) {
            throw failed("write " + file, e);
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw failed("delete " + file, e);
        }
    }

    private static CliException failed(String action, IOException e) {
        return new CliException(
                ExitCode.FAILED,
                "cannot " + action + ": " + e,
                "check the owner and the permissions of ~/.config/davit");
    }
}
