package io.davit.cli;

import com.google.protobuf.Duration;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.Event;
import io.davit.proto.operator.v1.EventsRequest;
import io.davit.proto.operator.v1.EventsResponse;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What happened, oldest first. */
@Command(
        name = "events",
        description = {
            "List recent events.",
            "Events include operations and the actions of operators. For the time since the"
                + " controller started, they also include hosts that connected or disconnected, and"
                + " health checks that failed or recovered."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit events --since 2h", "  davit events --cluster prod --since 7d"})
final class EventsCommand implements Callable<Integer> {

    /** The size at which the controller cuts an EventsResponse. */
    private static final int MOST_EVENTS = 1_000;

    @Option(
            names = "--cluster",
            paramLabel = "CLUSTER",
            description = "Show only the events of this cluster.",
            defaultValue = "")
    private String cluster = "";

    @Option(
            names = "--since",
            paramLabel = "LENGTH",
            description = "How far back to list, such as 30m or 7d (default: 24h).",
            defaultValue = "24h")
    private String since = "24h";

    @Mixin private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() {
        var request =
                EventsRequest.newBuilder()
                        .setCluster(cluster)
                        .setSince(Duration.newBuilder().setSeconds(Times.parse(since).toSeconds()))
                        .build();
        EventsResponse answer =
                ControllerCall.controller(connection -> connection.health().events(request));
        Output out = output.out();
        out.show(
                answer,
                () ->
                        out.table(
                                List.of("WHEN", "KIND", "CLUSTER", "HOST", "WHO", "WHAT"),
                                answer.getEventsList().stream().map(EventsCommand::row).toList()));
        if (answer.getEventsCount() >= MOST_EVENTS) {
            output.shortened(
                    "only the newest 1,000 events are shown; narrow them with --cluster or"
                            + " --since");
        }
        return ExitCode.OK;
    }

    private static List<String> row(Event event) {
        return List.of(
                Instant.ofEpochSecond(event.getAt().getSeconds()).toString(),
                event.getKind(),
                event.getCluster(),
                event.getHost(),
                event.getActor(),
                event.getRole().isEmpty()
                        ? event.getText()
                        : event.getRole() + " " + event.getText());
    }
}
