package io.davit.controller.cluster.snapshot;

import io.davit.common.HostId;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A snapshot of a cluster's etcd that is held, as it is stored.
 *
 * @param name unique; that of the operation that took it, so that names sort by time
 * @param takenAt when all of it was here
 * @param origin what it was taken of
 * @param content what is in it
 * @param imported from a file: it stays until a person removes it
 */
public record Snapshot(
        String name,
        String cluster,
        Instant takenAt,
        Origin origin,
        Content content,
        boolean imported) {

    Snapshot of(String other) {
        return new Snapshot(name, other, takenAt, origin, content, imported);
    }

    /**
     * The cluster as it was accepted then.
     *
     * @param host spec name of the host that it comes from
     * @param hostId that host's
     * @param specYaml as it was given
     * @param serverToken version of the server token that opens k3s' bootstrap data in it
     * @param joined "ROLE/HOST NAME" → the host that had come up under this name
     */
    public record Origin(
            String host,
            String hostId,
            long generation,
            String k3sVersion,
            String specYaml,
            int serverToken,
            Map<String, HostId> joined) {

        public Origin {
            joined = Collections.unmodifiableSortedMap(new TreeMap<>(joined));
        }
    }

    /**
     * What its host's etcdutl says of it, and what was measured here.
     *
     * @param hash of etcd's own, of the database
     * @param sha256 of the whole file
     */
    public record Content(
            String memberId,
            String etcdVersion,
            long revision,
            long totalKeys,
            long hash,
            long sizeBytes,
            String sha256) {}
}
