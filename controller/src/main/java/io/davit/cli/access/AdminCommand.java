package io.davit.cli.access;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.CommandGroup;
import io.davit.cli.common.Invoker;
import io.davit.cli.common.Output;
import io.davit.common.Secret;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.proto.operator.v1.NewAdminRequest;
import io.davit.proto.operator.v1.NewAdminResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The way to a first admin. */
@Command(
        name = "admin",
        description = {
            "Create the first admin.",
            "Run this as root on the controller machine. To add more Davit users (operators), use"
                    + " davit operators add."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {AdminCommand.New.class},
        footerHeading = "%nExamples:%n",
        footer = {"  sudo davit admin new alice"})
public final class AdminCommand extends CommandGroup {

    @Command(
            name = "new",
            description = {
                "Create an admin and write their credential.",
                "The credential is written to the home directory of the user who runs the command."
                        + " With sudo, that is the user who ran sudo."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  sudo davit admin new alice",
                "  sudo davit admin new ci --out /root/ci-credential"
            })
    static final class New implements Callable<Integer> {

        @Parameters(paramLabel = "NAME", description = "The operator's name.")
        private String name = "";

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description = "Write the credential to this directory.")
        private Optional<Path> out = Optional.empty();

        @Option(
                names = "--socket",
                paramLabel = "FILE",
                description = "The controller's socket (default: ${DEFAULT-VALUE}).",
                defaultValue = "/run/davit/admin.sock")
        private Path socket = ControllerConfig.DEFAULT_SOCKET;

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            Invoker invoker = Invoker.current();
            Path folder = out.orElseGet(() -> Credential.folderBelow(invoker.home()));
            if (Files.exists(folder.resolve("operator.key"))) {
                throw new CliException(
                        ExitCode.FAILED,
                        "cannot write credential " + folder + ": a credential already exists there",
                        "move the existing credential, or choose another directory with --out DIR");
            }
            NewAdminResponse made;
            try (Connection connection = Connection.local(socket)) {
                made =
                        connection.ask(c ->
                                c.onThisHost()
                                        .newAdmin(
                                                NewAdminRequest.newBuilder()
                                                        .setName(name)
                                                        .build()));
            }
            write(made, folder, out.isPresent() ? new Invoker(folder, Optional.empty()) : invoker);
            new Output(command.commandLine().getOut(), Output.Format.text)
                    .line("operator " + name + " is an admin; the credential is in " + folder);
            return ExitCode.OK;
        }

        private static void write(NewAdminResponse made, Path folder, Invoker invoker) {
            var credential =
                    new Credential(
                            Secret.ofText(made.getPrivateKeyPem()),
                            made.getCertificateChainPem(),
                            made.getCaBundlePem(),
                            made.getAddress());
            try {
                if (invoker.ownership().isPresent()) {
                    credential.writeBelow(invoker.home(), invoker.ownership().get());
                } else {
                    credential.write(folder);
                }
            } catch (IOException e) {
                throw new CliException(
                        ExitCode.FAILED,
                        "cannot write credential " + folder + ": " + e.getMessage(),
                        "the key of this admin was not saved; make the directory writable, then"
                                + " create another admin");
            }
        }
    }
}
