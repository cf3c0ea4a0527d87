package io.davit.cli.support;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputOptions;
import io.davit.cli.common.Times;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints or follows the logs of Davit's units on one host. */
@Command(
        name = "logs",
        description = {
            "Print a host's etcd, K3s, HAProxy or agent logs.",
            "The agent reads the host's journal, so you need no SSH access. Times are in UTC. Needs"
                    + " the access level maintainer."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit logs w1",
            "  davit logs prod/e2 etcd --since 10m",
            "  davit logs s1 k3s -f"
        })
public final class LogsCommand implements Callable<Integer> {

    private static final int USUAL_TAIL = 200;
    private static final Duration POLL = Duration.ofSeconds(1);

    @Parameters(
            index = "0",
            paramLabel = "HOST",
            description = "A host name, CLUSTER/NAME, or at least 6 digits of a host ID.")
    private String host = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "UNIT",
            description =
                    "One of davit-agent, etcd, haproxy, keepalived, k3s and k3s-agent (default: all"
                            + " that Davit runs on the host).")
    private String unit = "";

    @Option(
            names = {"-f", "--follow"},
            description = "Keep printing new lines until you press Ctrl-C.")
    private boolean follow;

    @Option(
            names = {"-n", "--tail", "--lines"},
            paramLabel = "COUNT",
            description =
                    "Start this many lines before the end, at most 10,000 (default: 200, or 10,000"
                            + " with --since).")
    private Optional<Integer> tail = Optional.empty();

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "Skip lines that are older than this, such as 10m or 2h.")
    private Optional<String> since = Optional.empty();

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() throws InterruptedException {
        int lines = tail.orElse(since.isPresent() ? LogReader.MOST_LINES : USUAL_TAIL);
        checkTail(lines);
        Duration age = since.map(Times::parse).orElse(Duration.ZERO);
        Output out = output.out();
        try (Connection connection = Connection.usual()) {
            var reader =
                    new LogReader(
                            request -> connection.ask(it -> it.logs().read(request)),
                            host,
                            unit,
                            lines,
                            age);
            int printed = print(reader, lines, out);
            if (tail.isEmpty() && printed >= lines) {
                output.shortened(
                        "only the last %d lines are shown; --tail sets the number, up to 10,000"
                                .formatted(lines));
            }
            while (follow && !out.isClosed()) {
                Thread.sleep(POLL);
                print(reader, LogReader.MOST_LINES, out);
            }
        }
        return ExitCode.OK;
    }

    static void checkTail(int lines) {
        if (lines < 0 || lines > LogReader.MOST_LINES) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--tail: invalid count %d; expected 0 to 10,000".formatted(lines),
                    "");
        }
    }

    private static int print(LogReader reader, int enough, Output out) {
        return reader.read(enough, line -> out.show(line, () -> out.line(LogReader.text(line))));
    }
}
