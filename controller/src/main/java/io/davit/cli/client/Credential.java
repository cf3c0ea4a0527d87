package io.davit.cli.client;

import io.davit.common.AtomicFiles;
import io.davit.common.AtomicFiles.Ownership;
import io.davit.common.Secret;
import io.davit.controller.state.files.OpenFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An operator's credential: a folder with {@code operator.key}, {@code operator.crt}, {@code
 * ca.crt} and {@code address}, readable by its owner only.
 *
 * @param address host:port of the operators' listener
 */
public record Credential(
        Secret privateKeyPem, String certificateChainPem, String caBundlePem, String address) {

    /** The environment variable that names another folder. */
    public static final String VARIABLE = "DAVIT_CREDENTIAL";

    private static final String CERTIFICATE = "operator.crt";
    private static final String ROOTS = "ca.crt";
    private static final String BELOW_HOME = ".config/davit/credential";

    /** The folder of a user with this home. */
    public static Path folderBelow(Path home) {
        return home.resolve(BELOW_HOME);
    }

    /** The folder that commands use. */
    public static Path usualFolder() {
        return Invocation.current().selection().folder();
    }

    /**
     * Reads a folder.
     *
     * @throws CliException if it is not there or not whole
     */
    public static Credential read(Path folder) {
        try {
            return new Credential(
                    Secret.of(Files.readAllBytes(folder.resolve("operator.key"))),
                    Files.readString(folder.resolve(CERTIFICATE)),
                    Files.readString(folder.resolve(ROOTS)),
                    Files.readString(folder.resolve("address")).strip());
        } catch (NoSuchFileException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read credential " + folder + ": " + e.getFile() + " does not exist",
                    "run davit admin new NAME on the controller machine, or request a credential with davit credential request; to use an existing one, run davit context add or set %s"
                            .formatted(VARIABLE));
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read credential " + folder + ": " + e,
                    "check the owner and the permissions of the files, or run davit doctor");
        }
    }

    /** Writes the folder, 0700 with files 0600. */
    public void write(Path folder) throws IOException {
        Files.createDirectories(
                folder, PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0700)));
        for (var file : files().entrySet()) {
            AtomicFiles.write(folder.resolve(file.getKey()), file.getValue(), 0600);
        }
    }

    /**
     * Puts a later certificate for the same key into a folder, after the roots that it goes with:
     * they trust the controller of before, too.
     */
    static void renew(Path folder, String chainPem, String bundlePem) throws IOException {
        AtomicFiles.write(folder.resolve(ROOTS), bundlePem.getBytes(StandardCharsets.UTF_8), 0600);
        AtomicFiles.write(
                folder.resolve(CERTIFICATE), chainPem.getBytes(StandardCharsets.UTF_8), 0600);
    }

    /** The same below the home of somebody else, for them, as root: no link is followed there. */
    public void writeBelow(Path home, Ownership owner) throws IOException {
        var names = new ArrayList<Path>();
        Path.of(BELOW_HOME).forEach(names::add);
        try (var folder = OpenFolder.below(home, names, Optional.of(owner))) {
            for (var file : files().entrySet()) {
                folder.replace(file.getKey(), file.getValue(), Optional.of(owner));
            }
        }
    }

    private Map<String, byte[]> files() {
        var files = new LinkedHashMap<String, byte[]>();
        files.put("operator.key", privateKeyPem.reveal());
        files.put(CERTIFICATE, certificateChainPem.getBytes(StandardCharsets.UTF_8));
        files.put(ROOTS, caBundlePem.getBytes(StandardCharsets.UTF_8));
        files.put("address", (address + "\n").getBytes(StandardCharsets.UTF_8));
        return files;
    }
}
