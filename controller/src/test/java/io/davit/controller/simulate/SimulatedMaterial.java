package io.davit.controller.simulate;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.engine.ports.SecretResolver;
import io.davit.controller.plan.material.AgentToken;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.material.ServerCredentials;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Material whose values follow from cluster and name, so that tests can repeat them. */
public final class SimulatedMaterial implements MaterialSource, SecretResolver {

    /** The values of the secrets that users stored, by name. */
    public final Map<String, String> userSecrets = new HashMap<>();

    private final Set<String> made = new HashSet<>();
    private final Map<String, AgentToken> tokens = new HashMap<>();
    private final Map<String, ServerCredentials> servers = new HashMap<>();

    @Override
    public synchronized Material material(String cluster) {
        return made.contains(cluster) ? new Made(cluster) : Material.NOT_MADE;
    }

    @Override
    public synchronized void make(String cluster) {
        made.add(cluster);
    }

    @Override
    public synchronized void rotateAgentToken(String cluster, AgentToken next) {
        int now = token(cluster).version();
        if (!made.contains(cluster) || next.version() > now + 1) {
            throw new IllegalStateException("cluster " + cluster + " has version " + now);
        }
        if (next.version() == now + 1) {
            tokens.put(cluster, next);
        }
    }

    @Override
    public synchronized void serverCredentials(String cluster, ServerCredentials next) {
        int now = servers(cluster).version();
        if (!made.contains(cluster) || next.version() < now || next.version() > now + 1) {
            throw new IllegalStateException("cluster " + cluster + " has version " + now);
        }
        servers.put(cluster, next);
    }

    /** These hosts are accepted into the cluster, and get what it has now. */
    public synchronized void accept(String cluster, Set<HostId> hosts) {
        tokens.computeIfPresent(cluster, (_, now) -> now.knownTo(hosts));
        servers.computeIfPresent(cluster, (_, now) -> now.knownTo(hosts));
    }

    /** As a state is that was saved before the first rotation. */
    public synchronized void forgetServerCredentials() {
        servers.clear();
    }

    private synchronized ServerCredentials servers(String cluster) {
        return servers.getOrDefault(cluster, ServerCredentials.FIRST);
    }

    private int newest(String cluster, String name) {
        if (name.equals(MaterialNames.K3S_AGENT_PASSWORD)) {
            return token(cluster).version();
        }
        return MaterialNames.SERVER_CREDENTIALS.contains(name) ? servers(cluster).version() : 1;
    }

    /** As {@link Material#issuerSha256} gives it. */
    static String issuer(String cluster, String issuer, int version) {
        return Digests.sha256Hex(cluster + " CA " + issuer + " " + version);
    }

    private synchronized AgentToken token(String cluster) {
        return tokens.getOrDefault(cluster, AgentToken.FIRST);
    }

    private boolean exists(String cluster, Content content) {
        return content.parts().stream()
                .allMatch(part ->
                        !(part instanceof Content.SecretRef reference)
                                || reference.version() <= newest(cluster, reference.name()));
    }

    @Override
    public synchronized Secret resolve(String cluster, Content.SecretRef reference) {
        if (!made.contains(cluster)) {
            throw new IllegalStateException("cluster " + cluster + " has no material");
        }
        if (!exists(cluster, Content.of(reference))) {
            throw new IllegalStateException("cluster " + cluster + " has no " + reference);
        }
        return Secret.ofText(
                reference
                        .userSecret()
                        .map(it -> "\"" + userSecrets.get(it) + "\"")
                        .orElse(value(cluster, reference)));
    }

    private static String value(String cluster, Content.SecretRef reference) {
        return "<" + cluster + " " + reference.name() + " " + reference.version() + ">";
    }

    /** The key with which a host's secret slots are digested. */
    static Secret inventoryKey(HostId host) {
        return Secret.ofText("inventory " + host);
    }

    byte[] bytes(String cluster, Content content) {
        var out = new ByteArrayOutputStream();
        for (Content.Part part : content.parts()) {
            byte[] piece =
                    switch (part) {
                        case Content.Literal literal ->
                                literal.text().getBytes(StandardCharsets.UTF_8);
                        case Content.SecretRef reference -> resolve(cluster, reference).reveal();
                    };
            out.writeBytes(piece);
        }
        return out.toByteArray();
    }

    private final class Made implements Material {

        @Override
        public boolean hasUserSecret(String name) {
            return userSecrets.containsKey(name);
        }

        private final String cluster;

        Made(String cluster) {
            this.cluster = cluster;
        }

        @Override
        public boolean made() {
            return true;
        }

        @Override
        public AgentToken agentToken() {
            return token(cluster);
        }

        @Override
        public ServerCredentials serverCredentials() {
            return servers(cluster);
        }

        @Override
        public Optional<SlotDigests> digests(
                HostId host, String slot, boolean secret, Content content) {
            if (!exists(cluster, content)) {
                return Optional.empty();
            }
            return Optional.of(
                    Material.digestsOf(
                            slot,
                            bytes(cluster, content),
                            secret ? Optional.of(inventoryKey(host)) : Optional.empty()));
        }

        @Override
        public Optional<String> issuerSha256(String issuer) {
            int version =
                    MaterialNames.ETCD_ISSUERS.contains(issuer) ? servers(cluster).version() : 1;
            return Optional.of(issuer(cluster, issuer, version));
        }

        @Override
        public boolean isEtcdIssuer(String sha256) {
            return MaterialNames.ETCD_ISSUERS.stream()
                    .anyMatch(issuer ->
                            IntStream.rangeClosed(1, servers(cluster).version())
                                    .anyMatch(it -> issuer(cluster, issuer, it).equals(sha256)));
        }
    }
}
