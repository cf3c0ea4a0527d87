package io.davit.controller.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SimulatedThreadsTest {

    /** The test runner has a thread of its own that flushes standard error, under a lock. */
    @Test
    void aThreadThatLogsDoesNotWaitForOneOutsideTheSimulation() {
        var flushing = new Object();
        var stderr = System.err;
        System.setErr(
                new PrintStream(
                        new OutputStream() {
                            @Override
                            public void write(int b) {
                                synchronized (flushing) {
                                    stderr.write(b);
                                }
                            }
                        }));
        var machine = new SimulatedThreads(new Random(0)).machine();
        try {
            synchronized (flushing) {
                assertThat(
                                CompletableFuture.supplyAsync(
                                        () -> machine.call(SimulatedThreadsTest::warn)))
                        .succeedsWithin(Duration.ofMinutes(1))
                        .isEqualTo(Optional.of("warned"));
            }
        } finally {
            System.setErr(stderr);
        }
    }

    private static String warn() {
        LoggerFactory.getLogger(SimulatedThreadsTest.class).warn("a spare machine steps in");
        return "warned";
    }
}
