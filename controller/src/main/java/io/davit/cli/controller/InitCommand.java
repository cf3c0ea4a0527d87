package io.davit.cli.controller;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OwnerOptions;
import io.davit.controller.security.pki.ControllerNames;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.Initialization;
import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "init",
        description = {
            "Initialize a new controller on this machine.",
            "Creates the key file, certificates, state and configuration. To create a cluster spec"
                    + " instead, use davit spec example.",
            "Run this once, as root, before you start the controller. It needs no network and"
                    + " overwrites no files."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit init --name controller.example.test,192.0.2.10",
            "  davit init --name 192.0.2.10 --k3s-source /srv/k3s --etcd-source /srv/etcd"
        })
public final class InitCommand implements Callable<Integer> {

    @Option(
            names = "--name",
            paramLabel = "NAME",
            required = true,
            split = ",",
            description =
                    "DNS names and IP addresses at which agents and Davit users reach the"
                            + " controller. The first one is written into users' credentials as the"
                            + " controller's address.")
    private List<String> names = List.of();

    @Option(
            names = "--state",
            paramLabel = "DIR",
            defaultValue = "/var/lib/davit/controller",
            description = "State directory (default: ${DEFAULT-VALUE}).")
    private Path state = ControllerConfig.DEFAULT_STATE;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "/etc/davit/controller.yaml",
            description = "Configuration file to write (default: ${DEFAULT-VALUE}).")
    private Path config = ControllerConfig.DEFAULT_FILE;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            defaultValue = "/etc/davit/controller.key",
            description = "Key file to write (default: ${DEFAULT-VALUE}).")
    private Path keyFile = Path.of("/etc/davit/controller.key");

    @Option(
            names = "--socket",
            paramLabel = "FILE",
            defaultValue = "/run/davit/admin.sock",
            description = "Admin socket for root on this machine (default: ${DEFAULT-VALUE}).")
    private Path socket = ControllerConfig.DEFAULT_SOCKET;

    @Mixin private OwnerOptions owner = new OwnerOptions();

    @Option(
            names = "--k3s-source",
            paramLabel = "URL|DIR",
            description = "Where to download K3s releases (default: the upstream releases).")
    private String k3sSource = "";

    @Option(
            names = "--etcd-source",
            paramLabel = "URL|DIR",
            description = "Where to download etcd releases (default: the upstream releases).")
    private String etcdSource = "";

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() {
        Map<String, String> sources = new HashMap<>();
        if (!k3sSource.isEmpty()) {
            sources.put("k3s", k3sSource);
        }
        if (!etcdSource.isEmpty()) {
            sources.put("etcd", etcdSource);
        }
        try {
            String pin =
                    Initialization.run(
                            new Initialization.Request(
                                    new ControllerNames(names),
                                    config.toAbsolutePath(),
                                    keyFile.toAbsolutePath(),
                                    state.toAbsolutePath(),
                                    socket.toAbsolutePath(),
                                    Optional.of(owner.ownership()),
                                    sources));
            Output out = new Output(command.commandLine().getOut(), Output.Format.text);
            out.line(
                    "created configuration "
                            + config
                            + ", key file "
                            + keyFile
                            + ", state "
                            + state);
            out.line("CA fingerprint " + pin);
            out.line(
                    "back up the controller with davit backup FILE, and keep the file on another"
                            + " machine");
            out.line("next: run systemctl enable --now davit, then davit admin new NAME");
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.USAGE, String.valueOf(e.getMessage()), "");
        } catch (UserPrincipalNotFoundException e) {
            throw owner.missing("init");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    "run davit doctor controller to find the cause");
        }
    }
}
