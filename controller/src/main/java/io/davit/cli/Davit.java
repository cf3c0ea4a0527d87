package io.davit.cli;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.view.SafeText;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The davit command. */
@Command(
        name = "davit",
        mixinStandardHelpOptions = false,
        description = "Build and operate highly available K3s clusters on your own machines.",
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success, or nothing to do",
            "1:internal error in the davit command",
            "2:the plan has changes (davit plan, --dry-run)",
            "3:refused, failed or incomplete",
            "64:invalid command line",
            "69:the controller is unreachable"
        },
        footerHeading = "%nFirst steps:%n",
        footer = {
            "  1. On the controller machine, in the unpacked Davit archive, run:",
            "       sudo ./install.sh --controller",
            "       sudo davit init --name controller.example.test",
            "       sudo systemctl enable --now davit",
            "       sudo davit admin new alice",
            "  2. Create a join token for your hosts:",
            "       davit token create --uses 6 --auto-approve > token",
            "  3. Copy the archive and the token to each host, and install the agent:",
            "       sudo ./install.sh --agent --token-file token \\",
            "         --controller-address controller.example.test",
            "  4. Write a spec with the hosts' addresses, and create the cluster:",
            "       davit spec example > cluster.yaml",
            "       davit plan -f cluster.yaml",
            "       davit apply -f cluster.yaml",
            "  If something fails, run davit doctor, or davit why CLUSTER.",
            "",
            "Environment:",
            "  DAVIT_CONTEXT     the context to use (see davit context)",
            "  DAVIT_CREDENTIAL  credential directory (default: ~/.config/davit/credential)",
            "  NO_COLOR          disables colors if it is set"
        })
public final class Davit {

    private Davit() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        if (canonical(List.of(arguments)).indexOf("serve") == 0) {
            System.setProperty("davit.log", "INFO");
        } else {
            System.setProperty("java.util.logging.config.class", QuietLogging.class.getName());
            // else the first connection reads logback's configuration, for nothing
            InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        }
        System.exit(commandLine(arguments).execute(arguments));
    }

    /** The command with all its subcommands. */
    public static CommandLine commandLine() {
        return commandLine(Commands.all());
    }

    /** Reading the options of all subcommands takes longer than most of them do. */
    static CommandLine commandLine(String... arguments) {
        return commandLine(Commands.neededFor(canonical(List.of(arguments))));
    }

    private static CommandLine commandLine(List<Map.Entry<String, Class<?>>> commands) {
        var line = new CommandLine(new Davit());
        commands.forEach(it -> line.addSubcommand(it.getKey(), it.getValue()));
        line.getCommandSpec()
                .preprocessor((stack, _, _, _) -> {
                    List<String> words = canonical(List.copyOf(stack).reversed());
                    stack.clear();
                    stack.addAll(words.reversed());
                    return false;
                });
        GlobalOptions.install(line);
        RootHelp.install(line);
        var exitCodes = line.getCommandSpec().usageMessage().exitCodeList();
        line.getSubcommands().values().forEach(command -> addExitCodes(command, exitCodes));
        line.setExecutionExceptionHandler(explaining());
        line.setParameterExceptionHandler(new WrongArguments());
        return line;
    }

    private static List<String> canonical(List<String> typed) {
        return Aliases.resolve(GlobalOptions.moveToEnd(typed));
    }

    /** Those of the program, where a command has none of its own. */
    private static void addExitCodes(CommandLine line, Map<String, String> usual) {
        UsageMessageSpec usage = line.getCommandSpec().usageMessage();
        if (usage.exitCodeList().isEmpty() && !(line.getCommand() instanceof HelpCommand)) {
            usage.exitCodeListHeading("%nExit codes:%n").exitCodeList(usual);
        }
        line.getSubcommands().values().forEach(command -> addExitCodes(command, usual));
    }

    /** Every wrong use leads somewhere. */
    private static String remedy(CliException known, CommandLine command) {
        return known.remedy().isEmpty() && known.exitCode() == ExitCode.USAGE
                ? "see " + command.getCommandSpec().qualifiedName() + " --help"
                : known.remedy();
    }

    private static IExecutionExceptionHandler explaining() {
        return (failure, command, _) -> {
            if (failure instanceof CliException known) {
                command.getErr().println(known.getMessage());
                String remedy = remedy(known, command);
                if (!remedy.isEmpty()) {
                    command.getErr().println("  → " + remedy);
                }
                GlobalOptions.contextInUse(command)
                        .ifPresent(name -> command.getErr().println("  (context: " + name + ")"));
                if (GlobalOptions.isDebug(command)) {
                    var trace = new StringWriter();
                    known.printStackTrace(new PrintWriter(trace));
                    command.getErr().print(SafeText.of(trace.toString().replace("\t", "    ")));
                }
                command.getErr().flush();
                return known.exitCode();
            }
            command.getErr().println("internal error: " + failure);
            failure.printStackTrace(command.getErr());
            command.getErr()
                    .println(
                            "  → please report this bug, with these lines and the output of davit"
                                    + " --version");
            return ExitCode.DEFECT;
        };
    }
}
