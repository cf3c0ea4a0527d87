package io.davit.controller.cluster.agentupgrade;

import io.davit.controller.cluster.status.Health;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An upgrade of agents as it is stored; its hosts are stored beside it, one by one.
 *
 * @param again also to what did not stand its trial on a host before
 * @param health of each cluster as it began
 * @param causes all of them, when it did not end well
 */
public record UpgradeRecord(
        String id,
        String version,
        State state,
        String operator,
        boolean again,
        Map<String, Health> health,
        Instant startedAt,
        Optional<Instant> endedAt,
        List<Blocker> causes) {

    static final Table<UpgradeRecord> TABLE = new Table<>("agent-upgrade", UpgradeRecord.class);

    /** Where it is. */
    public enum State {
        RUNNING,
        /** No further host begins; those that have begun end. */
        CANCELLING,
        DONE,
        FAILED,
        /** Hosts were away. */
        INCOMPLETE,
        CANCELLED;

        boolean ended() {
            return this != RUNNING && this != CANCELLING;
        }
    }

    public UpgradeRecord {
        health = Map.copyOf(health);
        causes = List.copyOf(causes);
    }

    /** The one that runs. */
    static Optional<UpgradeRecord> running(Reads reads) {
        return reads.all(TABLE).stream()
                .map(Reads.Row::value)
                .filter(upgrade -> !upgrade.state().ended())
                .findFirst();
    }

    /** The ids of all that are remembered. */
    public static List<String> ids(Reads reads) {
        return reads.all(TABLE).stream().map(Reads.Row::id).toList();
    }

    /** Ends what ran when a backup was taken, in the change that restores. */
    public static void endRestored(Transaction transaction, Blocker why, Instant now) {
        running(transaction)
                .map(upgrade -> upgrade.ended(State.FAILED, List.of(why), now))
                .ifPresent(upgrade -> transaction.put(TABLE, upgrade.id(), upgrade));
    }

    UpgradeRecord cancelling() {
        return new UpgradeRecord(
                id, version, State.CANCELLING, operator, again, health, startedAt, endedAt, causes);
    }

    UpgradeRecord ended(State how, List<Blocker> why, Instant now) {
        return new UpgradeRecord(
                id, version, how, operator, again, health, startedAt, Optional.of(now), why);
    }
}
