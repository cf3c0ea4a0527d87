package io.davit.controller.artifact.releases;

import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.KnownReleases;
import io.davit.controller.model.version.VersionConcern;
import io.davit.controller.model.version.VersionConcern.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells in time that a version which runs has no fixes any more, or lacks some. It asks nobody:
 * what the sources said last is enough, and {@link #refresh} has them asked now and then.
 *
 * @see <a href="https://kubernetes.io/releases/version-skew-policy/#supported-versions">Kubernetes
 *     maintains its three newest minor versions</a>, and K3s follows it
 */
public final class VersionConcerns {

    private static final int MAINTAINED = 3;

    private final K3sReleases k3s;
    private final EtcdReleases etcd;

    public VersionConcerns(K3sReleases k3s, EtcdReleases etcd) {
        this.k3s = k3s;
        this.etcd = etcd;
    }

    /** Asks the sources, if what they said is not young any more. */
    public void refresh() throws InterruptedException {
        k3s.overview();
    }

    /**
     * What speaks against these, one concern a program at most; K3s first.
     *
     * @param workersRun the same as the servers, unless they are held
     */
    public List<VersionConcern> of(
            K3sVersion k3sRuns, K3sVersion workersRun, EtcdVersion etcdRuns) {
        var concerns = new ArrayList<VersionConcern>();
        var known = k3s.remembered();
        Stream.concat(
                        k3s(k3sRuns, known, "k3s.version").stream(),
                        k3s(workersRun, known, "upgrade.holdWorkersAt").stream())
                .min(Comparator.comparing(VersionConcern::kind))
                .ifPresent(concerns::add);
        etcd(etcdRuns).ifPresent(concerns::add);
        return concerns;
    }

    private static Optional<VersionConcern> k3s(
            K3sVersion runs, KnownReleases known, String field) {
        var newest = known.withChannels().newestPerMinor();
        if (newest.isEmpty()) {
            return Optional.empty();
        }
        var minor = K3sMinor.of(runs);
        var latest = newest.firstKey();
        if (latest.major() == minor.major() && latest.minor() - minor.minor() >= MAINTAINED) {
            var next = newest.get(new K3sMinor(minor.major(), minor.minor() + 1));
            return Optional.of(
                    new VersionConcern(
                            "k3s",
                            Kind.UNSUPPORTED,
                            "K3s %s no longer receives fixes: %s has been released, and only the newest three minor versions are maintained"
                                    .formatted(minor, latest),
                            next == null
                                    ? "upgrade one minor version at a time; run `davit versions` to"
                                            + " list the releases"
                                    : "set %s: %s in the spec and apply".formatted(field, next)));
        }
        return Optional.ofNullable(newest.get(minor))
                .filter(patch -> patch.compareTo(runs) > 0)
                .map(patch ->
                        new VersionConcern(
                                "k3s",
                                Kind.NEWER_PATCH,
                                "the cluster runs K3s %s, and %s is available"
                                        .formatted(runs, patch),
                                "set %s: %s in the spec and apply; Pods are not restarted"
                                        .formatted(field, patch)));
    }

    private Optional<VersionConcern> etcd(EtcdVersion runs) {
        var safer = etcd.saferThan(runs);
        return etcd.warning(runs)
                .map(why ->
                        new VersionConcern(
                                "etcd",
                                safer.isPresent() ? Kind.KNOWN_HOLES : Kind.UNSUPPORTED,
                                why,
                                safer.map(it ->
                                                "set etcd.version: %s in the spec and apply"
                                                        .formatted(it))
                                        .orElse(
                                                "upgrade one minor version at a time; run `davit"
                                                        + " versions` to list the releases")));
    }
}
