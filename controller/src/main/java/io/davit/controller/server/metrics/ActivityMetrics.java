package io.davit.controller.server.metrics;

import static java.util.Objects.requireNonNull;

import io.davit.controller.engine.operation.StepRecord;
import io.grpc.ServerInterceptor;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.grpc.MetricCollectingServerInterceptor;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** The controller's long-lived registry: histograms of its own work, and the Java runtime. */
public final class ActivityMetrics {

    private static final Metric CALLS =
            Metric.of(
                    "davit_grpc_call_duration_seconds",
                    "Duration of finished gRPC calls, including rejected calls.",
                    "service",
                    "method",
                    "status");
    private static final Metric PLANS =
            Metric.of(
                    "davit_plan_duration_seconds",
                    "Duration of planning, including drift checks. The phase is observe or"
                            + " compute.",
                    "phase");
    private static final Metric STEPS =
            Metric.of(
                    "davit_step_duration_seconds",
                    "Duration of finished attempts of steps. A step that never started counts as"
                            + " 0.",
                    "kind",
                    "result");
    private static final Metric COMMITS =
            Metric.of(
                    "davit_state_commit_duration_seconds",
                    "Duration of commits to the state. The result is ok, conflict or error.",
                    "result");
    static final List<Metric> ALL = List.of(CALLS, PLANS, STEPS, COMMITS);

    private static final Duration[] BUCKETS =
            LongStream.of(1, 5, 25, 100, 500, 2_500, 10_000, 60_000, 300_000)
                    .mapToObj(Duration::ofMillis)
                    .toArray(Duration[]::new);

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    public ActivityMetrics() {
        registry.config()
                .meterFilter(new CallNames())
                .meterFilter(MeterFilter.denyNameStartsWith("grpc."));
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    /** Returns an interceptor for registered services, which an unknown method never reaches. */
    public ServerInterceptor calls() {
        return new MetricCollectingServerInterceptor(
                registry, counter -> counter, timer -> timer.serviceLevelObjectives(BUCKETS));
    }

    public void planned(Duration observing, Duration computing) {
        record(PLANS, observing, "observe");
        record(PLANS, computing, "compute");
    }

    /** Records a step's new state, if it is the result of an attempt. */
    void stepSaved(StepRecord step) {
        step.endedAt()
                .ifPresent(end -> {
                    Duration length = Duration.between(step.startedAt().orElse(end), end);
                    record(
                            STEPS,
                            length.isNegative() ? Duration.ZERO : length,
                            step.step().work().kind(),
                            step.state().name().toLowerCase(Locale.ROOT));
                });
    }

    void committed(Duration length, String result) {
        record(COMMITS, length, result);
    }

    private void record(Metric metric, Duration length, String... labels) {
        Timer.builder(metric.name())
                .description(metric.help())
                .tags(metric.tags(labels))
                .serviceLevelObjectives(BUCKETS)
                .register(registry)
                .record(length);
    }

    String scrape() {
        return registry.scrape();
    }

    /** Renames the interceptor's timer, because promtool rejects its camel-case labels. */
    private static final class CallNames implements MeterFilter {

        @Override
        public Meter.Id map(Meter.Id id) {
            if (!id.getName().equals("grpc.server.processing.duration")) {
                return id;
            }
            Tags tags =
                    CALLS.tags(
                            requireNonNull(id.getTag("service")),
                            requireNonNull(id.getTag("method")),
                            requireNonNull(id.getTag("statusCode")));
            return new Meter.Id(CALLS.name(), tags, id.getBaseUnit(), CALLS.help(), id.getType());
        }
    }
}
