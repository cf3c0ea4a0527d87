package io.davit.cli.common;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that every command with an answer has. */
public final class OutputOptions {

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: text, wide, json or yaml (default: text).",
            defaultValue = "text")
    private Output.Format format = Output.Format.text;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** Programs read the answer: nothing else may be printed. */
    public boolean json() {
        return out().json();
    }

    /** Reports on standard error that the answer is incomplete, so that JSON stays valid. */
    public void shortened(String notice) {
        command.commandLine().getErr().println(notice);
        command.commandLine().getErr().flush();
    }

    /** Where the answer of the command goes that has these options. */
    public Output out() {
        return new Output(command.commandLine().getOut(), format);
    }
}
