package io.davit.controller.server.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.List;

/**
 * A metric that Davit exposes, as it is described to Prometheus and in docs/metrics.md.
 *
 * @param name with its unit, by Prometheus' conventions
 * @param labels beside those that a target has
 */
record Metric(String name, String help, List<String> labels) {

    Metric {
        labels = List.copyOf(labels);
    }

    static Metric of(String name, String help, String... labels) {
        return new Metric(name, help, List.of(labels));
    }

    /** Pairs the labels with these values, in order. */
    Tags tags(String... values) {
        if (values.length != labels.size()) {
            throw new IllegalArgumentException("metric %s has labels %s".formatted(name, labels));
        }
        Tags tags = Tags.empty();
        for (int i = 0; i < values.length; i++) {
            tags = tags.and(labels.get(i), values[i]);
        }
        return tags;
    }
}
