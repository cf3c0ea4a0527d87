package io.davit.controller.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Instant;

/**
 * The numbers of one scrape. Each scrape gets a new one: a host, cluster or probe that is gone is
 * gone from the next answer, and no old number stays.
 */
final class Sheet {

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    /**
     * @param labels values in the order of the metric's labels
     */
    Sheet put(Metric metric, double value, String... labels) {
        Gauge.builder(metric.name(), () -> value)
                .description(metric.help())
                .tags(metric.tags(labels))
                .strongReference(true)
                .register(registry);
        return this;
    }

    Sheet put(Metric metric, boolean value, String... labels) {
        return put(metric, value ? 1 : 0, labels);
    }

    Sheet put(Metric metric, Instant at, String... labels) {
        return put(metric, at.toEpochMilli() / 1000.0, labels);
    }

    /** In the text format. */
    String text() {
        return registry.scrape();
    }
}
