package io.davit.controller.backup.archive;

import io.davit.common.HostId;
import io.davit.common.Names;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.state.store.Json;
import io.davit.controller.state.store.StoreException;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The first file of an exported snapshot: what it is of, and what the other files are.
 *
 * @param clusterId that no other cluster has, also of the same name: SHA-256 of k3s' server CA
 * @param serverToken version of the servers' token that opens k3s' bootstrap data in it
 * @param joined "ROLE/HOST NAME" → the host that had come up under this name
 * @param files what each is for, by name
 */
public record SnapshotManifest(
        int format,
        String davitVersion,
        Instant exportedAt,
        String cluster,
        String clusterId,
        String name,
        Instant takenAt,
        String host,
        String hostId,
        long generation,
        String k3sVersion,
        int serverToken,
        Map<String, HostId> joined,
        Snapshot.Content snapshot,
        Map<String, String> files) {

    static final String NAME = "manifest.json";
    static final int LONGEST = 1 << 20;

    private static final int FORMAT = 1;

    public SnapshotManifest {
        joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
    }

    static SnapshotManifest of(
            Snapshot snapshot,
            String clusterId,
            String version,
            Instant now,
            Map<String, String> files) {
        var origin = snapshot.origin();
        return new SnapshotManifest(
                FORMAT,
                version,
                now,
                snapshot.cluster(),
                clusterId,
                snapshot.name(),
                snapshot.takenAt(),
                origin.host(),
                origin.hostId(),
                origin.generation(),
                origin.k3sVersion(),
                origin.serverToken(),
                origin.joined(),
                snapshot.content(),
                files);
    }

    /**
     * Reads it.
     *
     * @throws IOException if it is none that this Davit knows
     */
    static SnapshotManifest parse(String text) throws IOException {
        try {
            var json = new Json();
            int format = json.format(text);
            if (format != FORMAT) {
                throw new IOException(
                        "it has format %d, but this version of Davit reads format %d; use the version that created it"
                                .formatted(format, FORMAT));
            }
            var manifest = json.read(withDefaults(json, text), SnapshotManifest.class, NAME);
            if (!Names.isDnsName(manifest.cluster()) || !Names.isLabel(manifest.name())) {
                throw new IOException("its manifest does not describe a valid Davit cluster");
            }
            return manifest;
        } catch (StoreException | IllegalArgumentException e) {
            throw new IOException("it is not a Davit snapshot: " + e.getMessage(), e);
        }
    }

    /**
     * Adds the fields that release 6719f907 did not write. It could not rotate the server token.
     */
    private static String withDefaults(Json json, String text) {
        var manifest = json.tree(text, NAME);
        if (!manifest.has("clusterId")) {
            manifest.put("clusterId", "").put("serverToken", 1).putObject("joined");
        }
        return json.write(manifest);
    }

    /**
     * The snapshot as a controller holds it that did not take it. Of a cluster that was taken down
     * it is one of whoever has its name now.
     */
    Snapshot held(String specYaml) {
        return new Snapshot(
                name,
                cluster.replaceFirst("\\..*", ""),
                takenAt,
                new Snapshot.Origin(
                        host, hostId, generation, k3sVersion, specYaml, serverToken, joined),
                snapshot,
                true);
    }
}
