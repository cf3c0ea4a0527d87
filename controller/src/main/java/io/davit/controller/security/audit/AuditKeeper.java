package io.davit.controller.security.audit;

import io.davit.controller.security.audit.AuditChain.Checkpoint;
import io.davit.controller.security.audit.AuditChain.Verdict;
import io.davit.controller.state.store.Reads.Row;
import io.davit.controller.state.store.Records;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the trail within bounds on the disk, and tells its newest row to the log, which may be kept
 * elsewhere: what was told there cannot be undone here.
 */
public final class AuditKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(AuditKeeper.class);

    /** Half a gigabyte at most. */
    private static final int MOST = 500_000;

    private static final int AT_ONCE = 1_000;

    /** In one round: others wait for the same thread. */
    private static final int CUTS = 5;

    private final Changes changes;
    private final Records records;
    private final AuditChain chain;
    private final int most;
    private volatile Optional<Checkpoint> told = Optional.empty();

    public AuditKeeper(Changes changes, Records records, AuditChain chain) {
        this(changes, records, chain, MOST);
    }

    AuditKeeper(Changes changes, Records records, AuditChain chain, int most) {
        this.changes = changes;
        this.records = records;
        this.chain = chain;
        this.most = most;
    }

    /** Checks the whole trail, and that it holds a row that was told; by itself the last one. */
    public Verdict check(Optional<Checkpoint> row) {
        return chain.check(records, row.or(() -> told));
    }

    /** One round, to be done every few minutes. */
    public void look() {
        for (int i = 0; i < CUTS && isLong(); i++) {
            if (!cut()) {
                return;
            }
        }
        records.newest(AuditChain.ROWS, 1).stream()
                .map(row -> new Checkpoint(row.value().sequence(), row.value().mac()))
                .filter(row -> !told.equals(Optional.of(row)))
                .forEach(row -> {
                    told = Optional.of(row);
                    LOG.info("audit checkpoint {}:{}", row.sequence(), row.mac());
                });
    }

    private boolean isLong() {
        List<Row<AuditRow>> newest = records.newest(AuditChain.ROWS, 1);
        List<Row<AuditRow>> oldest = records.after(AuditChain.ROWS, AuditChain.id(0), 1);
        return !newest.isEmpty()
                && newest.getFirst().value().sequence() - oldest.getFirst().value().sequence()
                        >= most + AT_ONCE;
    }

    private boolean cut() {
        List<Row<AuditRow>> oldest = records.after(AuditChain.ROWS, AuditChain.id(0), AT_ONCE);
        String last = "audit/" + oldest.getLast().value().sequence();
        Optional<String> fault =
                changes.make(
                        new Change(Actor.controller(), "audit.cut", last, ""),
                        transaction -> chain.cut(records, transaction, oldest));
        fault.ifPresentOrElse(
                why ->
                        LOG.error(
                                "the audit log was not pruned because it failed verification: {}",
                                why),
                () -> LOG.info("pruned the audit log up to row {}", last));
        return fault.isEmpty();
    }
}
