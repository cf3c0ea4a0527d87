package io.davit.controller.plan.material;

import io.davit.common.HostId;
import java.util.Optional;

/**
 * The material as if no other {@link ServerCredentials} were on their way than hosts have been
 * given: they change while servers answer, and not while nothing runs.
 */
public record SettledMaterial(Material now) implements Material {

    /** The same where none are on their way. */
    public static Material of(Material now) {
        var credentials = now.serverCredentials();
        return credentials.version() > credentials.given() ? new SettledMaterial(now) : now;
    }

    @Override
    public boolean hasUserSecret(String name) {
        return now.hasUserSecret(name);
    }

    @Override
    public boolean made() {
        return now.made();
    }

    @Override
    public AgentToken agentToken() {
        return now.agentToken();
    }

    @Override
    public ServerCredentials serverCredentials() {
        var credentials = now.serverCredentials();
        int given = credentials.given();
        return new ServerCredentials(given, given, given, credentials.excludedHosts());
    }

    @Override
    public Optional<SlotDigests> digests(
            HostId host, String slot, boolean secret, Content content) {
        return now.digests(host, slot, secret, content);
    }

    @Override
    public Optional<String> issuerSha256(String issuer) {
        return now.issuerSha256(issuer);
    }

    @Override
    public boolean isEtcdIssuer(String sha256) {
        return now.isEtcdIssuer(sha256);
    }
}
