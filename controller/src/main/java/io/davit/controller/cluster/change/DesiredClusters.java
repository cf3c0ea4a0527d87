package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.engine.operation.NextSpec;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.OtherClusters;
import io.davit.controller.model.spec.PoolMembers;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.SpecComparison;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.spec.SpecText;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.security.audit.Actor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the spec that a request wants, and verifies it against all accepted clusters. */
public final class DesiredClusters {

    private final SpecReader reader;
    private final ClusterVersions versions;
    private final AcceptedClusters clusters;
    private final Agents agents;

    public DesiredClusters(
            SpecReader reader, ClusterVersions versions, AcceptedClusters clusters, Agents agents) {
        this.agents = agents;
        this.reader = reader;
        this.versions = versions;
        this.clusters = clusters;
    }

    /**
     * Splits an upgrade that skips minor versions into one spec for each version.
     *
     * @param running the versions that the hosts run now
     * @throws AnsweredException if the spec is invalid for an intermediate version
     */
    DesiredCluster withIntermediateVersions(
            Actor actor, DesiredCluster desired, RunningVersions running)
            throws AnsweredException, InterruptedException {
        var path = versions.path(running, ValidSpec.versions(desired.spec().cluster()));
        if (path.size() == 1) {
            return desired;
        }
        var yaml = desired.yaml().getBytes(StandardCharsets.UTF_8);
        var file = versions.read(reader, actor, yaml);
        var members = PoolMembers.of(desired.spec().cluster());
        var specs = new ArrayList<ClusterSpec>();
        var files = new ArrayList<NextSpec>();
        for (Versions step : path) {
            var text = SpecText.withVersions(yaml, file, step);
            var read = versions.read(reader, actor, text);
            if (read.spec().isEmpty()) {
                throw invalid(
                        read.problems().stream()
                                .map(it ->
                                        it.saying(
                                                "%s (the upgrade must first install the intermediate version %s on all hosts)"
                                                        .formatted(it.message(), step.k3s())))
                                .toList());
            }
            var spec = read.spec().get().withMembers(members).cluster();
            if (!ValidSpec.versions(spec).equals(step)) {
                return desired; // the text could not be edited; the upgrade rules name the next
                // version
            }
            var before = specs.isEmpty() ? spec : specs.getLast();
            specs.add(spec);
            files.add(
                    new NextSpec(
                            step.textBeside(ValidSpec.versions(before)),
                            new String(text, StandardCharsets.UTF_8)));
        }
        return desired.through(
                new ValidSpec(
                        specs.getFirst(),
                        desired.spec().generation(),
                        specs.subList(1, specs.size())),
                files.getFirst().yaml(),
                files.subList(1, files.size()));
    }

    /** Returns the accepted spec with the versions and addresses that a restore sets. */
    DesiredCluster read(Actor actor, RestoreSnapshot restore) throws AnsweredException {
        var accepted = clusters.load(restore.cluster());
        var now = ValidSpec.versions(accepted.spec().cluster());
        var desired = restore.versions().orElse(now);
        if (now.equals(desired) && restore.addresses().isEmpty()) {
            return DesiredCluster.asAccepted(accepted);
        }
        byte[] yaml = withVersions(actor, acceptedText(restore.cluster()), desired);
        var next = read(actor, withAddresses(actor, yaml, restore.addresses()), restore.replaced());
        if (!ValidSpec.versions(next.spec().cluster()).equals(desired)) {
            throw AnsweredException.refused(
                    Blocker.of(
                            "the last applied spec does not state the K3s and etcd versions",
                            "add k3s.version and etcd.version to the spec and"
                                    + " apply, then restore"));
        }
        return next;
    }

    /** Returns the accepted spec with the spare machine's address. */
    DesiredCluster read(Actor actor, AssignSpare spare) throws AnsweredException {
        return read(
                actor,
                withAddresses(
                        actor,
                        acceptedText(spare.cluster()),
                        Map.of(spare.host(), spare.address())),
                Set.of(spare.host()));
    }

    /**
     * Sets the versions in a spec. If they do not support one of its keys, returns the last
     * accepted spec with these versions and the same hosts.
     */
    private byte[] withVersions(Actor actor, byte[] yaml, Versions desired)
            throws AnsweredException {
        var read = readValid(actor, yaml);
        byte[] changed = SpecText.withVersions(yaml, read, desired);
        if (versions.read(reader, actor, changed).spec().isPresent()) {
            return changed;
        }
        var now = read.spec().orElseThrow().cluster();
        for (String text : clusters.specHistory(now.name())) {
            byte[] earlier = text.getBytes(StandardCharsets.UTF_8);
            if (versions.read(reader, actor, earlier)
                    .spec()
                    .map(ValidSpec::cluster)
                    .filter(it ->
                            ValidSpec.versions(it).equals(desired)
                                    && it.hosts().equals(now.hosts()))
                    .isPresent()) {
                return earlier;
            }
        }
        return changed;
    }

    private byte[] acceptedText(String cluster) {
        return clusters.specYaml(cluster).orElseThrow().getBytes(StandardCharsets.UTF_8);
    }

    /** Sets host addresses in a spec. The planner reports unknown host names. */
    private byte[] withAddresses(Actor actor, byte[] given, Map<String, String> addresses)
            throws AnsweredException {
        byte[] yaml = given;
        var read = readValid(actor, yaml);
        // Edit from the end, so that the offsets of earlier hosts stay valid.
        for (var host : read.spec().orElseThrow().cluster().hosts().reversed()) {
            String address = addresses.get(host.name());
            if (address != null) {
                yaml = SpecText.withAddress(yaml, read, host, address);
            }
        }
        return yaml;
    }

    private ReadSpec readValid(Actor actor, byte[] yaml) throws AnsweredException {
        var read = versions.read(reader, actor, yaml);
        if (read.spec().isEmpty()) {
            throw invalid(read.problems());
        }
        return read;
    }

    /** Reads a spec file and compares it with the accepted spec. Reports all problems together. */
    DesiredCluster read(Actor actor, byte[] yaml, Set<String> replaced) throws AnsweredException {
        var given = readValid(actor, yaml);
        String name = given.spec().orElseThrow().cluster().name();
        Optional<AcceptedCluster> accepted = clusters.find(name);
        var file =
                WantedFile.of(
                        yaml,
                        given,
                        accepted,
                        clusters.standIns(name),
                        replaced,
                        text -> versions.read(reader, actor, text));
        var read = file.read();
        if (read.spec().isEmpty()) {
            throw invalid(read.problems());
        }
        var spec = read.spec().get();
        String text = new String(file.yaml(), StandardCharsets.UTF_8);
        var others = clusters.all().stream().map(it -> it.spec().cluster()).toList();
        var shared = OtherClusters.problems(read, others, actor::sees);
        if (!shared.isEmpty()) {
            throw invalid(shared);
        }
        if (accepted.isEmpty()) {
            return new DesiredCluster(
                    spec,
                    Bindings.none(),
                    ClusterRecord.fresh(spec.cluster().name(), 1),
                    List.of(),
                    read.notes(),
                    text,
                    file.standIns(),
                    accepted,
                    List.of());
        }
        var movable = new HashSet<>(replaced);
        movable.addAll(MovedHosts.of(spec.cluster(), accepted.get().bindings(), agents.hosts()));
        var comparison = SpecComparison.of(accepted.get().spec(), read, movable);
        var members = PoolMembers.of(accepted.get().spec().cluster());
        var problems = new ArrayList<>(comparison.problems());
        problems.addAll(PoolMembers.problems(read, members));
        if (!problems.isEmpty()) {
            throw invalid(problems);
        }
        long generation =
                accepted.get().spec().generation() + (comparison.changes().isEmpty() ? 0 : 1);
        return new DesiredCluster(
                spec.withMembers(members).withGeneration(generation),
                accepted.get().bindings(),
                accepted.get().record().withGeneration(generation),
                comparison.changes(),
                read.notes(),
                text,
                file.standIns(),
                accepted,
                List.of());
    }

    private static AnsweredException invalid(List<Problem> problems) {
        return new AnsweredException(new ClusterLifecycle.Invalid(List.copyOf(problems)));
    }
}
