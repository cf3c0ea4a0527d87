package io.davit.cli.controller;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.common.JavaLogging;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import io.davit.controller.server.startup.EngineWiring;
import io.davit.controller.server.startup.Readiness;
import io.davit.controller.server.startup.ServeWiring;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "serve",
        description = {
            "Run the controller in the foreground.",
            "The systemd unit davit.service runs this command. The command exits on SIGTERM. It"
                    + " also exits after davit adopt --confirm, so that systemd restarts it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  systemctl enable --now davit",
            "  davit serve --config /etc/davit/controller.yaml"
        })
public final class ServeCommand implements Callable<Integer> {

    private static final Duration ANSWERING = Duration.ofMillis(500);

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "/etc/davit/controller.yaml",
            description = "The controller's configuration file (default: ${DEFAULT-VALUE}).")
    private Path config = ControllerConfig.DEFAULT_FILE;

    @Override
    public Integer call() throws InterruptedException {
        JavaLogging.install();
        var stopped = new CountDownLatch(1);
        ServeWiring controller = start(() -> endSoon(stopped));
        Runtime.getRuntime()
                .addShutdownHook(
                        Thread.ofPlatform()
                                .name("stop")
                                .unstarted(() -> {
                                    controller.close();
                                    stopped.countDown();
                                }));
        Readiness.tell();
        stopped.await();
        controller.close();
        return ExitCode.OK;
    }

    /** After the answer to the call that asked for it is out. */
    private static void endSoon(CountDownLatch stopped) {
        Thread.ofVirtual()
                .start(() -> {
                    try {
                        Thread.sleep(ANSWERING);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    stopped.countDown();
                });
    }

    private ServeWiring start(Runnable startAnew) {
        try {
            return ServeWiring.start(
                    ControllerConfigReader.read(config),
                    base -> EngineWiring.make(base, startAnew));
        } catch (BadConfigException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    String.valueOf(e.getMessage()),
                    "fix " + config + ", then run systemctl restart davit");
        } catch (NoSuchFileException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot start the controller: " + e.getFile() + " does not exist",
                    "create a controller with davit init --name NAME, or specify the configuration"
                            + " with --config FILE");
        } catch (IOException | RuntimeException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot start the controller: " + e.getMessage(),
                    "run davit doctor controller to find the cause");
        }
    }
}
