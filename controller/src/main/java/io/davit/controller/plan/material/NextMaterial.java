package io.davit.controller.plan.material;

import io.davit.common.HostId;
import java.util.Optional;

/** The material as it will be once steps of this plan have made what it lacks. */
public record NextMaterial(Material now, AgentToken agentToken, ServerCredentials serverCredentials)
        implements Material {

    @Override
    public boolean hasUserSecret(String name) {
        return now.hasUserSecret(name);
    }

    @Override
    public boolean made() {
        return now.made();
    }

    @Override
    public Optional<SlotDigests> digests(
            HostId host, String slot, boolean secret, Content content) {
        boolean there =
                content.parts().stream()
                        .allMatch(part ->
                                !(part instanceof Content.SecretRef reference)
                                        || reference.version() <= newest(reference.name()));
        return there ? now.digests(host, slot, secret, content) : Optional.empty();
    }

    /** Of what is there now. */
    private int newest(String name) {
        return MaterialNames.SERVER_CREDENTIALS.contains(name)
                ? now.serverCredentials().version()
                : now.version(name);
    }

    @Override
    public Optional<String> issuerSha256(String issuer) {
        boolean made = serverCredentials.version() == now.serverCredentials().version();
        return made || !MaterialNames.ETCD_ISSUERS.contains(issuer)
                ? now.issuerSha256(issuer)
                : Optional.empty();
    }

    @Override
    public boolean isEtcdIssuer(String sha256) {
        return now.isEtcdIssuer(sha256);
    }
}
