package io.davit.controller.cluster.reconcile;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread that looks again and again until it is closed. A look that fails is logged, and followed
 * by a longer pause; it never ends the thread.
 */
public final class PeriodicTask implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

    private static final Duration MOST_TO_END = Duration.ofSeconds(30);

    private final String name;
    private final Look look;
    private final Duration afterFailure;
    private final Duration toEnd;
    private final Thread thread;

    /** One look. */
    public interface Look {
        /**
         * @return the pause until the next one
         */
        Duration once() throws InterruptedException;
    }

    /** One look that has no say in when the next one is. */
    interface UniformLook {
        void once() throws InterruptedException;
    }

    public PeriodicTask(String name, Look look, Duration afterFailure) {
        this(name, look, afterFailure, Thread.ofVirtual(), MOST_TO_END);
    }

    private PeriodicTask(
            String name, Look look, Duration afterFailure, Thread.Builder threads, Duration toEnd) {
        this.name = name;
        this.look = look;
        this.afterFailure = afterFailure;
        this.toEnd = toEnd;
        this.thread = threads.name(name).unstarted(this::run);
    }

    /**
     * One whose looks may hang for ever, on a share that is away, or compute for long. It holds up
     * nobody else, and the end of the process only for seconds.
     */
    public static PeriodicTask apart(String name, Look look, Duration afterFailure) {
        return new PeriodicTask(
                name, look, afterFailure, Thread.ofPlatform().daemon(), Duration.ofSeconds(5));
    }

    /** One whose looks follow each other after the same pause each time. */
    static PeriodicTask every(
            Duration pause, String name, UniformLook look, Duration afterFailure) {
        return new PeriodicTask(
                name,
                () -> {
                    look.once();
                    return pause;
                },
                afterFailure);
    }

    public void start() {
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(pause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Duration pause() throws InterruptedException {
        try {
            return look.once();
        } catch (RuntimeException e) {
            LOG.error(
                    "{}: periodic check failed; next check in {} s",
                    name,
                    afterFailure.toSeconds(),
                    e);
            return afterFailure;
        }
    }

    /** Interrupts a look, and waits for its end. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            if (thread.isAlive()) {
                thread.join(toEnd);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
