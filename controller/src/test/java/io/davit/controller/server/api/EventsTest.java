package io.davit.controller.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.controller.security.audit.Change;
import io.davit.controller.state.store.Table;
import io.davit.proto.operator.v1.Event;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class EventsTest {

    record Note(String text) {}

    private static final Table<Note> NOTES = new Table<>("note", Note.class);

    private static void record(ClusterBench bench, String method, String target) {
        bench.changes.make(
                new Change(ClusterBench.ANN, "davit.operator.v1." + method, target, ""),
                transaction -> {
                    transaction.put(NOTES, target, new Note(target));
                    return target;
                });
    }

    @Test
    void unrelatedAuditRowsDoNotHideAnOlderEvent() throws Exception {
        try (var bench = new ClusterBench(false)) {
            record(bench, "Hosts/Approve", "h1");
            for (int i = 0; i < 2_100; i++) {
                record(bench, "Tokens/Create", "t" + i);
            }
            record(bench, "Hosts/Approve", "h2");
            var audit = new AuditTrail(bench.records);
            var events = new Events(bench.clusters, bench.stored, audit, bench.events);

            assertThat(events.since(Instant.EPOCH, "", _ -> true))
                    .extracting(Event::getText)
                    .containsExactlyInAnyOrder("hosts approve h1", "hosts approve h2");
        }
    }
}
