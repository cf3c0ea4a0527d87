package io.davit.controller.fleet.enroll;

import io.davit.controller.state.store.Table;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A token as it is stored: everything but its secret.
 *
 * @param secretSha256 lower-case hex; plain SHA-256 is right for a random 256-bit secret
 * @param roles what its hosts may become; empty: anything
 * @param cluster only this one; empty: any
 * @param cidr source addresses it works from; empty: any
 */
public record TokenRecord(
        String id,
        String secretSha256,
        List<String> roles,
        String cluster,
        String cidr,
        boolean autoApprove,
        String createdBy,
        Instant createdAt,
        Instant expiresAt,
        int uses,
        int maxUses,
        Optional<Instant> revokedAt) {

    /** By id. */
    public static final Table<TokenRecord> TABLE = new Table<>("token", TokenRecord.class);

    /** Copies the roles. */
    public TokenRecord {
        roles = List.copyOf(roles);
    }

    /** Another machine could enrol with it. */
    public boolean isUsable(Instant now) {
        return revokedAt.isEmpty() && (maxUses > 1 || uses == 0) && now.isBefore(expiresAt);
    }

    TokenRecord used() {
        return with(uses + 1, revokedAt);
    }

    public TokenRecord revoked(Instant at) {
        return with(uses, Optional.of(revokedAt.orElse(at)));
    }

    private TokenRecord with(int used, Optional<Instant> revoked) {
        return new TokenRecord(
                id,
                secretSha256,
                roles,
                cluster,
                cidr,
                autoApprove,
                createdBy,
                createdAt,
                expiresAt,
                used,
                maxUses,
                revoked);
    }
}
