package io.davit.cli.cluster;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Deadline;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputOptions;
import io.davit.cli.view.SafeText;
import io.davit.cli.view.StatusText;
import io.davit.proto.operator.v1.ClusterStatus;
import io.davit.proto.operator.v1.StatusRequest;
import io.davit.proto.operator.v1.StatusResponse;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** One screen: what is well, what is not, what may still fail. */
@Command(
        name = "status",
        description = "Show the current health of clusters and hosts.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every cluster is healthy or is only waiting for a CNI",
            "1:a cluster is degraded, or an internal error occurred",
            "2:a cluster is down",
            "3:the controller refused the request",
            "64:invalid command line",
            "69:the controller is unreachable"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit status",
            "  davit status prod --watch",
            "  davit status -o json | jq .clusters[].health"
        })
public final class StatusCommand implements Callable<Integer> {

    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Cursor to the upper left corner, and everything below it away (ECMA-48: CUP, ED). */
    private static final String CLEAR = "\u001b[H\u001b[J";

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Show only this cluster.",
            defaultValue = "")
    private String cluster = "";

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every 2 seconds until interrupted.")
    private boolean watch;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "With --watch, stop after this time, such as 10m (default: no limit).")
    private Optional<String> timeout = Optional.empty();

    @Mixin private OutputOptions output = new OutputOptions();

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        var deadline = new Deadline(timeout);
        StatusResponse answer = ask();
        if (!watch) {
            show(answer);
            return exitCode(answer);
        }
        boolean terminal = System.console() != null && !output.json();
        PrintWriter out = command.commandLine().getOut();
        String last = "";
        while (true) {
            String now = answer.getClustersList().stream().map(StatusCommand::gist).toList() + "";
            if (terminal) {
                out.print(CLEAR + SafeText.of(StatusText.of(answer)));
                out.flush();
            } else if (!now.equals(last)) {
                show(answer);
            }
            last = now;
            if (!deadline.pause(PAUSE)) {
                return exitCode(answer);
            }
            answer = ask();
        }
    }

    private StatusResponse ask() {
        return ControllerCall.controller(connection ->
                connection
                        .clusters()
                        .status(StatusRequest.newBuilder().setCluster(cluster).build()));
    }

    private void show(StatusResponse answer) {
        Output out = output.out();
        out.show(answer, () -> out.line(StatusText.of(answer).stripTrailing()));
    }

    /** What makes another line worth printing where there is no terminal: no ages, no numbers. */
    private static String gist(ClusterStatus cluster) {
        return cluster.getName()
                + cluster.getHealth()
                + cluster.getFindingsList()
                + cluster.getRunningOperation()
                + cluster.getVirtualIp().getHoldersList()
                + cluster.getHostsList().stream()
                        .map(host ->
                                host.getConnection()
                                        + host.getRoleStatusList().stream()
                                                .map(role -> role.getState() + role.getDetail())
                                                .toList())
                        .toList();
    }

    static int exitCode(StatusResponse answer) {
        return answer.getClustersList().stream()
                .mapToInt(it ->
                        switch (it.getHealth()) {
                            case "down" -> ExitCode.DOWN;
                            case "degraded" -> ExitCode.DEGRADED;
                            default -> ExitCode.OK;
                        })
                .max()
                .orElse(ExitCode.OK);
    }
}
