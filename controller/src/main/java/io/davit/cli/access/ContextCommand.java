package io.davit.cli.access;

import com.google.protobuf.Struct;
import com.google.protobuf.util.Structs;
import com.google.protobuf.util.Values;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Contexts;
import io.davit.cli.client.Contexts.Selection;
import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.OutputOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Manages contexts. Without a subcommand, lists them. */
@Command(
        name = "context",
        description = {
            "Switch between several controllers.",
            "A context is a name for a credential directory. Commands select their credential by"
                    + " --context, then DAVIT_CONTEXT or DAVIT_CREDENTIAL, then the current"
                    + " context. The built-in context \"default\" is ~/.config/davit/credential."
        },
        subcommands = {
            ContextCommand.ListContexts.class,
            ContextCommand.Current.class,
            ContextCommand.Use.class,
            ContextCommand.Add.class,
            ContextCommand.Remove.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit context", "  davit context use staging"})
public final class ContextCommand implements Callable<Integer> {

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        return ListContexts.show(output);
    }

    /** Returns the controller's address, or an empty string if there is no usable credential. */
    private static String address(Path folder) {
        try {
            return Credential.read(folder).address();
        } catch (CliException e) {
            return "";
        }
    }

    private static Struct.Builder describe(String name, Path folder) {
        return Structs.of(
                "name", Values.of(name),
                "controller", Values.of(address(folder)),
                "credential", Values.of(folder.toString()))
                .toBuilder();
    }

    /** Returns an empty string if DAVIT_CREDENTIAL selects a directory without a context. */
    private static String name(Selection selection) {
        return selection.source().equals(Credential.VARIABLE)
                ? ""
                : selection.context().orElse(Contexts.DEFAULT);
    }

    @Command(
            name = "list",
            description = "List all contexts, and mark the one in use.",
            footerHeading = "%nExamples:%n",
            footer = "  davit context list")
    static final class ListContexts implements Callable<Integer> {

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            return show(output);
        }

        static int show(OutputOptions output) {
            var contexts = Contexts.ofThisUser();
            String inUse = inUse(contexts, output);
            List<Struct> all =
                    contexts.names().stream()
                            .map(name ->
                                    describe(name, contexts.folder(name))
                                            .putFields("current", Values.of(name.equals(inUse)))
                                            .build())
                            .toList();
            Output out = output.out();
            out.show(
                    Structs.of("contexts", Values.of(all.stream().map(Values::of).toList())),
                    () ->
                            out.table(
                                    List.of("CURRENT", "NAME", "CONTROLLER", "CREDENTIAL"),
                                    all.stream().map(ListContexts::row).toList()));
            return ExitCode.OK;
        }

        /** The list must also work when the selection is broken, because it shows the choices. */
        private static String inUse(Contexts contexts, OutputOptions output) {
            try {
                return name(contexts.select(Optional.empty()));
            } catch (CliException e) {
                output.shortened("warning: " + e.getMessage());
                return "";
            }
        }

        private static List<String> row(Struct context) {
            String address = context.getFieldsOrThrow("controller").getStringValue();
            return List.of(
                    context.getFieldsOrThrow("current").getBoolValue() ? "*" : "",
                    context.getFieldsOrThrow("name").getStringValue(),
                    address.isEmpty() ? "(no credential)" : address,
                    context.getFieldsOrThrow("credential").getStringValue());
        }
    }

    @Command(
            name = "current",
            description = {
                "Print the name of the context in use.",
                "With -o wide, also shows its controller, its credential and what selected it."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit context current", "  davit context current -o wide"})
    static final class Current extends OutputCommand {

        @Override
        protected int run(Output out) {
            Selection selection = Contexts.ofThisUser().select(Optional.empty());
            String name = name(selection);
            out.show(
                    describe(name, selection.folder())
                            .putFields("selectedBy", Values.of(selection.source()))
                            .build(),
                    () -> {
                        out.line(name.isEmpty() ? "none (DAVIT_CREDENTIAL is set)" : name);
                        if (out.wide()) {
                            out.line("controller   " + address(selection.folder()));
                            out.line("credential   " + selection.folder());
                            out.line("selected by  " + selection.source());
                        }
                    });
            return ExitCode.OK;
        }
    }

    /** A subcommand that changes one context. */
    abstract static class Change implements Callable<Integer> {

        @Parameters(paramLabel = "NAME", description = "The context's name.")
        private String name = "";

        @Spec private CommandSpec command = CommandSpec.create();

        abstract void change(Contexts contexts, String context, Output out);

        @Override
        public Integer call() {
            var out = new Output(command.commandLine().getOut(), Output.Format.text);
            change(Contexts.ofThisUser(), name, out);
            return ExitCode.OK;
        }
    }

    @Command(
            name = "use",
            description = "Make a context the current one.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit context use staging", "  davit context use default"})
    static final class Use extends Change {

        @Override
        void change(Contexts contexts, String context, Output out) {
            contexts.use(context);
            out.line("the current context is now " + context);
            for (String variable : List.of(Contexts.VARIABLE, Credential.VARIABLE)) {
                if (!contexts.environment().getOrDefault(variable, "").isEmpty()) {
                    out.line("warning: " + variable + " is set and overrides the current context");
                }
            }
        }
    }

    @Command(
            name = "add",
            description = {
                "Add a context for a controller.",
                "The credential is not copied, and the current context does not change."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit context add staging --credential ~/staging-credential",
                "  davit context add prod"
            })
    static final class Add extends Change {

        @Option(
                names = "--credential",
                paramLabel = "DIR",
                description =
                        "A directory with an existing credential (default:"
                                + " ~/.config/davit/credentials/NAME, for a new credential).")
        private Optional<Path> credential = Optional.empty();

        @Override
        void change(Contexts contexts, String context, Output out) {
            credential.ifPresent(Credential::read);
            Path folder = contexts.add(context, credential);
            out.line(
                    "added context %s with the credential directory %s".formatted(context, folder));
            out.line(
                    address(folder).isEmpty()
                            ? "next: run davit credential request --context " + context
                            : "next: run davit context use " + context);
        }
    }

    @Command(
            name = "remove",
            description = "Remove a context, but keep its credential.",
            footerHeading = "%nExamples:%n",
            footer = "  davit context remove staging")
    static final class Remove extends Change {

        @Override
        void change(Contexts contexts, String context, Output out) {
            Path folder = contexts.remove(context);
            out.line("removed context " + context);
            if (Files.exists(folder)) {
                out.line("the context's credential in " + folder + " was not deleted or revoked");
            }
        }
    }
}
