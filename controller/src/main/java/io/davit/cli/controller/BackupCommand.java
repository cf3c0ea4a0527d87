package io.davit.cli.controller;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ConfigOptions;
import io.davit.cli.common.Output;
import io.davit.cli.common.PassphraseOptions;
import io.davit.controller.backup.archive.Backup;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import io.davit.controller.server.startup.SnapshotSettings;
import io.davit.controller.server.startup.Version;
import io.davit.controller.state.store.StoreException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "backup",
        description = {
            "Back up the controller's state and keys.",
            "Writes one encrypted file. Run this as root on the controller machine; the controller"
                    + " can be running or stopped. To back up a cluster's data, use davit etcd"
                    + " snapshot.",
            "Keep the file on another machine, and store the passphrase separately. Together they"
                    + " give access to every key of every cluster."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  sudo davit backup /root/davit-2026-11-23.backup",
            "  sudo davit backup FILE --passphrase-file /root/passphrase",
            "  gpg --decrypt FILE | tar tv     # list the contents without Davit"
        })
public final class BackupCommand implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = "The file to write; it must not exist.")
    private Path file = Path.of("");

    @Mixin private ConfigOptions config = new ConfigOptions();

    @Mixin private PassphraseOptions passphrase = new PassphraseOptions();

    @Spec private CommandSpec command = CommandSpec.create();

    /** Copies of snapshots are worth nothing without their passphrase. */
    private static List<Path> others(ControllerConfig read) {
        return Stream.concat(
                        Stream.of(read.monitoringToken()),
                        read.snapshots().copies().map(SnapshotSettings.Copies::passphrase).stream())
                .toList();
    }

    @Override
    public Integer call() {
        try {
            ControllerConfig read = ControllerConfigReader.read(config.file());
            var taken =
                    Backup.run(
                            new Backup.Sources(
                                    config.file().toAbsolutePath(),
                                    read.keyFile(),
                                    read.state(),
                                    others(read)),
                            file.toAbsolutePath(),
                            passphrase.fresh(),
                            Version.current(),
                            Clock.systemUTC());
            Output out = new Output(command.commandLine().getOut(), Output.Format.text);
            out.line(
                    "wrote backup "
                            + file
                            + " as of "
                            + taken.at()
                            + ", controller epoch "
                            + taken.epoch()
                            + " (a counter of controller starts)");
            out.line("CA fingerprint " + taken.rootPin());
            out.line("not included: cached artifacts, which are downloaded again when needed");
            if (taken.snapshots() > 0) {
                out.line(
                        "not included: %d etcd snapshots; save them with davit etcd export"
                                .formatted(taken.snapshots()));
            }
            return ExitCode.OK;
        } catch (NoSuchFileException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot back up: " + e.getFile() + " does not exist",
                    "run this on the controller machine, or specify the configuration with --config"
                            + " FILE");
        } catch (AccessDeniedException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot back up: permission denied for " + e.getFile(),
                    "run this as root on the controller machine");
        } catch (BadConfigException | IOException | StoreException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    "run davit doctor controller to find the cause");
        }
    }
}
