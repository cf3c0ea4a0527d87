package io.davit.cli.host;

import io.davit.cli.change.Confirmation;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ConfigOptions;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Deadline;
import io.davit.cli.common.FileErrors;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputOptions;
import io.davit.cli.common.Times;
import io.davit.cli.view.AgentsText;
import io.davit.common.Digests;
import io.davit.controller.cluster.agentupgrade.AgentPackages;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import io.davit.proto.operator.v1.AgentsUpgradeReply;
import io.davit.proto.operator.v1.CancelAgentsUpgradeRequest;
import io.davit.proto.operator.v1.ImportAgentRequest;
import io.davit.proto.operator.v1.ImportAgentResponse;
import io.davit.proto.operator.v1.ListAgentsRequest;
import io.davit.proto.operator.v1.ListAgentsResponse;
import io.davit.proto.operator.v1.UpgradeAgentsRequest;
import io.davit.proto.operator.v1.UpgradeAgentsResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The agents' own builds: without a subcommand, what each host runs. */
@Command(
        name = "agents",
        description = "List and upgrade the Davit agents on hosts.",
        subcommands = {
            AgentsCommand.Upgrade.class,
            AgentsCommand.Cancel.class,
            AgentsCommand.Import.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit agents", "  davit agents -o json"})
public final class AgentsCommand implements Callable<Integer> {

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        ListAgentsResponse answer =
                ControllerCall.controller(connection ->
                        connection.agents().list(ListAgentsRequest.getDefaultInstance()));
        Output out = output.out();
        out.show(answer, () -> out.line(AgentsText.of(answer).stripTrailing()));
        return ExitCode.OK;
    }

    @Command(
            name = "upgrade",
            description = {
                "Upgrade agents to the controller's version.",
                "Upgrades one host, then a second host, then larger batches. The cluster's services"
                        + " on the hosts are not restarted.",
                "If a new agent does not report in time, its host rolls back automatically. The"
                        + " upgrade then stops, and the other hosts stay unchanged. Ctrl-C stops"
                        + " watching; the upgrade continues."
            },
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:all selected agents run the target version",
                "2:--dry-run found agents to upgrade",
                "3:the upgrade was refused, did not complete, or exceeded --timeout",
                "64:invalid command line",
                "69:the controller is unreachable"
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit agents upgrade",
                "  davit agents upgrade --host small/w1 --host small/w2",
                "  davit agents upgrade --version 0.1.3 --yes"
            })
    static final class Upgrade implements Callable<Integer> {

        @Option(
                names = "--host",
                paramLabel = "HOST",
                description =
                        "Upgrade only this host, given as NAME, CLUSTER/NAME or an ID prefix. Can"
                                + " be repeated.")
        private List<String> hosts = List.of();

        @Option(
                names = "--version",
                paramLabel = "VERSION",
                defaultValue = "",
                description =
                        "The target version, or the ID of one agent build, from the list in davit"
                                + " agents (default: the controller's version).")
        private String version = "";

        @Option(
                names = "--again",
                description =
                        "Also retry hosts where an earlier upgrade to this agent build failed and"
                                + " was rolled back.")
        private boolean again;

        @Option(
                names = {"-y", "--yes"},
                description = "Do not ask for confirmation.")
        private boolean yes;

        @Option(
                names = "--dry-run",
                description = "Show which agents would be upgraded, and change nothing.")
        private boolean dryRun;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description =
                        "Stop waiting after this time, such as 10m (default: no limit). The upgrade"
                                + " continues.")
        private Optional<String> timeout = Optional.empty();

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            Output out = output.out();
            timeout.ifPresent(Times::parse); // fail before anything starts
            try (Connection controller = Connection.usual()) {
                var request =
                        UpgradeAgentsRequest.newBuilder()
                                .addAllHosts(hosts)
                                .setVersion(version)
                                .setAgain(again)
                                .setDryRun(dryRun)
                                .build();
                if (!yes && !dryRun) {
                    var would = ask(controller, request.toBuilder().setDryRun(true).build());
                    if (would.hasUpgrade() && !approved(out, would)) {
                        return ExitCode.FAILED;
                    }
                }
                var answer = ask(controller, request);
                if (answer.getRefusedCount() > 0) {
                    out.show(answer, () -> out.line(AgentsText.refused(answer)));
                    return ExitCode.FAILED;
                }
                if (!answer.hasUpgrade()) {
                    out.show(
                            answer,
                            () -> out.line("Nothing to do: all agents already run this version."));
                    return ExitCode.OK;
                }
                if (dryRun) {
                    out.show(
                            answer,
                            () -> out.line(AgentsText.would(answer.getUpgrade()).stripTrailing()));
                    return ExitCode.CHANGES;
                }
                return new AgentsWatch(out, controller, new Deadline(timeout))
                        .until(answer.getUpgrade().getId());
            }
        }

        private static UpgradeAgentsResponse ask(
                Connection controller, UpgradeAgentsRequest request) {
            return controller.ask(c -> c.agents().upgrade(request));
        }

        private static boolean approved(Output out, UpgradeAgentsResponse would) {
            return Confirmation.approved(
                    out,
                    AgentsText.would(would.getUpgrade()).stripTrailing(),
                    "yes",
                    "the agent upgrade needs confirmation",
                    "run the command again with --yes");
        }
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel the running agent upgrade.",
                "No further agents are upgraded. Hosts that have already started the new agent"
                        + " still finish their upgrade, or roll back if it fails."
            },
            footerHeading = "%nExamples:%n",
            footer = "  davit agents cancel")
    static final class Cancel implements Callable<Integer> {

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            AgentsUpgradeReply answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .agents()
                                    .cancel(CancelAgentsUpgradeRequest.getDefaultInstance()));
            Output out = output.out();
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "agent upgrade %s is cancelled; run davit agents to see which hosts were upgraded"
                                            .formatted(answer.getUpgrade().getId())));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "import",
            description = {
                "Import an agent archive for upgrades.",
                "Run this as root on the controller machine while the controller is running.",
                "The controller already includes the agent for its own version and architecture."
                        + " Use this command for other versions and architectures."
            },
            footerHeading = "%nExamples:%n",
            footer = "  davit agents import davit-agent-0.2.0-linux-arm64.tar.gz")
    static final class Import implements Callable<Integer> {

        @Parameters(paramLabel = "FILE", description = "davit-agent-VERSION-linux-ARCH.tar.gz.")
        private Path file = Path.of("");

        @Mixin private ConfigOptions config = new ConfigOptions();

        @Mixin private OutputOptions output = new OutputOptions();

        @Override
        public Integer call() {
            try {
                ControllerConfig read = ControllerConfigReader.read(config.file());
                try (Connection local = Connection.local(read.socket())) {
                    String sha256 = lay(read.state());
                    ImportAgentResponse answer =
                            local.ask(c ->
                                    c.onThisHost()
                                            .importAgent(
                                                    ImportAgentRequest.newBuilder()
                                                            .setSha256(sha256)
                                                            .build()));
                    Output out = output.out();
                    out.show(
                            answer,
                            () ->
                                    out.line(
                                            "imported agent %s for %s, sha256 %s"
                                                    .formatted(
                                                            answer.getAgent().getBuild(),
                                                            answer.getAgent().getArch(),
                                                            answer.getAgent().getSha256())));
                    return ExitCode.OK;
                }
            } catch (BadConfigException e) {
                throw refused(String.valueOf(e.getMessage()));
            } catch (IOException e) {
                throw refused(FileErrors.of(e));
            }
        }

        private CliException refused(String why) {
            return new CliException(
                    ExitCode.FAILED,
                    "cannot import " + file + ": " + why,
                    "run davit agents import FILE as root on the controller machine");
        }

        /** Named by its SHA-256. */
        private String lay(Path state) throws IOException {
            String sha256 = Digests.sha256Hex(file);
            try (var content = Files.newInputStream(file)) {
                AgentPackages.lay(state, sha256, Files.size(file), content);
            }
            return sha256;
        }
    }
}
