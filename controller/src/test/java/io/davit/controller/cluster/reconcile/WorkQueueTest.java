package io.davit.controller.cluster.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.TestClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkQueueTest {

    private static final Optional<Duration> HOURLY = Optional.of(Duration.ofHours(1));

    private final TestClock clock = new TestClock(Instant.EPOCH);
    private final WorkQueue queue = new WorkQueue(clock.timer());

    /** Runs the items that are due, waits for them, and returns their number. */
    static int runDue(WorkQueue queue) throws InterruptedException {
        return join(queue.dispatch());
    }

    private static int join(List<Thread> workers) throws InterruptedException {
        for (Thread worker : workers) {
            assertThat(worker.join(Duration.ofSeconds(60))).isTrue();
        }
        return workers.size();
    }

    private int runsAfter(long seconds) throws InterruptedException {
        clock.advance(Duration.ofSeconds(seconds));
        return runDue(queue);
    }

    private static WorkQueue.Kind kind(Reconciler reconciler) {
        return new WorkQueue.Kind("test", () -> reconciler, Thread.ofVirtual().factory());
    }

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void runsAnItemAtOnceAndThenAfterTheDelayThatItReturns() throws Exception {
        var kind = kind(_ -> HOURLY);
        queue.add(kind, "a");
        queue.add(kind, "a");
        assertThat(runsAfter(0)).isOne();
        queue.add(kind, "a");
        clock.set(Duration.ofDays(1));
        assertThat(runsAfter(3599)).isZero();
        assertThat(runsAfter(1)).isOne();
    }

    @Test
    void mergesABurstOfEventsIntoOneRun() throws Exception {
        var kind = kind(_ -> HOURLY);
        queue.add(kind, "a");
        runsAfter(0);
        for (int i = 0; i < 100; i++) {
            queue.trigger(kind, "a");
        }
        assertThat(runsAfter(0)).isZero();
        assertThat(runsAfter(1)).isOne();
        assertThat(runsAfter(1)).isZero();
    }

    @Test
    void backsOffAfterFailuresAndStartsOverAfterASuccess() throws Exception {
        var runs = new AtomicInteger();
        queue.add(
                kind(_ -> {
                    if (runs.incrementAndGet() == 4) {
                        return HOURLY;
                    }
                    throw new IllegalStateException("the store is unavailable");
                }),
                "a");
        runsAfter(0);
        for (long delay : List.of(15L, 30L, 60L, 3600L, 15L)) {
            assertThat(runsAfter(delay - 1)).as("before %d s", delay).isZero();
            assertThat(runsAfter(1)).as("after %d s", delay).isOne();
        }
    }

    @Test
    void aSlowItemBlocksNoOtherAndKeepsAnEventForItsNextRun() throws Exception {
        var release = new CountDownLatch(1);
        var kind =
                kind(key -> {
                    if (key.equals("slow")) {
                        release.await();
                    }
                    return HOURLY;
                });
        queue.add(kind, "slow");
        var slow = queue.dispatch();
        queue.trigger(kind, "slow");
        queue.add(kind, "fast");
        queue.add(kind(_ -> HOURLY), "slow");
        assertThat(runsAfter(1)).isEqualTo(2);
        release.countDown();
        join(slow);
        assertThat(runsAfter(0)).isOne();
    }

    @Test
    void dropsAFinishedItemUnlessItWasAddedDuringItsRun() throws Exception {
        var release = new CountDownLatch(1);
        var kind =
                kind(_ -> {
                    release.await();
                    return Optional.empty();
                });
        queue.add(kind, "a");
        var first = queue.dispatch();
        queue.add(kind, "a");
        release.countDown();
        join(first);
        assertThat(runsAfter(1)).isOne();
        assertThat(runsAfter(86_400)).isZero();
    }

    @Test
    void closeInterruptsARunAndWaitsForIt() throws Exception {
        var started = new CountDownLatch(1);
        var finished = new CountDownLatch(1);
        queue.start();
        queue.add(
                kind(_ -> {
                    started.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        finished.countDown();
                    }
                    return HOURLY;
                }),
                "a");
        assertThat(started.await(10, TimeUnit.SECONDS)).isTrue();
        queue.close();
        assertThat(finished.getCount()).isZero();
    }
}
