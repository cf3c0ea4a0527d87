package io.davit.cli;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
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
            "2:the plan has changes (davit plan)",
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
            "  DAVIT_CREDENTIAL  credential directory (default: ~/.config/davit/credential)",
            "  NO_COLOR          disables colors if it is set"
        })
public final class Davit {

    private Davit() {}

    /** Runs one command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        if (arguments.length > 0 && arguments[0].equals("serve")) {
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
        return commandLine(Commands.neededFor(List.of(arguments)));
    }

    private static CommandLine commandLine(List<Map.Entry<String, Class<?>>> commands) {
        var line = new CommandLine(new Davit());
        commands.forEach(it -> line.addSubcommand(it.getKey(), it.getValue()));
        addHelp(line);
        RootHelp.install(line);
        var exitCodes = line.getCommandSpec().usageMessage().exitCodeList();
        line.getSubcommands().values().forEach(command -> addExitCodes(command, exitCodes));
        line.setExecutionExceptionHandler(explaining());
        line.setParameterExceptionHandler(new WrongArguments());
        return line;
    }

    private static void addHelp(CommandLine line) {
        line.getCommandSpec()
                .addOption(
                        CommandLine.Model.OptionSpec.builder("-h", "--help")
                                .usageHelp(true)
                                .description("Show this help.")
                                .build());
        line.getSubcommands().values().stream()
                .filter(subcommand -> !(subcommand.getCommand() instanceof HelpCommand))
                .forEach(Davit::addHelp);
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
