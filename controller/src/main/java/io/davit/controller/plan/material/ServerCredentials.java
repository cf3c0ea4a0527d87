package io.davit.controller.plan.material;

import io.davit.common.HostId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What only control-plane hosts and etcd members know of a cluster, as it stands: the server token,
 * and certificates of etcd's authorities. All of it changes together, in phases that are versions:
 *
 * <pre>
 *   version = given = oldest   nothing is under way
 *   version > given            the newest authorities sign; hosts trust the ones before, which have
 *                              signed them
 *   given > oldest             hosts are given the newest, and restart for it; the ones before may
 *                              still be accepted somewhere
 * </pre>
 *
 * @param version the newest; 1 is what the cluster was made with
 * @param given the one that hosts get: its authorities are trusted, its token is theirs
 * @param oldest the oldest that may still open anything
 * @param excludedHosts hosts for which the newest was made, since they are not to know it, by
 *     HostId with the name that they had
 */
public record ServerCredentials(
        int version, int given, int oldest, Map<HostId, String> excludedHosts) {

    /** Of a cluster that never changed them. */
    public static final ServerCredentials FIRST = new ServerCredentials(1, 1, 1, Map.of());

    public ServerCredentials {
        excludedHosts = Collections.unmodifiableSortedMap(new TreeMap<>(excludedHosts));
    }

    /** The newest was never given to this host. */
    public boolean isWithout(HostId host) {
        return excludedHosts.containsKey(host);
    }

    /** The same, which these hosts may know after all. */
    public ServerCredentials knownTo(Set<HostId> hosts) {
        return new ServerCredentials(version, given, oldest, without(excludedHosts, hosts));
    }

    static Map<HostId, String> without(Map<HostId, String> excluded, Set<HostId> hosts) {
        var left = new TreeMap<>(excluded);
        left.keySet().removeAll(hosts);
        return left;
    }

    /** One more, which is not to be known by these hosts. */
    public ServerCredentials next(Map<HostId, String> without) {
        return new ServerCredentials(version + 1, given, oldest, without);
    }

    /** Hosts get the newest from now on. */
    public ServerCredentials handedOut() {
        return new ServerCredentials(version, version, oldest, excludedHosts);
    }

    /** Nothing accepts any before the newest. */
    public ServerCredentials settled() {
        return new ServerCredentials(version, version, version, excludedHosts);
    }

    /** They are being changed. */
    public boolean changes() {
        return oldest < version;
    }
}
