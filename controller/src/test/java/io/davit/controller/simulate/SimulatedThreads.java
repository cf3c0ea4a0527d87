package io.davit.controller.simulate;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * The threads of simulated machines. One runs at a time, until it waits; which one goes on then
 * follows from a seed, and so does everything else. Time passes when all of them wait.
 *
 * <p>They are virtual threads, whose scheduler this is. The JDK has a place for one and no API yet,
 * so the JVM has to be started with {@code --add-opens=java.base/java.lang=ALL-UNNAMED}. A thread
 * that such a thread starts has the same scheduler: the product's own code runs as it is.
 *
 * <p>They log only where {@code -Ddavit.log} asks for it. Standard error has a lock that a thread
 * of the test runner takes too. One that waits for it looks like one that waits for ever, and is
 * left behind with the lock of the log, which all later ones then wait for.
 */
public final class SimulatedThreads {

    private static final int MOST_TURNS = 20_000;

    private final Random random;
    private final List<Turn> ready = new ArrayList<>();
    private final PriorityQueue<Sleeper> sleepers =
            new PriorityQueue<>(
                    Comparator.comparingLong((Sleeper it) -> it.until)
                            .thenComparingLong(it -> it.order));
    private long nanos;
    private long slept;
    private Optional<Machine> running = Optional.empty();

    public SimulatedThreads(Random random) {
        this.random = random;
    }

    private record Turn(Machine machine, Runnable thread) {}

    private static final class Sleeper {
        private final Machine machine;
        private final Thread thread;
        private final long until;
        private final long order;
        private boolean over;

        Sleeper(Machine machine, Thread thread, long until, long order) {
            this.machine = machine;
            this.thread = thread;
            this.until = until;
            this.order = order;
        }
    }

    /** Threads that end together, in the middle of whatever they do. */
    public final class Machine implements Executor {

        private boolean dead;

        private Machine() {}

        @Override
        public void execute(Runnable thread) {
            if (!dead) {
                ready.add(new Turn(this, thread));
            }
        }

        /** Runs this beside all else. */
        public void start(Runnable work) {
            builder(this).start(work);
        }

        /**
         * Runs this, and all else meanwhile; empty if the machine dies before the end.
         *
         * @throws IllegalStateException if it throws, or if everybody waits for somebody else
         */
        public <T> Optional<T> call(Callable<T> work) {
            var result = new ArrayList<T>();
            var failure = new ArrayList<Throwable>();
            var thread =
                    builder(this)
                            .start(() -> {
                                try {
                                    result.add(work.call());
                                } catch (Throwable e) { // also what a test asserts
                                    failure.add(e);
                                }
                            });
            try {
                await(() -> dead || !result.isEmpty() || !failure.isEmpty());
            } catch (IllegalStateException e) {
                throw new IllegalStateException(
                        "%s; the call is %s at %s"
                                .formatted(
                                        e.getMessage(),
                                        thread.getState(),
                                        List.of(thread.getStackTrace())),
                        e);
            }
            if (!failure.isEmpty()) {
                throw new IllegalStateException(failure.getFirst());
            }
            return result.stream().findFirst();
        }

        /** Does not return to a thread of its own. */
        public void die() {
            dead = true;
            while (running.filter(this::equals).isPresent()) {
                LockSupport.park();
            }
        }

        public boolean isDead() {
            return dead;
        }
    }

    public Machine machine() {
        return new Machine();
    }

    /**
     * Has all threads run until this is so.
     *
     * @throws IllegalStateException if it never will be: everybody waits for somebody else, or is
     *     busy for ever
     */
    public void await(BooleanSupplier what) {
        var log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        var level = log.getLevel();
        if (System.getProperty("davit.log") == null) {
            log.setLevel(Level.OFF);
        }
        try {
            takeTurnsUntil(what);
        } finally {
            log.setLevel(level);
        }
    }

    private void takeTurnsUntil(BooleanSupplier what) {
        for (int turns = 0; !what.getAsBoolean(); turns++) {
            if (turns == MOST_TURNS) {
                throw new IllegalStateException("everybody is busy, and nothing comes of it");
            }
            if (ready.isEmpty() && !wake()) {
                throw new IllegalStateException("everybody waits for somebody else");
            }
            int next = random.nextInt(ready.size());
            var turn = ready.get(next);
            ready.set(next, ready.getLast());
            ready.removeLast();
            if (!turn.machine().dead) {
                running = Optional.of(turn.machine());
                turn.thread().run();
                running = Optional.empty();
            }
        }
    }

    /** Time passes until somebody has slept enough. */
    private boolean wake() {
        while (ready.isEmpty() && !sleepers.isEmpty()) {
            var sleeper = sleepers.remove();
            if (!sleeper.machine.dead && !sleeper.over) {
                nanos = Math.max(nanos, sleeper.until);
                sleeper.over = true;
                LockSupport.unpark(sleeper.thread);
            }
        }
        return !ready.isEmpty();
    }

    /** Since the beginning. */
    long nanos() {
        return nanos;
    }

    /** The calling thread is one of these. */
    void sleep(Duration duration) throws InterruptedException {
        var sleeper =
                new Sleeper(
                        running.orElseThrow(),
                        Thread.currentThread(),
                        nanos + duration.toNanos(),
                        slept++);
        sleepers.add(sleeper);
        while (!sleeper.over) {
            LockSupport.park();
            if (Thread.interrupted()) {
                sleeper.over = true;
                throw new InterruptedException();
            }
        }
    }

    private static Thread.Builder.OfVirtual builder(Executor scheduler) {
        try {
            return (Thread.Builder.OfVirtual) Builders.WITH_SCHEDULER.newInstance(scheduler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class Builders {
        static final Constructor<?> WITH_SCHEDULER = find();

        private static Constructor<?> find() {
            try {
                var found =
                        Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
                                .getDeclaredConstructor(Executor.class);
                found.setAccessible(true);
                return found;
            } catch (ReflectiveOperationException | RuntimeException e) {
                throw new IllegalStateException(
                        "cannot schedule threads: start the JVM with"
                                + " --add-opens=java.base/java.lang=ALL-UNNAMED",
                        e);
            }
        }
    }
}
