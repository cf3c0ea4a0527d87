package io.davit.cli.doctor;

import io.davit.cli.common.ConfigOptions;
import io.davit.cli.common.OutputOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Looks for what is in the way, and changes nothing. */
@Command(
        name = "doctor",
        description = {
            "Check this machine's access to the controller.",
            "Checks the credential and its certificate, DNS, TLS, the clocks and the versions, and"
                    + " suggests fixes. Changes nothing.",
            "To check the controller machine, run davit doctor controller. To check a host, run"
                    + " davit-agent doctor on that host."
        },
        subcommands = DoctorCommand.OfController.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:no check failed; there may be warnings",
            "1:internal error in the davit command",
            "3:a check failed",
            "64:invalid command line"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit doctor", "  davit doctor -o json", "  sudo davit doctor controller"})
public final class DoctorCommand implements Callable<Integer> {

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        return DoctorRun.ofOperator(output);
    }

    @Command(
            name = "controller",
            description = {
                "Check that this machine can run the controller.",
                "Checks the OS, systemd, memory, disk, file system, clock, DNS names, ports,"
                    + " configuration and service. Run this as root, before or after davit init."
                    + " Changes nothing."
            },
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:no check failed; there may be warnings",
                "1:internal error in the davit command",
                "3:a check failed",
                "64:invalid command line"
            },
            footerHeading = "%nExamples:%n",
            footer = {"  sudo davit doctor controller"})
    static final class OfController implements Callable<Integer> {

        @Mixin private ConfigOptions config = new ConfigOptions();

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() throws InterruptedException {
            return DoctorRun.ofController(config.file(), output);
        }
    }
}
