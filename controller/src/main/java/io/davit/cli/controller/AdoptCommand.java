package io.davit.cli.controller;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.cli.view.PlanText;
import io.davit.proto.operator.v1.AdoptedHost;
import io.davit.proto.operator.v1.ConfirmRequest;
import io.davit.proto.operator.v1.ConfirmResponse;
import io.davit.proto.operator.v1.DifferencesRequest;
import io.davit.proto.operator.v1.DifferencesResponse;
import java.io.Console;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "adopt",
        description = {
            "Review a restored controller and let it take over.",
            "Lists the differences between the restored state and the hosts. With --confirm,"
                + " accepts the restored state and ends the read-only adopt mode. This command does"
                + " not import existing clusters."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit adopt",
            "  davit adopt --confirm",
            "  davit adopt --confirm --without web-3"
        })
public final class AdoptCommand extends OutputCommand {

    @Option(
            names = "--confirm",
            description =
                    "End adopt mode, the read-only mode of a controller that was restored from a"
                            + " backup. The controller restarts.")
    private boolean confirm;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(
            names = {"--unreachable", "--without"},
            paramLabel = "HOST",
            arity = "1..*",
            description = "Do not wait for these offline hosts.")
    private List<String> without = List.of();

    @Override
    protected int run(Output out) {
        return confirm ? confirm(out) : list(out);
    }

    private int list(Output out) {
        DifferencesResponse answer =
                ControllerCall.controller(connection ->
                        connection.adoption().differences(DifferencesRequest.getDefaultInstance()));
        out.show(answer, () -> print(answer, out));
        return ExitCode.OK;
    }

    private static void print(DifferencesResponse answer, Output out) {
        out.line(
                "This controller was restored from a backup taken at %s (epoch %d, a counter of controller starts). It is in adopt mode and changes no hosts until you run davit adopt --confirm."
                        .formatted(
                                Instant.ofEpochSecond(answer.getBackedUpAt().getSeconds()),
                                answer.getEpoch()));
        out.line("");
        var rows = new ArrayList<List<String>>();
        for (AdoptedHost host : answer.getHostsList()) {
            rows.add(
                    List.of(
                            host.getHostId().substring(0, 8),
                            host.getHostname(),
                            host.getCluster().isEmpty()
                                    ? "-"
                                    : host.getCluster() + "/" + host.getNameInCluster(),
                            host.getConnected() ? "connected" : "offline",
                            host.getConnected() ? Long.toString(host.getHighestEpoch()) : "?"));
        }
        out.table(List.of("HOST", "HOSTNAME", "CLUSTER", "SESSION", "HIGHEST EPOCH"), rows);
        answer.getHostsList().stream()
                .filter(host -> !host.getProblem().isEmpty())
                .forEach(host -> out.line("! " + host.getHostname() + ": " + host.getProblem()));
        answer.getUnknownAgentsList()
                .forEach(agent ->
                        out.line(
                                "! agent %s tried to connect %s and was refused: %s"
                                        .formatted(
                                                agent.getHostId(),
                                                Times.relative(agent.getLastSeen(), Instant.now()),
                                                agent.getWhy())));
        answer.getPlansList()
                .forEach(plan -> {
                    out.line("");
                    out.line(PlanText.of(plan).stripTrailing());
                });
        answer.getUnplannedList().forEach(why -> out.line("! cannot plan cluster " + why));
        out.line("");
        out.line("Changes that the backup may be missing:");
        answer.getUnknownList().forEach(sentence -> out.line("  - " + sentence));
        out.line("");
        out.line(
                "next: run davit adopt --confirm to let this controller take over; that command"
                        + " does not itself change any host");
    }

    private int confirm(Output out) {
        if (!yes) {
            ask();
        }
        ConfirmResponse answer =
                ControllerCall.controller(connection ->
                        connection
                                .adoption()
                                .confirm(
                                        ConfirmRequest.newBuilder()
                                                .addAllWithout(without)
                                                .build()));
        out.show(
                answer,
                () ->
                        out.line(
                                "adopt mode ended; the controller restarts with epoch %d (a counter of controller starts), and can then change hosts again"
                                        .formatted(answer.getEpoch())));
        return ExitCode.OK;
    }

    private static void ask() {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot ask for confirmation: this is not a terminal",
                    "add --yes to confirm");
        }
        String said =
                console.readLine(
                        "Review the output of davit adopt first. Type adopt to continue: ");
        if (!"adopt".equals(said)) {
            throw new CliException(
                    ExitCode.FAILED,
                    "not confirmed; nothing was changed",
                    "run davit adopt to review the differences");
        }
    }
}
