package io.davit.controller.security.audit;

import io.davit.common.Digests;
import io.davit.common.Secret;
import io.davit.controller.state.store.Reads.Row;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The chain of audit rows: each row's mac covers the one before, so that a row that was changed,
 * moved or taken out shows, and the head tells how many there must be.
 *
 * <pre>
 *   cut: 1 to 4,000 ──▶ row 4,001 ──▶ row 4,002 ──▶ … ──▶ head
 * </pre>
 *
 * The oldest rows may be cut off; a sealed note of the last of them stands in their place. Who has
 * the state and its key can make another chain: a {@link Checkpoint} that is kept elsewhere shows
 * that.
 */
public final class AuditChain {

    static final Table<AuditRow> ROWS = new Table<>("audit", AuditRow.class);
    private static final Table<Head> HEAD = new Table<>("audit-head", Head.class);
    private static final Table<Cut> CUT = new Table<>("audit-cut", Cut.class);

    private static final int PAGE = 1_000;

    private final Secret key;
    private final Clock clock;

    /** A chain under this key. */
    public AuditChain(Secret key, Clock clock) {
        this.key = key;
        this.clock = clock;
    }

    /** The end of the chain, for checking that nothing was cut off. */
    public record Head(long sequence, String mac) {}

    /**
     * The last row that was cut off.
     *
     * @param seal HMAC-SHA-256 over both, lower-case hex
     */
    record Cut(long sequence, String mac, String seal) {}

    /** A row by its mac. */
    public record Checkpoint(long sequence, String mac) {}

    /**
     * What the chain is like.
     *
     * @param problem what is wrong with the first bad row; empty if the chain is whole
     * @param first sequence of the first row that is kept
     * @param last the last row that is whole
     */
    public record Verdict(Optional<String> problem, long first, Checkpoint last) {}

    void append(Transaction transaction, Change change, String result) {
        Head head = transaction.find(HEAD, "head").orElse(new Head(0, AuditRow.FIRST_PREV));
        AuditRow open =
                new AuditRow(
                        head.sequence() + 1,
                        clock.instant().truncatedTo(ChronoUnit.MILLIS),
                        change.actor().name(),
                        change.actor().access(),
                        change.actor().ip(),
                        change.method(),
                        change.target(),
                        Digests.sha256Hex(change.arguments()),
                        result,
                        head.mac(),
                        "");
        AuditRow row = open.withMac(mac(open));
        transaction.put(ROWS, id(row.sequence()), row);
        transaction.put(HEAD, "head", new Head(row.sequence(), row.mac()));
    }

    /**
     * Takes these rows out, the oldest that are kept.
     *
     * @return what is wrong with them; nothing is taken out then
     */
    Optional<String> cut(Records records, Transaction transaction, List<Row<AuditRow>> oldest) {
        var last = end(cut(records));
        for (Row<AuditRow> row : oldest) {
            var fault = fault(row, last);
            if (fault.isPresent()) {
                return fault;
            }
            last = new Checkpoint(row.value().sequence(), row.value().mac());
        }
        oldest.forEach(row -> transaction.remove(ROWS, row.id()));
        transaction.put(CUT, "last", new Cut(last.sequence(), last.mac(), seal(last)));
        return Optional.empty();
    }

    private static Cut cut(Records records) {
        return records.find(CUT, "last").orElse(new Cut(0, AuditRow.FIRST_PREV, ""));
    }

    private static Checkpoint end(Cut cut) {
        return new Checkpoint(cut.sequence(), cut.mac());
    }

    /**
     * Checks the whole chain, whatever is changed meanwhile.
     *
     * @param told a row that it must hold, by what was kept elsewhere
     */
    public Verdict check(Records records, Optional<Checkpoint> told) {
        while (true) {
            Cut cut = cut(records);
            Verdict verdict = check(records, cut, told);
            if (verdict.problem().isEmpty() || cut(records).equals(cut)) {
                return verdict;
            }
        }
    }

    private Verdict check(Records records, Cut cut, Optional<Checkpoint> told) {
        long first = cut.sequence() + 1;
        var last = end(cut);
        if (cut.sequence() > 0 && !cut.seal().equals(seal(last))) {
            return new Verdict(
                    Optional.of(
                            "the record of the pruned audit rows was modified, so the audit log"
                                    + " cannot be verified"),
                    first,
                    last);
        }
        while (true) {
            Head head = records.find(HEAD, "head").orElse(new Head(0, AuditRow.FIRST_PREV));
            List<Row<AuditRow>> page = records.after(ROWS, id(last.sequence()), PAGE);
            for (Row<AuditRow> found : page) {
                Optional<String> fault = fault(found, last);
                if (fault.isPresent()) {
                    return new Verdict(fault, first, last);
                }
                last = new Checkpoint(found.value().sequence(), found.value().mac());
            }
            if (page.isEmpty()) {
                return new Verdict(
                        missing(head, last)
                                .or(() -> told.flatMap(it -> difference(records, it, first))),
                        first,
                        last);
            }
        }
    }

    private Optional<String> fault(Row<AuditRow> found, Checkpoint before) {
        AuditRow row = found.value();
        long expected = before.sequence() + 1;
        if (row.sequence() != expected || !found.id().equals(id(expected))) {
            return Optional.of("audit row " + expected + " is missing");
        }
        if (!row.previousMac().equals(before.mac()) || !row.mac().equals(mac(row))) {
            return Optional.of("audit row " + expected + " was modified");
        }
        return Optional.empty();
    }

    /**
     * @param head as it was before the last rows were looked for
     */
    private static Optional<String> missing(Head head, Checkpoint last) {
        if (last.sequence() == 0) {
            return Optional.of(
                    "the audit log is empty, so its rows were deleted: even a new controller has"
                            + " some rows");
        }
        return head.sequence() == last.sequence() && head.mac().equals(last.mac())
                ? Optional.empty()
                : Optional.of(
                        "the audit rows after row %d are missing; the audit log should end at row %d"
                                .formatted(last.sequence(), head.sequence()));
    }

    private static Optional<String> difference(Records records, Checkpoint told, long first) {
        if (told.sequence() < first) {
            return Optional.of(
                    "audit row %d has been pruned, and the oldest remaining row is %d; use a later checkpoint"
                            .formatted(told.sequence(), first));
        }
        return records.find(ROWS, id(told.sequence()))
                        .filter(row -> row.mac().equals(told.mac()))
                        .isPresent()
                ? Optional.empty()
                : Optional.of(
                        "audit row %d does not match the checkpoint: this is a different audit log, or it was restored from an earlier backup"
                                .formatted(told.sequence()));
    }

    private String mac(AuditRow row) {
        return Digests.hmacHex(key, row.covered().getBytes(StandardCharsets.UTF_8));
    }

    private String seal(Checkpoint last) {
        return Digests.hmacHex(
                key,
                "cut %d %s"
                        .formatted(last.sequence(), last.mac())
                        .getBytes(StandardCharsets.UTF_8));
    }

    static String id(long seq) {
        return String.format(Locale.ROOT, "%015d", seq);
    }
}
