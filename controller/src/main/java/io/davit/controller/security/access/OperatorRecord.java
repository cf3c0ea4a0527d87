package io.davit.controller.security.access;

import io.davit.controller.state.store.Table;
import java.time.Instant;
import java.util.List;

/**
 * An operator.
 *
 * @param clusters the only ones that they have to do with; empty: all
 * @param certificateSerials of the certificates that are accepted; none once the operator was
 *     removed
 */
public record OperatorRecord(
        String name,
        AccessLevel access,
        List<String> clusters,
        List<String> certificateSerials,
        String createdBy,
        Instant createdAt) {

    /** By name. */
    public static final Table<OperatorRecord> TABLE = new Table<>("operator", OperatorRecord.class);

    /** Copies the lists. */
    public OperatorRecord {
        clusters = List.copyOf(clusters);
        certificateSerials = List.copyOf(certificateSerials);
    }

    /** Whether no certificate of theirs is accepted any more. */
    public boolean removed() {
        return certificateSerials.isEmpty();
    }

    OperatorRecord withoutCertificates() {
        return withCertificates(List.of());
    }

    OperatorRecord withCertificates(List<String> serials) {
        return new OperatorRecord(name, access, clusters, serials, createdBy, createdAt);
    }
}
