package io.davit.cli.spec;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.common.Resources;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** About the file that describes a cluster; no controller is asked. */
@Command(
        name = "spec",
        description = {
            "Write and validate cluster specs.",
            "A spec is the YAML file that describes one cluster."
        },
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            SpecCommand.Schema.class,
            SpecCommand.Example.class,
            SpecCommand.Validate.class,
            SpecDraftCommand.class,
            SpecShowCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit spec example small > cluster.yaml",
            "  davit spec validate -f cluster.yaml"
        })
public final class SpecCommand {

    private static final String SCHEMA = "davit-v1.schema.json";

    private SpecCommand() {}

    private static String resource(String name) {
        return Resources.text(SpecCommand.class, name);
    }

    private static int print(CommandSpec command, String text) {
        PrintWriter out = command.commandLine().getOut();
        out.print(text);
        out.flush();
        return ExitCode.OK;
    }

    @Command(
            name = "schema",
            description = {
                "Print the JSON Schema of the spec.",
                "The schema uses draft 2020-12. For completion and validation in an editor, save it"
                    + " next to the spec, and start the spec with the line `# yaml-language-server:"
                    + " $schema="
                        + SCHEMA
                        + "`.",
                "The specs from davit spec example already start with this line."
            },
            footerHeading = "%nExamples:%n",
            footer = "  davit spec schema > " + SCHEMA)
    static final class Schema implements Callable<Integer> {

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            return print(command, resource(SCHEMA));
        }
    }

    @Command(
            name = "example",
            description = "Print a complete example spec.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit spec example", "  davit spec example ha > cluster.yaml"})
    static final class Example implements Callable<Integer> {

        /** Those that there are, by their file names. */
        enum Name {
            ONE_HOST("one-host"),
            SMALL("small"),
            HA("ha"),
            POOL("pool"),
            CILIUM("cilium"),
            GITOPS("gitops"),
            METALLB("metallb"),
            LONGHORN("longhorn");

            private final String text;

            Name(String text) {
                this.text = text;
            }

            @Override
            public String toString() {
                return text;
            }
        }

        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                defaultValue = "small",
                description = "One of ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
        private Name name = Name.SMALL;

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            // the schema lies beside the file of who writes it with davit spec schema
            return print(command, resource(name + ".yaml").replace("=../docs/", "="));
        }
    }

    @Command(
            name = "validate",
            description = {
                "Validate a spec without a controller.",
                "Reports all errors at once, each with its line, column, value and a suggested"
                        + " fix.",
                "Checks that need the controller are skipped and listed: whether a version is"
                        + " published, conflicts with other clusters, changes from the last applied"
                        + " spec, and the state of the hosts."
            },
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:the file is valid",
                "1:internal error in the davit command",
                "3:the file has errors",
                "64:invalid command line, or the file does not exist"
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit spec validate -f cluster.yaml",
                "  davit spec validate -f cluster.yaml -o json | jq -r '.problems[].message'"
            })
    static final class Validate extends OutputCommand {

        @Mixin private SpecFile file = new SpecFile();

        @Override
        protected int run(Output out) {
            return SpecCheck.run(file, out);
        }
    }
}
