package io.davit.controller.server.metrics;

import io.davit.controller.state.store.ConflictException;
import io.davit.controller.state.store.Document;
import io.davit.controller.state.store.StateStore;
import io.davit.controller.state.store.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Measures the commits of a store, including the wait for its lock. */
public record TimedStateStore(StateStore store, ActivityMetrics metrics) implements StateStore {

    @Override
    public void commit(WriteBatch batch) throws ConflictException {
        long began = System.nanoTime();
        String result = "error";
        try {
            store.commit(batch);
            result = "ok";
        } catch (ConflictException e) {
            result = "conflict";
            throw e;
        } finally {
            metrics.committed(Duration.ofNanos(System.nanoTime() - began), result);
        }
    }

    @Override
    public Optional<Document> read(String key) {
        return store.read(key);
    }

    @Override
    public List<Document> list(String prefix) {
        return store.list(prefix);
    }

    @Override
    public List<Document> last(String prefix, int limit) {
        return store.last(prefix, limit);
    }

    @Override
    public List<Document> after(String prefix, String key, int limit) {
        return store.after(prefix, key, limit);
    }

    @Override
    public void close() {
        store.close();
    }
}
