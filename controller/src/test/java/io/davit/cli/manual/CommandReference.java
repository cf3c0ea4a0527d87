package io.davit.cli.manual;

import java.util.Map;
import picocli.CommandLine;

/** The reference of all commands in Markdown: docs/reference/cli.md. */
final class CommandReference {

    private static final String HEAD =
            """
            # The davit command

            This page is generated from the commands. `davit COMMAND --help` and the manual pages (`man davit-apply`) have the same text.
            See [Command-line conventions](../command-line.md) for aliases, output formats and contexts.

            """;

    private final StringBuilder page = new StringBuilder(HEAD);
    private final Map<String, String> usualExitCodes;

    private CommandReference(CommandLine davit) {
        this.usualExitCodes = new CommandText(davit.getCommandSpec()).exitCodes();
    }

    /** The whole page. */
    static String of(CommandLine davit) {
        var reference = new CommandReference(davit);
        reference.exitCodes();
        CommandText.all(davit).stream()
                .filter(command -> !command.path().isEmpty())
                .forEach(reference::command);
        return reference.page.toString();
    }

    private void exitCodes() {
        page.append("## Exit codes\n\nThese codes apply unless a command lists its own:\n\n");
        table(usualExitCodes);
    }

    private void table(Map<String, String> exitCodes) {
        page.append("| Code | Meaning |\n|---|---|\n");
        exitCodes.forEach((code, meaning) ->
                page.append("| ")
                        .append(code.strip())
                        .append(" | ")
                        .append(cell(meaning))
                        .append(" |\n"));
        page.append('\n');
    }

    private void command(CommandText command) {
        page.append("## ").append(command.name()).append("\n\n");
        page.append(String.join("\n\n", command.description())).append("\n\n");
        page.append("    ").append(command.synopsis()).append("\n\n");
        if (!command.children().isEmpty()) {
            page.append("| Command | Description |\n|---|---|\n");
            for (CommandText child : command.children()) {
                row(child.name(), child.summary());
            }
            page.append('\n');
        }
        arguments(command);
        if (!command.exitCodes().equals(usualExitCodes)) {
            table(command.exitCodes());
        }
        if (!command.examples().isEmpty()) {
            page.append("Examples:\n\n");
            command.examples().forEach(line -> page.append("    ").append(line).append('\n'));
            page.append('\n');
        }
    }

    private void arguments(CommandText command) {
        page.append("| Argument | Description |\n|---|---|\n");
        command.parameters().forEach(item -> row(item.paramLabel(), CommandText.description(item)));
        command.options().stream()
                .filter(option -> !option.usageHelp())
                .forEach(item -> row(CommandText.shown(item), CommandText.description(item)));
        row("-h, --help", "Show this help.");
        page.append('\n');
    }

    private void row(String name, String text) {
        page.append("| `").append(cell(name)).append("` | ").append(cell(text)).append(" |\n");
    }

    private static String cell(String text) {
        return text.replace("|", "\\|").replace("\n", " ");
    }
}
