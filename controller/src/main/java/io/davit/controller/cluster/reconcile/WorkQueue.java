package io.davit.controller.cluster.reconcile;

import io.davit.common.Backoff;
import io.davit.controller.engine.ports.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules all background work, like the work queue of a Kubernetes controller. An item is a
 * reconciler and a key, such as a cluster name. Each run has its own thread, so a slow item blocks
 * no other. An item that throws an exception is retried with {@link #BACKOFF}.
 */
public final class WorkQueue implements AutoCloseable {

    static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(15), Duration.ofMinutes(10));

    /** Turns a burst of events, such as a fleet that reconnects, into one run per item. */
    static final Duration EVENT_DELAY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(WorkQueue.class);
    private static final long NEVER = Long.MAX_VALUE;

    private final Timer timer;
    private final Map<Key, Item> items = new HashMap<>();
    private final Thread dispatcher = Thread.ofVirtual().name("work-queue").unstarted(this::loop);
    private boolean closed;

    public WorkQueue(Timer timer) {
        this.timer = timer;
    }

    /** A type of reconciler, with the factories for its instances and its threads. */
    record Kind(String name, Supplier<Reconciler> reconcilers, ThreadFactory threads) {}

    private record Key(Kind kind, String name) {}

    private static final class Item {
        final Reconciler reconciler;
        long dueNanos;
        int failures;
        boolean addedSinceLastStart;
        @Nullable Thread worker;

        Item(Reconciler reconciler, long dueNanos) {
            this.reconciler = reconciler;
            this.dueNanos = dueNanos;
        }
    }

    /** Adds an item, which is due at once. An existing item keeps its schedule. */
    synchronized void add(Kind kind, String key) {
        item(kind, key).addedSinceLastStart = true;
        notifyAll();
    }

    /** Reports an event: like {@link #add}, but an existing item runs again soon. */
    synchronized void trigger(Kind kind, String key) {
        add(kind, key);
        schedule(item(kind, key), EVENT_DELAY);
    }

    private Item item(Kind kind, String key) {
        return items.computeIfAbsent(
                new Key(kind, key), _ -> new Item(kind.reconcilers().get(), now()));
    }

    private void schedule(Item item, Duration delay) {
        item.dueNanos = Math.min(item.dueNanos, now() + delay.toNanos());
    }

    private long now() {
        return timer.moment().nanos();
    }

    public void start() {
        dispatcher.start();
    }

    private synchronized void loop() {
        try {
            while (!closed) {
                dispatch();
                long next =
                        items.values().stream()
                                .filter(item -> item.worker == null)
                                .mapToLong(item -> item.dueNanos - now())
                                .min()
                                .orElse(NEVER);
                TimeUnit.NANOSECONDS.timedWait(this, next);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Starts the items that are due, and returns their threads. */
    synchronized List<Thread> dispatch() {
        var started = new ArrayList<Thread>();
        items.forEach((key, item) -> {
            if (item.worker == null && item.dueNanos <= now()) {
                item.dueNanos = NEVER;
                item.addedSinceLastStart = false;
                item.worker = key.kind().threads().newThread(() -> run(key, item));
                item.worker.setName(key.kind().name() + "/" + key.name());
                item.worker.start();
                started.add(item.worker);
            }
        });
        return started;
    }

    private void run(Key key, Item item) {
        Optional<Duration> next = Optional.of(BACKOFF.delay(++item.failures));
        try {
            next = item.reconciler.reconcile(key.name());
            item.failures = 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error(
                    "cannot reconcile {} of {}; retrying in {} s",
                    key.kind().name(),
                    key.name(),
                    next.orElseThrow().toSeconds(),
                    e);
        } finally {
            finish(key, item, next);
        }
    }

    private synchronized void finish(Key key, Item item, Optional<Duration> next) {
        item.worker = null;
        if (next.isPresent() || item.addedSinceLastStart) {
            schedule(item, next.orElse(EVENT_DELAY));
        } else {
            items.remove(key);
        }
        notifyAll();
    }

    /** Interrupts the running items and waits for them. */
    @Override
    public void close() {
        List<Thread> workers;
        synchronized (this) {
            closed = true;
            notifyAll();
            workers = items.values().stream().flatMap(it -> Stream.ofNullable(it.worker)).toList();
        }
        workers.forEach(Thread::interrupt);
        try {
            for (Thread worker : workers) {
                // A platform thread may hang in file I/O, and must not delay the shutdown for long.
                worker.join(Duration.ofSeconds(worker.isVirtual() ? 30 : 5));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
