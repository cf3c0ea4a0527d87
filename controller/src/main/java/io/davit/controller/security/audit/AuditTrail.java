package io.davit.controller.security.audit;

import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import java.util.List;
import java.util.stream.Stream;

/** The audit rows, for reading. */
public final class AuditTrail {

    private static final int PAGE = 1_000;

    private final Records records;

    public AuditTrail(Records records) {
        this.records = records;
    }

    /** Returns the newest rows, newest first. */
    public List<AuditRow> newest(int limit) {
        return records.newest(AuditChain.ROWS, limit).stream().map(Reads.Row::value).toList();
    }

    /** Returns all rows, newest first. Rows are read in pages as the stream is consumed. */
    public Stream<AuditRow> newestFirst() {
        return Stream.iterate(newest(PAGE), page -> !page.isEmpty(), this::before)
                .flatMap(List::stream);
    }

    private List<AuditRow> before(List<AuditRow> page) {
        long oldest = page.getLast().sequence();
        return after(Math.max(0, oldest - 1 - PAGE), PAGE).reversed().stream()
                .filter(row -> row.sequence() < oldest)
                .toList();
    }

    /** Those behind this sequence number, oldest first. */
    public List<AuditRow> after(long sequence, int limit) {
        return records.after(AuditChain.ROWS, AuditChain.id(sequence), limit).stream()
                .map(Reads.Row::value)
                .toList();
    }
}
