package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.Snapshots;
import io.davit.controller.model.spec.FieldReader.Found;
import java.util.Optional;

/** Reads how often a snapshot of etcd is to be taken, and how many are kept. */
final class SnapshotReader {

    /** Each snapshot is a copy of all data. */
    private static final String SHORTEST = "10m";

    private static final long MOST = 1_000;

    private final ProblemList problems;

    SnapshotReader(ProblemList problems) {
        this.problems = problems;
    }

    Snapshots read(Optional<FieldReader> section) {
        if (section.isEmpty()) {
            return Snapshots.NONE;
        }
        var every =
                section.get()
                        .text("every")
                        .flatMap(it ->
                                DurationText.read(it, SHORTEST, "31d", "snapshot-time", problems));
        var keep = section.get().number("keep").filter(this::isMany);
        section.get().end();
        return new Snapshots(every, keep.map(found -> found.value().intValue()));
    }

    private boolean isMany(Found<Long> found) {
        boolean good = found.value() >= 1 && found.value() <= MOST;
        if (!good) {
            problems.add(
                    found,
                    "snapshot-number",
                    "the number of snapshots to keep (%d) is out of range".formatted(found.value()),
                    "write a number from 1 to " + MOST);
        }
        return good;
    }
}
