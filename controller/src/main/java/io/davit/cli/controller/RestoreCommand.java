package io.davit.cli.controller;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OwnerOptions;
import io.davit.cli.common.PassphraseOptions;
import io.davit.controller.backup.archive.Restore;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "restore",
        description = {
            "Restore a controller from a backup.",
            "Run this as root on a machine that has no controller state. To restore a cluster's"
                    + " data, use davit etcd restore.",
            "The controller starts in a read-only mode (adopt mode), and changes no hosts until you"
                    + " run davit adopt --confirm."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  sudo davit restore davit-2026-11-23.backup",
            "  sudo systemctl enable --now davit",
            "  davit adopt"
        })
public final class RestoreCommand implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = "The file that davit backup wrote.")
    private Path file = Path.of("");

    @Option(
            names = "--anywhere",
            description =
                    "Write the files to their original paths even if these are outside /etc/davit"
                            + " and /var/lib/davit.")
    private boolean anywhere;

    @Mixin private OwnerOptions owner = new OwnerOptions();

    @Mixin private PassphraseOptions passphrase = new PassphraseOptions();

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        try {
            var restored =
                    Restore.run(
                            file,
                            passphrase.known(),
                            Optional.of(owner.ownership()),
                            anywhere,
                            Clock.systemUTC());
            Output out = new Output(command.commandLine().getOut(), Output.Format.text);
            out.line(
                    "restored the controller from the backup taken at %s (Davit %s, epoch %d, a counter of controller starts)"
                            .formatted(
                                    restored.backedUpAt(), restored.version(), restored.epoch()));
            out.line("CA fingerprint " + restored.rootPin());
            restored.stopped()
                    .forEach(id ->
                            out.line(
                                    "operation "
                                            + id
                                            + " was running when the backup was taken and now needs"
                                            + " attention; check it with davit operations"));
            out.line("next: run systemctl enable --now davit, then davit adopt");
            return ExitCode.OK;
        } catch (UserPrincipalNotFoundException e) {
            throw owner.missing("restore");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    "run davit doctor controller to find the cause");
        }
    }
}
