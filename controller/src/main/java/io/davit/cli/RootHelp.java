package io.davit.cli;

import io.davit.cli.manual.CommandText;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the commands in {@code davit --help} by task, one line each. */
final class RootHelp {

    private RootHelp() {}

    static void install(CommandLine root) {
        var usage = root.getCommandSpec().usageMessage();
        usage.commandListHeading("");
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, RootHelp::commands);
    }

    private static String commands(Help help) {
        var loaded = help.commandSpec().subcommands();
        int width = loaded.keySet().stream().mapToInt(String::length).max().orElse(0);
        var text = new StringBuilder();
        for (Commands.Group group : Commands.GROUPS) {
            text.append('\n').append(group.heading()).append(":\n");
            for (var entry : group.commands()) {
                CommandLine command = loaded.get(entry.getKey());
                if (command != null) {
                    text.append("  ")
                            .append(help.colorScheme().commandText(entry.getKey()))
                            .append(" ".repeat(width + 2 - entry.getKey().length()))
                            .append(summary(command))
                            .append('\n');
                }
            }
        }
        return text.toString();
    }

    private static String summary(CommandLine command) {
        return command.getCommand() instanceof CommandLine.HelpCommand
                ? "Show the help of a command"
                : new CommandText(command.getCommandSpec()).summary();
    }
}
