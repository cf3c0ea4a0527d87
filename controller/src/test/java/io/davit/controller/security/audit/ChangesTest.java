package io.davit.controller.security.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.Secret;
import io.davit.controller.state.store.Document;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.WriteBatch;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class ChangesTest {

    private static final Table<Counter> COUNTERS = new Table<>("counter", Counter.class);
    private static final Secret KEY = Secret.ofText("audit key");
    private static final Change CHANGE =
            new Change(new Actor("operator/anna", "admin", "198.18.0.1"), "m", "counter/a", "x");

    private final InMemoryStore store = new InMemoryStore();
    private final Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
    private final Changes changes = new Changes(store, KEY, clock);
    private final Records records = new Records(store);
    private final AuditChain chain = new AuditChain(KEY, clock);

    record Counter(int n) {}

    private Optional<String> problem() {
        return chain.check(records, Optional.empty()).problem();
    }

    private int increment() {
        return changes.make(
                CHANGE,
                transaction -> {
                    int n = transaction.find(COUNTERS, "a").map(Counter::n).orElse(0) + 1;
                    transaction.put(COUNTERS, "a", new Counter(n));
                    return n;
                });
    }

    @Test
    void aChangeAndItsRowStandTogether() {
        increment();
        assertThat(records.find(COUNTERS, "a")).contains(new Counter(1));
        assertThat(new AuditTrail(records).newest(10))
                .singleElement()
                .satisfies(row -> {
                    assertThat(row.actor()).isEqualTo("operator/anna");
                    assertThat(row.result()).isEqualTo("ok");
                    assertThat(row.argumentsSha256()).hasSize(64);
                });
        assertThat(problem()).isEmpty();
    }

    @Test
    void workThatThrowsLeavesNothing() {
        assertThatThrownBy(() ->
                        changes.make(
                                CHANGE,
                                transaction -> {
                                    transaction.put(COUNTERS, "a", new Counter(9));
                                    throw new IllegalArgumentException("no");
                                }))
                .hasMessage("no");
        assertThat(records.find(COUNTERS, "a")).isEmpty();
        assertThat(new AuditTrail(records).newest(10)).isEmpty();
    }

    @Test
    void workThatOnlyReadsLeavesNoRow() {
        changes.make(CHANGE, transaction -> transaction.find(COUNTERS, "a"));
        assertThat(new AuditTrail(records).newest(10)).isEmpty();
    }

    @Test
    void parallelChangesLoseNothing() throws Exception {
        try (var pool = Executors.newVirtualThreadPerTaskExecutor()) {
            var done = new ArrayList<Future<Integer>>();
            for (int i = 0; i < 50; i++) {
                done.add(pool.submit(this::increment));
            }
            for (Future<Integer> future : done) {
                future.get();
            }
        }
        assertThat(records.find(COUNTERS, "a")).contains(new Counter(50));
        assertThat(new AuditTrail(records).newest(100)).hasSize(50);
        assertThat(problem()).isEmpty();
    }

    @Test
    void aChangeBySomebodyElseInBetweenIsSeen() throws Exception {
        increment();
        var first = new ArrayList<Integer>();
        int result =
                changes.make(
                        CHANGE,
                        transaction -> {
                            int n = transaction.find(COUNTERS, "a").orElseThrow().n();
                            if (first.isEmpty()) {
                                overwrite("counter/a", "{\"n\":10}");
                            }
                            first.add(n);
                            transaction.put(COUNTERS, "a", new Counter(n + 1));
                            return n + 1;
                        });
        assertThat(first).containsExactly(1, 10);
        assertThat(result).isEqualTo(11);
    }

    private void overwrite(String key, String text) {
        try {
            store.commit(new WriteBatch(Map.of(), Map.of(key, Optional.of(text))));
        } catch (io.davit.controller.state.store.ConflictException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aRowThatWasChangedMovedOrTakenOutShows() {
        for (int i = 0; i < 5; i++) {
            increment();
        }
        List<Document> rows = store.list("audit/");
        Document third = rows.get(2);
        overwrite(third.key(), third.content().replace("anna", "otto"));
        assertThat(problem()).contains("audit row 3 was modified");
        overwrite(third.key(), rows.get(3).content());
        assertThat(problem()).isPresent();
        overwrite(third.key(), third.content());
        assertThat(problem()).isEmpty();
        remove(third.key());
        assertThat(problem()).contains("audit row 3 is missing");
        overwrite(third.key(), third.content());
        remove(rows.get(4).key());
        assertThat(problem()).get().asString().contains("after row 4");
    }

    private void remove(String key) {
        try {
            store.commit(new WriteBatch(Map.of(), Map.of(key, Optional.empty())));
        } catch (io.davit.controller.state.store.ConflictException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anotherKeysChainIsNotOurs() {
        increment();
        assertThat(
                        new AuditChain(Secret.ofText("other"), clock)
                                .check(records, Optional.empty())
                                .problem())
                .isPresent();
    }

    @Test
    void theOldestRowsAreCutAndWhatIsLeftIsStillAChain() {
        for (int i = 0; i < 2_100; i++) {
            increment();
        }
        var keeper = new AuditKeeper(changes, records, chain, 1_000);
        keeper.look();

        var seen = keeper.check(Optional.empty());
        assertThat(seen.problem()).isEmpty();
        assertThat(seen.first()).isEqualTo(1_001);
        assertThat(seen.last().sequence()).as("the cut is a change as well").isEqualTo(2_101);
        assertThat(new AuditTrail(records).after(0, 1).getFirst().sequence()).isEqualTo(1_001);

        String note = store.read("audit-cut/last").orElseThrow().content();
        overwrite("audit-cut/last", note.replace("1000", "1001"));
        assertThat(problem())
                .contains(
                        "the record of the pruned audit rows was modified, so the audit log cannot"
                                + " be verified");
        remove("audit-cut/last");
        assertThat(problem()).contains("audit row 1 is missing");
    }

    @Test
    void aRowThatWasToldElsewhereShowsAnotherTrail() {
        increment();
        var told = chain.check(records, Optional.empty()).last();
        increment();
        assertThat(chain.check(records, Optional.of(told)).problem()).isEmpty();

        var anew = new InMemoryStore();
        var others = new Changes(anew, KEY, Clock.offset(clock, java.time.Duration.ofDays(1)));
        for (int i = 0; i < 3; i++) {
            others.denied("agents", CHANGE, "no right");
        }
        assertThat(chain.check(new Records(anew), Optional.empty()).problem()).isEmpty();
        assertThat(chain.check(new Records(anew), Optional.of(told)).problem())
                .get()
                .asString()
                .contains("row 1 does not match the checkpoint");
    }

    @Test
    void aFloodOfDeniedCallsIsCountedNotKept() {
        for (int i = 0; i < 500; i++) {
            changes.denied("agents", CHANGE, "no right");
        }
        assertThat(new AuditTrail(records).newest(1000)).hasSize(20);
        var later = new Changes(store, KEY, Clock.offset(clock, java.time.Duration.ofSeconds(1)));
        later.denied("agents", CHANGE, "no right");
        assertThat(problem()).isEmpty();
        assertThat(new AuditTrail(records).newest(1).getFirst().result())
                .isEqualTo("denied: no right");
    }

    @Test
    void aFloodAtOneDoorHidesNoDeniedCallAtAnother() {
        for (int i = 0; i < 500; i++) {
            changes.denied("enrolment", CHANGE, "flood");
        }
        changes.denied("operators", CHANGE, "no right");

        assertThat(new AuditTrail(records).newest(1).getFirst().result())
                .isEqualTo("denied: no right");
    }
}
