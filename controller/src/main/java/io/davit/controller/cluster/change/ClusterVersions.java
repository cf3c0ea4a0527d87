package io.davit.controller.cluster.change;

import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.VersionDocuments;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.DefaultVersions;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.RepeatedProblems;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.KnownReleases;
import io.davit.controller.model.version.UpgradePath;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.access.ClusterRights;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Transaction;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The versions of clusters whose specs leave them out.
 *
 * <ol>
 *   <li>An accepted cluster keeps its versions, wherever a channel points by now.
 *   <li>Else what an earlier plan of this name chose counts, for a week: apply does what the plan
 *       showed.
 *   <li>Else the newest stable K3s is chosen, and the etcd that goes with it, and both are kept.
 * </ol>
 *
 * A choice is kept only for a spec without problems, with an audit row, and only of somebody who
 * may apply it: whoever may just look pushes nobody's choice out. A controller that only looks
 * keeps none.
 */
public final class ClusterVersions {

    private static final Duration LIFE = Duration.ofDays(7);
    private static final int MOST_CHOICES = 1_000;

    /** Two plans that choose at once: the second one takes what the first one kept. */
    private static final int ATTEMPTS = 3;

    private final K3sReleases k3sReleases;
    private final EtcdReleases etcdReleases;
    private final AcceptedClusters clusters;
    private final Changes changes;
    private final Records records;
    private final Clock clock;
    private final boolean onlyLooks;

    /**
     * @param onlyLooks nothing can be applied here, so nothing is kept for it
     */
    public ClusterVersions(
            K3sReleases k3sReleases,
            EtcdReleases etcdReleases,
            AcceptedClusters clusters,
            Changes changes,
            Records records,
            Clock clock,
            boolean onlyLooks) {
        this.k3sReleases = k3sReleases;
        this.etcdReleases = etcdReleases;
        this.clusters = clusters;
        this.changes = changes;
        this.records = records;
        this.clock = clock;
        this.onlyLooks = onlyLooks;
    }

    /**
     * Reads a spec; versions that it leaves out are chosen, and kept if it has no problem and the
     * actor is a maintainer at least.
     *
     * @throws io.grpc.StatusRuntimeException if the actor has nothing to do with that cluster
     */
    ReadSpec read(SpecReader reader, Actor actor, byte[] yaml) {
        for (int attempt = 1; ; attempt++) {
            var asked = new Asked();
            var read = reader.readAccepted(yaml, asked);
            read.spec().ifPresent(it -> ClusterRights.require(actor, it.cluster().name()));
            read = read.passingOver(problemsOfAccepted(read)::contains);
            if (read.spec().isEmpty()
                    || !mayKeep(actor)
                    || attempt == ATTEMPTS
                    || asked.keep(actor)) {
                return read;
            }
        }
    }

    /** Those that a cluster goes through from what it runs; the last are the wanted ones. */
    List<Versions> path(RunningVersions running, Versions wanted) throws InterruptedException {
        var servers = running.ofServers();
        boolean leaps =
                servers.filter(it -> it.oldest().minor() + 1 < wanted.k3s().minor()).isPresent();
        return UpgradePath.of(
                servers,
                running.ofMembers(),
                running::anyWorkerBehind,
                wanted,
                leaps ? k3sReleases.overview().known() : KnownReleases.NONE,
                etcdReleases::offered);
    }

    /** A rule that is newer than a running cluster refuses no file that says the same as before. */
    private List<Problem> problemsOfAccepted(ReadSpec read) {
        if (read.problems().isEmpty() || read.spec().isEmpty()) {
            return List.of();
        }
        var known =
                clusters.problems(read.spec().get().cluster().name()).stream()
                        .map(ClusterVersions::identity)
                        .toList();
        return read.problems().stream().filter(it -> known.contains(identity(it))).toList();
    }

    private static List<String> identity(Problem problem) {
        return List.of(
                problem.code(), RepeatedProblems.anyIndex(problem.path()), problem.message());
    }

    private boolean mayKeep(Actor actor) {
        return !onlyLooks
                && Arrays.stream(AccessLevel.values())
                        .filter(level -> level.includes(AccessLevel.MAINTAINER))
                        .anyMatch(level -> level.text().equals(actor.access()));
    }

    private Optional<VersionDocuments.Chosen> chosen(Reads reads, String id, String beside) {
        return reads.find(VersionDocuments.CHOSEN, id)
                .filter(chosen -> chosen.k3sVersion().equals(beside))
                .filter(chosen -> chosen.chosenAt().plus(LIFE).isAfter(clock.instant()));
    }

    /** The answers for one reading, and what was newly chosen in it. */
    private final class Asked implements DefaultVersions {

        private final Map<String, VersionDocuments.Chosen> made = new TreeMap<>();

        @Override
        public Choice<K3sVersion> k3s(String cluster, String channel) {
            String basis = channel.equals(KnownReleases.STABLE) ? "" : channel;
            // A cluster stays on its version; only another minor version in the spec moves it.
            return accepted(
                            cluster,
                            ClusterSpec::k3sVersion,
                            it -> K3sMinor.parse(channel).map(K3sMinor.of(it)::equals).orElse(true))
                    .or(() -> earlier(cluster + "/k3s", basis, K3sVersion::parse))
                    .orElseGet(() -> made(newest(channel), cluster + "/k3s", basis));
        }

        @Override
        public Choice<EtcdVersion> etcd(String cluster, K3sVersion k3s, String minor) {
            String basis = (k3s + " " + minor).strip();
            return accepted(
                            cluster,
                            ClusterSpec::etcdVersion,
                            it -> minor.isEmpty() || it.line().equals(minor))
                    .or(() -> earlier(cluster + "/etcd", basis, EtcdVersion::parse))
                    .orElseGet(() ->
                            made(
                                    minor.isEmpty()
                                            ? etcdReleases.forK3s(k3s)
                                            : etcdReleases.ofMinor(minor),
                                    cluster + "/etcd",
                                    basis));
        }

        private <V> Optional<Choice<V>> accepted(
                String cluster, Function<ClusterSpec, V> version, Predicate<V> stillWanted) {
            return clusters.find(cluster)
                    .map(it -> version.apply(it.spec().cluster()))
                    .filter(stillWanted)
                    .map(it -> new Chosen<>(it, "unchanged from the accepted spec"));
        }

        private <V> Optional<Choice<V>> earlier(
                String id, String beside, Function<String, Optional<V>> grammar) {
            return chosen(records, id, beside)
                    .flatMap(chosen ->
                            grammar.apply(chosen.version())
                                    .map(version -> new Chosen<>(version, chosen.reason())));
        }

        private Choice<K3sVersion> newest(String channel) {
            try {
                return channel.equals(KnownReleases.STABLE)
                        ? k3sReleases.stable()
                        : k3sReleases.ofChannel(channel);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new NotChosen<>("the controller is stopping");
            }
        }

        /** What is chosen here and now is to be kept. */
        private <V> Choice<V> made(Choice<V> choice, String id, String beside) {
            if (choice instanceof Chosen<V> chosen) {
                made.put(
                        id,
                        new VersionDocuments.Chosen(
                                chosen.version() + "", beside, chosen.note(), clock.instant()));
            }
            return choice;
        }

        @Override
        public Publication publication(String cluster, K3sVersion version) {
            boolean accepted =
                    !cluster.isEmpty()
                            && clusters.find(cluster)
                                    .filter(c -> c.spec().cluster().k3sVersion().equals(version))
                                    .isPresent();
            try {
                return accepted ? new Published() : k3sReleases.published(version);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return new CannotTell("the controller is stopping");
            }
        }

        @Override
        public Optional<String> warning(EtcdVersion version) {
            return etcdReleases.warning(version);
        }

        /** False if somebody else chose meanwhile: read again, then. */
        boolean keep(Actor actor) {
            if (made.isEmpty()) {
                return true;
            }
            String cluster = made.keySet().iterator().next().replaceFirst("/.*", "");
            return changes.make(
                    new Change(
                            actor,
                            "davit.operator.v1.Clusters/Plan",
                            "cluster/" + cluster,
                            made.toString()),
                    transaction -> {
                        for (var choice : made.entrySet()) {
                            if (chosen(transaction, choice.getKey(), choice.getValue().k3sVersion())
                                    .isPresent()) {
                                return false;
                            }
                        }
                        made.forEach((id, chosen) ->
                                transaction.put(VersionDocuments.CHOSEN, id, chosen));
                        forgetOldest(transaction);
                        return true;
                    });
        }

        private void forgetOldest(Transaction transaction) {
            var all = transaction.all(VersionDocuments.CHOSEN);
            all.stream()
                    .sorted(Comparator.comparing(row -> row.value().chosenAt()))
                    .limit(Math.max(0, all.size() - MOST_CHOICES))
                    .forEach(row -> transaction.remove(VersionDocuments.CHOSEN, row.id()));
        }
    }
}
