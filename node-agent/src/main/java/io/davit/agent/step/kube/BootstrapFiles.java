package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.system.HostFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The keys that k3s makes by itself and its servers share, on this host's disk and in the
 * datastore: those by which it encrypts Secrets, and one of a network that few use. A server whose
 * file differs from the shared one and is newer ends at its start: {@code newer than datastore and
 * could cause a cluster outage}. Where the file is not there it takes the shared one. So files that
 * were changed after a snapshot are in the way once it is restored, and open nothing of it.
 *
 * @see <a
 *     href="https://github.com/k3s-io/k3s/blob/v1.34.1%2Bk3s1/pkg/cluster/bootstrap.go">isNewerFile</a>
 */
final class BootstrapFiles {

    private static final int FILE_LIMIT = 1024 * 1024;

    /** By their names among what is shared (ControlRuntimeBootstrap, pkg/daemons/config). */
    private static final Map<String, String> KEYS =
            new TreeMap<>(
                    Map.of(
                            "EncryptionConfig",
                            "/var/lib/rancher/k3s/server/cred/encryption-config.json",
                            "EncryptionHash",
                            "/var/lib/rancher/k3s/server/cred/encryption-state.json",
                            "IPSECKey",
                            "/var/lib/rancher/k3s/server/cred/ipsec.psk"));

    private BootstrapFiles() {}

    /**
     * Removes those that differ from the shared ones.
     *
     * @param shared as it is in the datastore, opened
     * @return whether there were any
     */
    static boolean removeOthers(byte[] shared, HostFiles files) throws IOException {
        JsonNode all;
        try {
            all = Json.read(shared);
        } catch (JacksonException e) {
            throw new IOException("the K3s bootstrap data is not valid JSON", e);
        }
        boolean removed = false;
        for (var key : KEYS.entrySet()) {
            var content = content(all.path(key.getKey()));
            if (content.isPresent()
                    && files.status(key.getValue()).isPresent()
                    && !Arrays.equals(content.get(), files.read(key.getValue(), FILE_LIMIT))) {
                removed |= files.delete(key.getValue());
            }
        }
        return removed;
    }

    /** Empty where nothing is shared: the file on the disk is then the only one. */
    private static Optional<byte[]> content(JsonNode file) throws IOException {
        try {
            return Optional.ofNullable(file.path("Content").binaryValue())
                    .filter(bytes -> bytes.length > 0);
        } catch (JacksonException e) {
            throw new IOException("the K3s bootstrap data has an unexpected structure", e);
        }
    }
}
