package io.davit.cli.controller;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ConfigOptions;
import io.davit.cli.common.FileErrors;
import io.davit.cli.common.Output;
import io.davit.common.AtomicFiles.Ownership;
import io.davit.controller.server.listen.MonitoringToken;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What Prometheus needs to be let in. */
@Command(
        name = "monitoring",
        description = "Print the token and CA that Prometheus needs.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {MonitoringCommand.Token.class, MonitoringCommand.Ca.class},
        footerHeading = "%nExamples:%n",
        footer = {
            "  sudo davit monitoring token > /etc/prometheus/davit.token",
            "  davit monitoring ca > /etc/prometheus/davit-ca.crt"
        })
public final class MonitoringCommand {

    private MonitoringCommand() {}

    /** On the controller's host. */
    @Command(
            name = "token",
            description = {
                "Print the bearer token for the metrics endpoint.",
                "Creates the token if it does not exist. Run this as root on the controller"
                        + " machine."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  sudo davit monitoring token > /etc/prometheus/davit.token",
                "  sudo davit monitoring token --new"
            })
    static final class Token implements Callable<Integer> {

        @Mixin private ConfigOptions config = new ConfigOptions();

        @Option(names = "--new", description = "Create a new token. The old token stops working.")
        private boolean renew;

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            try {
                ControllerConfig controller = ControllerConfigReader.read(config.file());
                Path file = controller.monitoringToken();
                if (renew || !Files.exists(file)) {
                    MonitoringToken.create(
                            file, new SecureRandom(), Optional.of(owner(controller.state())));
                }
                new Output(command.commandLine().getOut(), Output.Format.text)
                        .line(Files.readString(file).strip());
                return ExitCode.OK;
            } catch (ControllerConfigReader.BadConfigException e) {
                throw new CliException(
                        ExitCode.FAILED,
                        String.valueOf(e.getMessage()),
                        "run davit doctor controller to find the cause");
            } catch (IOException e) {
                throw new CliException(
                        ExitCode.FAILED,
                        "cannot get the monitoring token: " + FileErrors.of(e),
                        "run this as root on the controller machine, after davit init");
            }
        }

        /** The controller reads it, and it runs as the user that its state belongs to. */
        private static Ownership owner(Path state) throws IOException {
            var attributes = Files.readAttributes(state, PosixFileAttributes.class);
            return new Ownership(attributes.owner().getName(), attributes.group().getName());
        }
    }

    /** From the operator's credential. */
    @Command(
            name = "ca",
            description = "Print the CA certificate that verifies the metrics endpoint.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit monitoring ca > /etc/prometheus/davit-ca.crt"})
    static final class Ca implements Callable<Integer> {

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            new Output(command.commandLine().getOut(), Output.Format.text)
                    .line(Credential.read(Credential.usualFolder()).caBundlePem().strip());
            return ExitCode.OK;
        }
    }
}
