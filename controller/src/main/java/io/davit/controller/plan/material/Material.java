package io.davit.controller.plan.material;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.RestartInputs;
import io.davit.common.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;

/**
 * A look-up that lets a plan compare what it may not carry. Pure: same question, same answer. While
 * the cluster has no material yet, every answer about it is empty and the content counts as "made
 * at apply".
 */
public interface Material {

    /** The cluster's CAs, keys and passwords exist. */
    boolean made();

    /** The token that workers join with; {@link AgentToken#FIRST} before it is made. */
    AgentToken agentToken();

    /** What servers and members know; {@link ServerCredentials#FIRST} before it is made. */
    ServerCredentials serverCredentials();

    /** The version of a piece of material that contents are to refer to now. */
    default int version(String name) {
        if (name.equals(MaterialNames.K3S_AGENT_PASSWORD)) {
            return agentToken().version();
        }
        return MaterialNames.SERVER_CREDENTIALS.contains(name) ? serverCredentials().given() : 1;
    }

    /**
     * The digests that a host would report for a slot with this content.
     *
     * @return empty when the content refers to material that is not made yet
     */
    Optional<SlotDigests> digests(HostId host, String slot, boolean secret, Content content);

    /**
     * SHA-256, lower-case hex, of the DER of the certificate that stands behind those which an
     * issuer signs; empty when it is not made yet.
     */
    Optional<String> issuerSha256(String issuer);

    /** Whether an issuer of the cluster's etcd, of any version, has or had this SHA-256. */
    boolean isEtcdIssuer(String sha256);

    /**
     * As in the inventory.
     *
     * @param digest sha256, or for a secret slot the HMAC with that host's inventory key
     * @param restartDigest of the part that a running service read at its start
     */
    record SlotDigests(String digest, String restartDigest) {}

    /**
     * The digests of these bytes in this slot.
     *
     * @param inventoryKey of the host; present exactly for a secret slot
     */
    static SlotDigests digestsOf(String slot, byte[] content, Optional<Secret> inventoryKey) {
        byte[] atStart = RestartInputs.of(slot, content);
        return inventoryKey
                .map(key ->
                        new SlotDigests(
                                Digests.hmacHex(key, content), Digests.hmacHex(key, atStart)))
                .orElseGet(() ->
                        new SlotDigests(Digests.sha256Hex(content), Digests.sha256Hex(atStart)));
    }

    /** The bytes of a content that refers to nothing. */
    static Optional<byte[]> literals(Content content) {
        var text = new StringBuilder();
        for (Content.Part part : content.parts()) {
            switch (part) {
                case Content.Literal literal -> text.append(literal.text());
                case Content.SecretRef _ -> {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Returns whether {@code davit secret set} has stored a secret with this name. */
    boolean hasUserSecret(String name);

    /** The look-up of a cluster that does not exist yet. */
    Material NOT_MADE = new NotMade(Set.of());

    /** The same for a cluster whose secrets are already stored. */
    record NotMade(Set<String> userSecrets) implements Material {

        @Override
        public boolean hasUserSecret(String name) {
            return userSecrets.contains(name);
        }

        @Override
        public boolean made() {
            return false;
        }

        @Override
        public AgentToken agentToken() {
            return AgentToken.FIRST;
        }

        @Override
        public ServerCredentials serverCredentials() {
            return ServerCredentials.FIRST;
        }

        @Override
        public Optional<SlotDigests> digests(
                HostId host, String slot, boolean secret, Content content) {
            return literals(content)
                    .filter(_ -> !secret)
                    .map(bytes -> digestsOf(slot, bytes, Optional.empty()));
        }

        @Override
        public Optional<String> issuerSha256(String issuer) {
            return Optional.empty();
        }

        @Override
        public boolean isEtcdIssuer(String sha256) {
            return false;
        }
    }
}
