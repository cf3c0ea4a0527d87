package io.davit.cli.support;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.FileErrors;
import io.davit.cli.view.SafeText;
import io.davit.common.AtomicFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes an archive of diagnostic data for a bug report. */
@Command(
        name = "support-bundle",
        description = {
            "Collect status, specs and logs into one archive.",
            "The archive contains no keys, tokens or kubeconfigs, and text that looks like a secret"
                    + " is masked. It does contain host names and addresses, so check it before you"
                    + " share it. Logs need the access level maintainer."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit support-bundle",
            "  davit support-bundle prod --host w1 --host s2 --to prod.tar.gz"
        })
public final class SupportBundleCommand implements Callable<Integer> {

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Collect only this cluster (default: all).")
    private String cluster = "";

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "The archive to create (default: davit-support-DATE-TIME.tar.gz).")
    private Optional<Path> to = Optional.empty();

    @Option(
            names = "--host",
            paramLabel = "HOST",
            description =
                    "Read the logs of this host; can be repeated (default: up to 50 hosts,"
                            + " unhealthy hosts first).")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = {"--tail", "--lines"},
            paramLabel = "COUNT",
            description = "Log lines per host, at most 10,000 (default: 1,000).")
    private int lines = 1_000;

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        LogsCommand.checkTail(lines);
        Path file =
                to.orElseGet(
                        () -> Path.of("davit-support-" + STAMP.format(Instant.now()) + ".tar.gz"));
        List<String> missing;
        try (Connection connection = Connection.usual()) {
            missing = write(connection, file);
        } catch (FileAlreadyExistsException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot write " + file + ": the file already exists",
                    "choose another file with --to");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot write " + file + ": " + FileErrors.of(e),
                    "choose another file with --to");
        }
        var out = command.commandLine().getOut();
        missing.forEach(part -> out.println(SafeText.of("not included: " + part)));
        out.println(
                SafeText.of(
                        "Wrote "
                                + file
                                + ". It contains host names and addresses; check it before you"
                                + " share it."));
        out.println(
                "For the controller's own log, run `journalctl -u davit` on the controller host.");
        out.flush();
        return ExitCode.OK;
    }

    /** Creates the file for its owner only, and deletes it again if the bundle is not complete. */
    private List<String> write(Connection connection, Path file) throws IOException {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0600)));
        try (OutputStream out = Files.newOutputStream(file)) {
            return SupportBundle.write(
                    connection, new SupportBundle.Selection(cluster, hosts, lines), out);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }
}
