package io.davit.controller.fleet.session;

import io.davit.common.HostId;
import io.davit.common.Redaction;
import io.davit.proto.agent.v1.JournalEntry;
import io.davit.proto.agent.v1.JournalPage;
import io.davit.proto.agent.v1.JournalRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Reads the logs of a host through its agent, and makes the lines safe to show. */
public final class HostLogs {

    /** Shorter than the deadline of the operator's call, so that the error names the host. */
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private final GrpcAgents agents;

    public HostLogs(GrpcAgents agents) {
        this.agents = agents;
    }

    /**
     * Selects a page.
     *
     * @param cursor from the previous page; empty for the first page
     * @param tail how many lines before the end the first page starts
     * @param since the greatest age of a line on the first page; zero for any age
     */
    public record Query(List<String> units, String cursor, int tail, Duration since) {}

    /** One log line, with the time of the host's clock. */
    public record Line(Instant at, String unit, String text) {}

    /** The agent's answer. */
    public sealed interface Answer {}

    /** Lines, oldest first; {@code more} is true if the page is full. */
    public record Page(List<Line> lines, String cursor, boolean more) implements Answer {}

    /** The agent could not read the journal. */
    public record Failed(String cause) implements Answer {}

    /** The agent is of a release that cannot read logs. */
    public record AgentTooOld() implements Answer {}

    /** Asks the host for one page. */
    public Answer read(HostId host, Query query) throws HostAwayException, InterruptedException {
        AgentSession session = agents.session(host);
        if (!session.readsJournal()) {
            return new AgentTooOld();
        }
        JournalPage page =
                session.journal(
                        JournalRequest.newBuilder()
                                .addAllUnits(query.units())
                                .setCursor(query.cursor())
                                .setTail(query.tail())
                                .setSinceSeconds(query.since().toSeconds()),
                        DEADLINE);
        if (!page.getError().isEmpty()) {
            return new Failed(ForeignText.line(page.getError()));
        }
        return new Page(
                page.getEntriesList().stream().map(HostLogs::line).toList(),
                ForeignText.line(page.getCursor()),
                page.getMore());
    }

    private static Line line(JournalEntry entry) {
        return new Line(
                ForeignTime.instant(entry.getTimeMs()),
                ForeignText.line(entry.getUnit()),
                Redaction.of(ForeignText.line(entry.getText())));
    }
}
