package io.davit.agent.step.context;

import io.davit.agent.journal.Journal;
import io.davit.agent.journal.LedgerStore;
import io.davit.common.AtomicFiles;
import io.davit.common.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;

/**
 * What an engine keeps on the disk, below one directory of root's.
 *
 * @param journal what was begun, and how it ended
 * @param ledger what of this host is ours
 * @param journalKey digests of secret contents in the journal are under this key, which never
 *     leaves the host
 */
public record EngineState(Path directory, Journal journal, LedgerStore ledger, Secret journalKey) {

    private static final int KEY_BYTES = 32;

    /** Opens it, and makes what is not there. Blobs that a crash left are removed. */
    public static EngineState open(Path directory) throws IOException {
        Files.createDirectories(
                directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        BlobDirectory.of(directory).clear();
        Secret journalKey = journalKey(directory.resolve("journal.key"));
        var ledger = LedgerStore.open(directory.resolve("ledger"));
        return new EngineState(
                directory, Journal.open(directory.resolve("journal")), ledger, journalKey);
    }

    private static Secret journalKey(Path file) throws IOException {
        if (Files.exists(file)) {
            return Secret.of(Files.readAllBytes(file));
        }
        Secret key = Secret.random(new SecureRandom(), KEY_BYTES);
        AtomicFiles.write(file, key.reveal(), 0600);
        return key;
    }
}
