package io.davit.agent.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.json.Json;
import io.davit.proto.agent.v1.JournalEntry;
import io.davit.proto.agent.v1.JournalPage;
import io.davit.proto.agent.v1.JournalRequest;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class UnitJournalTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final List<ObjectNode> stored = new ArrayList<>();
    private final FakeProcesses processes = new FakeProcesses();
    private final UnitJournal journal =
            new UnitJournal(processes, List.of("etcd", "k3s"), InstantSource.fixed(NOW));

    @BeforeEach
    void installJournalctl() {
        processes.when(_ -> true, this::journalctl);
    }

    /** As journalctl does, counts --lines from a cursor if there is one, and else from the end. */
    private Finished journalctl(List<String> argv) {
        int lines = option(argv, "--lines=").orElseThrow();
        int from =
                option(argv, "--cursor=i=")
                        .or(() -> option(argv, "--after-cursor=i=").map(index -> index + 1))
                        .orElse(Math.max(0, stored.size() - lines));
        return new Finished(
                0,
                stored.stream()
                        .skip(from)
                        .limit(lines)
                        .map(Json::write)
                        .collect(Collectors.joining("\n")),
                "");
    }

    private static Optional<Integer> option(List<String> argv, String name) {
        return argv.stream()
                .filter(it -> it.startsWith(name))
                .findFirst()
                .map(it -> Integer.valueOf(it.substring(name.length())));
    }

    private ObjectNode log(long secondsAgo, String message) {
        ObjectNode entry =
                Json.object()
                        .put("__CURSOR", "i=" + stored.size())
                        .put(
                                "__REALTIME_TIMESTAMP",
                                String.valueOf(NOW.minusSeconds(secondsAgo).toEpochMilli() * 1000))
                        .put("_SYSTEMD_UNIT", "etcd.service")
                        .put("MESSAGE", message);
        stored.add(entry);
        return entry;
    }

    private static JournalRequest.Builder etcd() {
        return JournalRequest.newBuilder().addUnits("etcd");
    }

    private static List<String> texts(JournalPage page) {
        return page.getEntriesList().stream().map(JournalEntry::getText).toList();
    }

    @Test
    void pagesHaveNoGapAndNoRepeatedLine() throws InterruptedException {
        IntStream.range(0, 300).forEach(i -> log(0, "line " + i));

        JournalPage first = journal.read(etcd().setTail(150).build());
        JournalPage second = journal.read(etcd().setCursor(first.getCursor()).build());
        JournalPage third = journal.read(etcd().setCursor(second.getCursor()).build());

        assertThat(texts(first)).hasSize(100).startsWith("line 150").endsWith("line 249");
        assertThat(first.getMore()).isTrue();
        assertThat(texts(second)).hasSize(50).startsWith("line 250").endsWith("line 299");
        assertThat(second.getMore()).isFalse();
        assertThat(texts(third)).isEmpty();
        assertThat(third.getCursor()).isEqualTo(second.getCursor());
    }

    @Test
    void sinceSkipsOlderLinesAndATailOfZeroSkipsAll() throws InterruptedException {
        log(120, "old");
        log(30, "recent");

        assertThat(texts(journal.read(etcd().setTail(10).setSinceSeconds(60).build())))
                .containsExactly("recent");
        JournalPage none = journal.read(etcd().setTail(0).build());
        assertThat(texts(none)).isEmpty();
        log(0, "new");
        assertThat(texts(journal.read(etcd().setCursor(none.getCursor()).build())))
                .containsExactly("new");
    }

    @Test
    void longLinesAreShortenedVisiblyAndEndThePageEarly() throws InterruptedException {
        IntStream.range(0, 100).forEach(_ -> log(0, "€".repeat(9_000)));

        JournalPage page = journal.read(etcd().setTail(100).build());

        assertThat(page.getSerializedSize()).isLessThan(UnitJournal.PAGE_BYTES + (16 << 10));
        assertThat(texts(page)).isNotEmpty().allMatch(text -> text.endsWith("…"));
        assertThat(page.getMore()).isTrue();
        assertThat(page.getCursor()).isEqualTo("i=" + (page.getEntriesCount() - 1));
    }

    @Test
    void escapesControlCharactersAndMasksSecrets() throws InterruptedException {
        log(0, "").putArray("MESSAGE").add(27).add((int) '[').add((int) 'm');
        log(0, "--token=hunter2").put("UNIT", "k3s.service");

        JournalPage page = journal.read(etcd().setTail(2).build());

        assertThat(texts(page)).containsExactly("\\x1b[m", "--token=***");
        assertThat(page.getEntriesList())
                .extracting(JournalEntry::getUnit)
                .containsExactly("etcd", "k3s");
    }

    @Test
    void refusesOtherUnitsAndInvalidCursorsWithoutRunningAnything() throws InterruptedException {
        for (var request :
                List.of(etcd().addUnits("ssh"), etcd().addUnits("*"), etcd().clearUnits())) {
            assertThat(journal.read(request.build()).getError())
                    .isEqualTo("the agent reads only the logs of etcd, k3s");
        }
        assertThat(journal.read(etcd().setCursor("i=1 --file=x").build()).getError())
                .contains("not a valid journal cursor");
        assertThat(processes.ran()).isEmpty();
    }

    @Test
    void reportsWhyJournalctlFailed() throws InterruptedException {
        processes.when(_ -> true, _ -> new Finished(1, "", "Failed to seek to cursor"));

        assertThat(journal.read(etcd().setCursor("i=1").build()).getError())
                .isEqualTo("journalctl failed: Failed to seek to cursor");
    }
}
