package io.davit.cli;

import io.davit.cli.manual.CommandText;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.Column.Overflow;
import picocli.CommandLine.Help.TextTable;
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
            var table =
                    TextTable.forColumns(
                            help.colorScheme(),
                            new Column(width + 2, 2, Overflow.SPAN),
                            new Column(
                                    help.commandSpec().usageMessage().width() - width - 2,
                                    2,
                                    Overflow.WRAP));
            for (var entry : group.commands()) {
                CommandLine command = loaded.get(entry.getKey());
                if (command != null) {
                    table.addRowValues(
                            help.colorScheme().commandText(entry.getKey()),
                            help.ansi().text(summary(command)));
                }
            }
            text.append(table);
        }
        return text.toString();
    }

    private static String summary(CommandLine command) {
        return command.getCommand() instanceof CommandLine.HelpCommand
                ? "Show the help of a command"
                : new CommandText(command.getCommandSpec()).summary();
    }
}
