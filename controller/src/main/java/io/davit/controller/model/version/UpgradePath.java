package io.davit.controller.model.version;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The versions that a cluster goes through from those that it runs to those that are wanted.
 *
 * <ol>
 *   <li>K3s takes each minor version between, in its newest patch.
 *   <li>etcd does the same, and first goes to a patch of its own minor version that is safe for the
 *       next.
 *   <li>Both go on beside each other: each stage takes the next of both.
 *   <li>Where an upgrade was left half-way, its version comes first.
 *   <li>Where nobody knows a release between there is one stage, and the rules of upgrades say what
 *       is in its way.
 * </ol>
 */
public final class UpgradePath {

    private UpgradePath() {}

    /**
     * @param servers what they run; empty where they never did, or nobody can tell
     * @param members the same of etcd
     * @param anyWorkerBehind whether a worker has yet to come to a version that servers run
     * @param known releases of K3s
     * @param offered the patch that can be had of a version's minor version, which is that itself
     *     where nobody knows better
     * @return in order; the last are those that are wanted
     */
    public static List<Versions> of(
            Optional<Span<K3sVersion>> servers,
            Optional<Span<EtcdVersion>> members,
            Predicate<K3sVersion> anyWorkerBehind,
            Versions wanted,
            KnownReleases known,
            UnaryOperator<EtcdVersion> offered) {
        var k3s = servers.map(it -> k3s(it, wanted.k3s(), known)).orElse(List.of(wanted.k3s()));
        var etcd =
                members.map(it -> etcd(it, wanted.etcd(), offered)).orElse(List.of(wanted.etcd()));
        var path = new ArrayList<Versions>();
        var etcdNow = members.map(Span::newest).orElse(etcd.getFirst());
        // an upgrade that ended among the workers: else each attempt would take the servers further
        servers.filter(it -> it.oldest().minor() == it.newest().minor())
                .map(Span::newest)
                .filter(it -> it.minor() < wanted.k3s().minor() && anyWorkerBehind.test(it))
                .ifPresent(it -> path.add(new Versions(it, etcdNow)));
        for (int stage = 0; stage < Math.max(k3s.size(), etcd.size()); stage++) {
            path.add(
                    new Versions(
                            k3s.get(Math.min(stage, k3s.size() - 1)),
                            etcd.get(Math.min(stage, etcd.size() - 1))));
        }
        return List.copyOf(path);
    }

    private static List<K3sVersion> k3s(
            Span<K3sVersion> running, K3sVersion wanted, KnownReleases known) {
        var newest = known.newestPerMinor();
        var path = new ArrayList<K3sVersion>();
        for (int minor = running.oldest().minor() + 1; minor < wanted.minor(); minor++) {
            var between = new K3sMinor(wanted.major(), minor);
            var next =
                    Stream.concat(
                                    Optional.ofNullable(newest.get(between)).stream(),
                                    Stream.of(running.newest())
                                            .filter(it -> K3sMinor.of(it).equals(between)))
                            .max(K3sVersion::compareTo);
            if (next.isEmpty()) {
                return List.of(wanted);
            }
            path.add(next.get());
        }
        path.add(wanted);
        return path;
    }

    private static List<EtcdVersion> etcd(
            Span<EtcdVersion> running, EtcdVersion wanted, UnaryOperator<EtcdVersion> offered) {
        var path = new ArrayList<EtcdVersion>();
        var now = running.oldest();
        while (now.minor() < wanted.minor()) {
            boolean safe = EtcdGround.of(now.minor()).filter(isAbove(now)).isEmpty();
            if (safe && now.minor() + 1 == wanted.minor()) {
                break;
            }
            int minor = safe ? now.minor() + 1 : now.minor();
            var ground = EtcdGround.of(minor);
            var next =
                    Stream.concat(
                                    ground.stream().map(it -> offered.apply(it.taken())),
                                    Stream.of(running.newest()).filter(it -> it.minor() == minor))
                            .max(EtcdVersion::compareTo);
            if (next.isEmpty() || ground.filter(isAbove(next.get())).isPresent()) {
                return List.of(wanted);
            }
            path.add(next.get());
            now = next.get();
        }
        path.add(wanted);
        return path;
    }

    private static Predicate<EtcdGround> isAbove(EtcdVersion version) {
        return ground -> ground.isAbove(version);
    }
}
