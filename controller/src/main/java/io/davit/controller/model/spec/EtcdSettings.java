package io.davit.controller.model.spec;

import io.davit.controller.model.spec.FieldReader.Found;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads what a spec may set of etcd itself, in etcd's own words and with the bounds that its start
 * has (server/embed/config.go): for slow disks and networks, and for large clusters. Compaction is
 * not among it, since Kubernetes compacts by itself.
 *
 * @see <a href="https://etcd.io/docs/latest/tuning/">tuning</a>
 */
final class EtcdSettings {

    static final String HEARTBEAT = "heartbeat-interval";
    static final String ELECTION = "election-timeout";
    static final String QUOTA = "quota-backend-bytes";

    /** etcd's own where nothing is set. */
    static final long DEFAULT_QUOTA = 2L << 30;

    private static final long DEFAULT_HEARTBEAT = 100;
    private static final long DEFAULT_ELECTION = 1_000;
    private static final long MOST_ELECTION = 50_000;

    /** Above it etcd warns at each start. */
    private static final long MOST_QUOTA = 8L << 30;

    private final ProblemList problems;

    EtcdSettings(ProblemList problems) {
        this.problems = problems;
    }

    /** Those that are set, by etcd's names. */
    SortedMap<String, Long> read(Optional<FieldReader> section) {
        if (section.isEmpty()) {
            return Collections.emptySortedMap();
        }
        var heartbeat =
                within(section.get().number(HEARTBEAT), 1, MOST_ELECTION / 5, "milliseconds");
        var election = within(section.get().number(ELECTION), 5, MOST_ELECTION, "milliseconds");
        var quota =
                within(section.get().bytes(QUOTA), DEFAULT_QUOTA, MOST_QUOTA, "bytes; 2Gi to 8Gi");
        long beat = heartbeat.map(Found::value).orElse(DEFAULT_HEARTBEAT);
        long patience = election.map(Found::value).orElse(DEFAULT_ELECTION);
        if (patience < 5 * beat) {
            election.or(() -> heartbeat)
                    .ifPresent(found ->
                            add(
                                    found,
                                    "etcd does not start with %s %d and %s %d"
                                            .formatted(HEARTBEAT, beat, ELECTION, patience),
                                    "write an %s of at least %d".formatted(ELECTION, 5 * beat)));
        }
        var settings = new TreeMap<String, Long>();
        for (var found : List.of(heartbeat, election, quota)) {
            found.ifPresent(it -> settings.put(it.path().substring("etcd.".length()), it.value()));
        }
        return settings;
    }

    private Optional<Found<Long>> within(
            Optional<Found<Long>> field, long least, long most, String unit) {
        return field.filter(found -> {
            boolean good = found.value() >= least && found.value() <= most;
            if (!good) {
                add(
                        found,
                        found.value() + " is out of range",
                        "write a number from %d to %d (%s)".formatted(least, most, unit));
            }
            return good;
        });
    }

    private void add(Found<Long> found, String message, String remedy) {
        problems.add(found, "etcd-setting", message, remedy);
    }
}
