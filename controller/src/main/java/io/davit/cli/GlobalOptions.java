package io.davit.cli;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Contexts;
import io.davit.cli.client.ExitCode;
import io.davit.cli.client.Invocation;
import io.davit.cli.host.HostsCommand;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;

/** Adds {@code --help}, {@code --debug} and {@code --context} to commands, and applies them. */
final class GlobalOptions {

    private static final String CONTEXT = "--context";
    private static final String DEBUG = "--debug";

    /**
     * Commands that use no credential, including their subcommands. They reject {@code --context},
     * so that a user cannot mistake them for acting on another controller.
     */
    private static final Set<String> LOCAL =
            Set.of(
                    "davit admin",
                    "davit agents import",
                    "davit artifacts export",
                    "davit backup",
                    "davit completion",
                    "davit context",
                    "davit doctor controller",
                    "davit etcd export",
                    "davit etcd import",
                    "davit init",
                    "davit monitoring token",
                    "davit restore",
                    "davit serve",
                    "davit simulate",
                    "davit spec example",
                    "davit spec schema",
                    "davit spec validate");

    private GlobalOptions() {}

    static void install(CommandLine root) {
        add(root, true);
        root.setExecutionStrategy(GlobalOptions::execute);
    }

    private static void add(CommandLine line, boolean parentHasContext) {
        CommandSpec command = line.getCommandSpec();
        command.addOption(
                OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
        command.addOption(
                OptionSpec.builder(DEBUG)
                        .description("Log calls to the controller and error details to stderr.")
                        .build());
        boolean hasContext = parentHasContext && !LOCAL.contains(command.qualifiedName());
        if (hasContext) {
            command.addOption(
                    OptionSpec.builder(CONTEXT)
                            .type(String.class)
                            .paramLabel("NAME")
                            .description("Use this context's controller (see davit context).")
                            .build());
        }
        line.getSubcommands().values().stream()
                .filter(subcommand -> !(subcommand.getCommand() instanceof HelpCommand))
                .forEach(subcommand -> add(subcommand, hasContext));
    }

    /**
     * Moves the global options behind the command's own arguments, so that they can be typed in any
     * position and always reach the command that runs.
     */
    static List<String> moveToEnd(List<String> words) {
        var others = new ArrayList<String>();
        var global = new ArrayList<String>();
        int end = words.contains("--") ? words.indexOf("--") : words.size();
        var rest = new ArrayDeque<>(words.subList(0, end));
        while (!rest.isEmpty()) {
            String word = rest.pop();
            if (word.equals(CONTEXT) && !rest.isEmpty()) {
                word += "=" + rest.pop(); // a command without the option must not take the value
            }
            (word.equals(DEBUG) || word.startsWith(CONTEXT + "=") ? global : others).add(word);
        }
        others.addAll(global);
        others.addAll(words.subList(end, words.size()));
        return others;
    }

    /** Returns whether the command was given {@code --debug}. */
    static boolean isDebug(CommandLine command) {
        return command.getParseResult().hasMatchedOption(DEBUG);
    }

    /** Returns the name of the context that the command uses, if the user selected one. */
    static Optional<String> contextInUse(CommandLine command) {
        if (command.getCommandSpec().findOption(CONTEXT) == null) {
            return Optional.empty();
        }
        try {
            return Contexts.ofThisUser().select(named(command)).context();
        } catch (CliException e) {
            return Optional.empty(); // the command reports this when it needs the credential
        }
    }

    private static Optional<String> named(CommandLine command) {
        return Optional.ofNullable(command.getParseResult().matchedOption(CONTEXT))
                .map(option -> option.stringValues().getLast());
    }

    private static int execute(ParseResult parsed) {
        Integer help = CommandLine.executeHelpRequest(parsed);
        if (help != null) {
            return help;
        }
        CommandLine command = parsed.asCommandLineList().getLast();
        rejectIgnoredFilter(parsed.subcommand(), command);
        if (needsConfirmation(command.getCommandSpec())) {
            contextInUse(command).ifPresent(it -> command.getErr().println("Using context " + it));
            command.getErr().flush();
        }
        var debugLog = Optional.of(command.getErr()).filter(_ -> isDebug(command));
        return new Invocation(named(command), debugLog).run(() -> new RunLast().execute(parsed));
    }

    private static boolean needsConfirmation(CommandSpec command) {
        return command.findOption("--yes") != null;
    }

    /** {@code davit hosts --cluster prod reboot w1} must not seem to be limited to one cluster. */
    private static void rejectIgnoredFilter(@Nullable ParseResult first, CommandLine command) {
        if (first != null
                && first.commandSpec().userObject() instanceof HostsCommand
                && first.hasMatchedOption("--cluster")
                && first.hasSubcommand()) {
            var wrong =
                    new CliException(
                            ExitCode.USAGE,
                            "--cluster cannot come before a subcommand of davit hosts",
                            "to filter the list, run davit hosts list --cluster CLUSTER");
            throw new ExecutionException(command, "misplaced option", wrong);
        }
    }
}
