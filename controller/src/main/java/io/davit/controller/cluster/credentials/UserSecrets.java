package io.davit.controller.cluster.credentials;

import io.davit.common.Secret;
import io.davit.controller.plan.material.Content;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The secrets that users store for a cluster's spec. They are independent of the cluster's life, so
 * that they can exist before the first apply.
 */
public final class UserSecrets {

    private static final Table<Entry> TABLE = new Table<>("user-secret", Entry.class);

    private final Records records;
    private final SealedSecrets sealed;

    public UserSecrets(Records records, SealedSecrets sealed) {
        this.records = records;
        this.sealed = sealed;
    }

    /** Describes a secret, without its value. */
    public record Entry(String cluster, String name, Instant updatedAt, String updatedBy) {

        private String id() {
            return cluster + "/" + name;
        }
    }

    public List<Entry> all() {
        return records.all(TABLE).stream().map(Reads.Row::value).toList();
    }

    Set<String> names(String cluster) {
        return records.below(TABLE, cluster).stream()
                .map(it -> it.value().name())
                .collect(Collectors.toSet());
    }

    /** Stores a value, and returns false if the secret already had it. */
    public boolean set(Transaction transaction, Entry entry, Secret value) {
        if (sealed.find(transaction, sealedName(entry.id())).equals(Optional.of(value))) {
            return false;
        }
        transaction.put(TABLE, entry.id(), entry);
        sealed.put(transaction, sealedName(entry.id()), value);
        return true;
    }

    public Optional<Entry> find(String cluster, String name) {
        return records.find(TABLE, cluster + "/" + name);
    }

    public void remove(Transaction transaction, Entry entry) {
        transaction.remove(TABLE, entry.id());
        sealed.remove(transaction, sealedName(entry.id()));
    }

    /** Resolves a {@link Content#userSecret} to a string literal that is valid JSON and YAML. */
    Optional<Secret> resolve(String cluster, Content.SecretRef reference) {
        return reference
                .userSecret()
                .flatMap(name -> sealed.find(records, sealedName(cluster + "/" + name)))
                .map(value -> Secret.ofText(quoted(value.revealText())));
    }

    /** YAML does not allow some characters that JSON allows unescaped, such as DEL. */
    private static String quoted(String text) {
        var quoted = new StringBuilder("\"");
        text.codePoints()
                .forEach(c -> {
                    if (c == '"' || c == '\\') {
                        quoted.append('\\').appendCodePoint(c);
                    } else if (c < 0x20 || (c > 0x7e && c <= 0xffff)) {
                        quoted.append('\\').append("u%04x".formatted(c));
                    } else {
                        quoted.appendCodePoint(c);
                    }
                });
        return quoted.append('"').toString();
    }

    private static String sealedName(String id) {
        return "user/" + id;
    }
}
