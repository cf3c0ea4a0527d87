package io.davit.cli.common;

import io.davit.controller.server.startup.ControllerConfig;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option of every command that reads the controller's configuration on its host. */
public final class ConfigOptions {

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "/etc/davit/controller.yaml",
            description = "The controller's configuration file (default: ${DEFAULT-VALUE}).")
    private Path file = ControllerConfig.DEFAULT_FILE;

    public Path file() {
        return file;
    }
}
