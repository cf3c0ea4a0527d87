package io.davit.controller.artifact.cache;

import io.davit.common.Digests;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.state.store.ConflictException;
import io.davit.controller.state.store.StateStore;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a source once said of a version: published files do not change, so a converged cluster can
 * still be planned while the source is away. Written without an audit row: it is a memory, and a
 * lost one is asked for again.
 */
final class Published {

    private static final Logger LOG = LoggerFactory.getLogger(Published.class);
    private static final Table<Files> TABLE = new Table<>("published-files", Files.class);

    private static final Table<Proven> PROVEN = new Table<>("proven-file", Proven.class);

    private final StateStore store;

    Published(StateStore store) {
        this.store = store;
    }

    record Files(List<ArtifactFile> files) {
        Files {
            files = List.copyOf(files);
        }
    }

    Optional<List<ArtifactFile>> find(String release) {
        return new Transaction(store).find(TABLE, Digests.sha256Hex(release)).map(Files::files);
    }

    /** The file with this checksum, if it was ever published to us. */
    Optional<ArtifactFile> bySha256(String sha256) {
        return new Transaction(store)
                .all(TABLE).stream()
                        .flatMap(row -> row.value().files().stream())
                        .filter(file -> file.sha256().equals(sha256))
                        .findFirst();
    }

    /**
     * A file that was fetched and was what its publisher said: a released version never changes.
     */
    record Proven(String sha256) {}

    /** The checksum that this file had when it was first held, if it ever was. */
    Optional<String> proven(ArtifactFile file) {
        return new Transaction(store).find(PROVEN, id(file)).map(Proven::sha256);
    }

    /** It is held: from now on this is what it has to be, for good. */
    void prove(ArtifactFile file) {
        var transaction = new Transaction(store);
        if (transaction.find(PROVEN, id(file)).isEmpty()) {
            transaction.put(PROVEN, id(file), new Proven(file.sha256()));
            commit(transaction);
        }
    }

    /** A person removed the held file by name: whatever is fetched next counts. */
    void forgetProven(String sha256) {
        var transaction = new Transaction(store);
        transaction.all(PROVEN).stream()
                .filter(row -> row.value().sha256().equals(sha256))
                .forEach(row -> transaction.remove(PROVEN, row.id()));
        commit(transaction);
    }

    /** Under whatever name: images are published in several forms. */
    private static String id(ArtifactFile file) {
        return Digests.sha256Hex(
                "%s %s %s".formatted(file.artifact(), file.version(), file.arch()));
    }

    void put(String release, List<ArtifactFile> files) {
        var transaction = new Transaction(store);
        transaction.put(TABLE, Digests.sha256Hex(release), new Files(files));
        commit(transaction);
    }

    void forget(String release) {
        var transaction = new Transaction(store);
        transaction.remove(TABLE, Digests.sha256Hex(release));
        commit(transaction);
    }

    private static void commit(Transaction transaction) {
        try {
            transaction.commit();
        } catch (ConflictException e) {
            LOG.debug("another thread has already stored this checksum", e);
        }
    }
}
