package io.davit.cli.cluster;

import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Deadline;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.controller.server.api.ListLimits;
import io.davit.proto.operator.v1.Event;
import io.davit.proto.operator.v1.EventsRequest;
import io.davit.proto.operator.v1.EventsResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What happened, oldest first. */
@Command(
        name = "events",
        description = {
            "List recent events.",
            "Events include operations and the actions of Davit users. For the time since the"
                + " controller started, they also include hosts that connected or disconnected, and"
                + " health checks that failed or recovered."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit events --since 2h",
            "  davit events --cluster prod --since 7d",
            "  davit events --watch"
        })
public final class EventsCommand extends OutputCommand {

    private static final Duration POLL = Duration.ofSeconds(2);

    /** How far each poll reaches into the previous one, for events that are recorded late. */
    private static final Duration OVERLAP = Duration.ofMinutes(1);

    @Option(
            names = "--cluster",
            paramLabel = "CLUSTER",
            description = "Show only the events of this cluster.",
            defaultValue = "")
    private String cluster = "";

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "How far back to list, such as 30m or 7d (default: 24h).",
            defaultValue = "24h")
    private String since = "24h";

    @Option(
            names = {"-w", "--watch"},
            description = "Keep printing new events until interrupted.")
    private boolean watch;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "With --watch, stop after this time, such as 10m (default: no limit).")
    private Optional<String> timeout = Optional.empty();

    @Override
    protected int run(Output out) throws InterruptedException {
        Duration wanted = Times.parse(since);
        var deadline = new Deadline(timeout);
        try (Connection controller = Connection.usual()) {
            EventsResponse answer = ask(controller, wanted);
            out.show(
                    answer,
                    () ->
                            out.table(
                                    List.of("TIME", "KIND", "CLUSTER", "HOST", "ACTOR", "MESSAGE"),
                                    answer.getEventsList().stream()
                                            .map(EventsCommand::row)
                                            .toList()));
            if (answer.getEventsCount() >= ListLimits.EVENTS) {
                output.shortened(
                        "only the newest %d events are shown; narrow them with --cluster or --since"
                                .formatted(ListLimits.EVENTS));
            }
            if (watch) {
                follow(controller, answer, wanted, deadline, out);
            }
        }
        return ExitCode.OK;
    }

    private void follow(
            Connection controller,
            EventsResponse first,
            Duration wanted,
            Deadline deadline,
            Output out)
            throws InterruptedException {
        var feed = new EventFeed();
        feed.newIn(first.getEventsList());
        long earliest = first.getNow().getSeconds() - wanted.toSeconds();
        long polled = System.nanoTime();
        while (deadline.pause(POLL) && !out.isClosed()) {
            Duration window = OVERLAP.plusNanos(System.nanoTime() - polled);
            polled = System.nanoTime();
            EventsResponse answer = ask(controller, window);
            List<Event> added =
                    feed.newIn(answer.getEventsList()).stream()
                            .filter(event -> event.getAt().getSeconds() >= earliest)
                            .toList();
            if (added.size() >= ListLimits.EVENTS) {
                output.shortened(
                        "events arrive too fast, so some are missing; add --cluster to watch only"
                                + " one cluster");
            }
            if (!added.isEmpty()) {
                out.show(
                        answer.toBuilder().clearEvents().addAllEvents(added).build(),
                        () -> out.rows(added.stream().map(EventsCommand::row).toList()));
            }
        }
    }

    private EventsResponse ask(Connection controller, Duration window) {
        var request =
                EventsRequest.newBuilder()
                        .setCluster(cluster)
                        .setSince(
                                com.google.protobuf.Duration.newBuilder()
                                        .setSeconds(window.toSeconds()))
                        .build();
        return controller.ask(c -> c.health().events(request));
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
