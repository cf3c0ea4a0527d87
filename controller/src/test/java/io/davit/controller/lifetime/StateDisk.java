package io.davit.controller.lifetime;

import io.davit.controller.simulate.SimulatedThreads.Machine;
import io.davit.controller.state.store.ConflictException;
import io.davit.controller.state.store.Document;
import io.davit.controller.state.store.StateStore;
import io.davit.controller.state.store.WriteBatch;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The controller's state, which outlives it: it may die right before or after any commit. */
final class StateDisk implements StateStore {

    private final StateStore disk;
    private final Machine controller;
    private final boolean mortal;
    private final Consumer<Set<String>> written;
    private boolean atEnd;
    private int commitsLeft = Integer.MAX_VALUE;
    private boolean afterwards;

    /**
     * @param mortal else the controller goes on when its end has come
     * @param written hears the keys of each commit
     */
    StateDisk(StateStore disk, Machine controller, boolean mortal, Consumer<Set<String>> written) {
        this.disk = disk;
        this.controller = controller;
        this.mortal = mortal;
        this.written = written;
    }

    /** The next controller has to be started. */
    boolean isAtEnd() {
        return atEnd;
    }

    private void end() {
        atEnd = true;
        if (mortal) {
            controller.die();
        }
    }

    /** The controller dies at one of the next commits. */
    void dieAt(int commit, boolean afterIt) {
        commitsLeft = commit;
        afterwards = afterIt;
    }

    @Override
    public void commit(WriteBatch batch) throws ConflictException {
        boolean last = --commitsLeft == 0;
        if (last && !afterwards) {
            end();
        }
        if (controller.isDead()) { // a host asks one that is gone
            throw new IllegalStateException("the controller is gone");
        }
        disk.commit(batch);
        written.accept(batch.writes().keySet());
        if (last && afterwards) {
            end();
        }
    }

    @Override
    public Optional<Document> read(String key) {
        return disk.read(key);
    }

    @Override
    public List<Document> list(String prefix) {
        return disk.list(prefix);
    }

    @Override
    public List<Document> last(String prefix, int limit) {
        return disk.last(prefix, limit);
    }

    @Override
    public List<Document> after(String prefix, String key, int limit) {
        return disk.after(prefix, key, limit);
    }

    @Override
    public void close() {
        // the next controller needs it
    }
}
