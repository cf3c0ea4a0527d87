package io.davit.controller.model.spec;

import java.time.Duration;
import java.util.Optional;

/** Reads how long a worker may be away until a spare machine takes its place. */
final class SparesReader {

    /** Kubernetes waits for so long before it starts a node's Pods elsewhere. */
    private static final String SHORTEST = "5m";

    private final ProblemList problems;

    SparesReader(ProblemList problems) {
        this.problems = problems;
    }

    /** Empty: for ever. */
    Optional<Duration> read(Optional<FieldReader> section) {
        var after =
                section.flatMap(it -> it.required("after", it.text("after")))
                        .flatMap(it ->
                                DurationText.read(it, SHORTEST, "31d", "spare-time", problems));
        section.ifPresent(FieldReader::end);
        return after;
    }
}
