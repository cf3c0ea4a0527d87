package io.davit.cli.common;

import io.davit.cli.client.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that does nothing without one of its subcommands: it says which there are. */
public abstract class CommandGroup implements Callable<Integer> {

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public final Integer call() {
        command.commandLine().usage(command.commandLine().getErr());
        return ExitCode.USAGE;
    }
}
