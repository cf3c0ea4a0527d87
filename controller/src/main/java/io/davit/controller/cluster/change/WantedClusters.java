package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.engine.operation.NextSpec;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads what a request wants a cluster to be: its file, held to what is accepted of this cluster
 * and of all others; else the accepted one.
 */
public final class WantedClusters {

    private final SpecReader reader;
    private final ClusterVersions versions;
    private final AcceptedClusters clusters;

    public WantedClusters(SpecReader reader, ClusterVersions versions, AcceptedClusters clusters) {
        this.reader = reader;
        this.versions = versions;
        this.clusters = clusters;
    }

    /**
     * @throws AnsweredException when the file has problems; all are told at once
     */
    Wanted read(Actor actor, Request request) throws AnsweredException {
        return switch (request) {
            case Request.Apply apply ->
                    read(actor, apply.yaml(), apply.replaced()).replacing(apply.replaced());
            case Request.StepIn stepIn -> read(actor, stepIn).replacing(Set.of(stepIn.host()));
            case Request.RemoveHosts remove ->
                    Wanted.asAccepted(clusters.load(remove.cluster()).leaving(remove.hosts()));
            case Request.Restore restore -> read(actor, restore).replacing(restore.replaced());
            case Request.TakeDown(var cluster, _, _, _) -> asAccepted(cluster);
            case Request.JoinPool(var cluster, _) -> asAccepted(cluster);
            case Request.Reboot(var cluster, _, _, _, _) -> asAccepted(cluster);
            case Request.TakeSnapshot(var cluster) -> asAccepted(cluster);
            case Request.RenewCertificates(var cluster) -> asAccepted(cluster);
        };
    }

    /**
     * The same on its way: where one step does not lead to the versions of its file, the first of
     * several, and then the others. The file has to be right with each of them.
     *
     * @param running what its hosts run now
     * @throws AnsweredException when the file has problems with a version between
     */
    Wanted onItsWay(Actor actor, Wanted wanted, RunningVersions running)
            throws AnsweredException, InterruptedException {
        var path = versions.path(running, ValidSpec.versions(wanted.spec().cluster()));
        if (path.size() == 1) {
            return wanted;
        }
        var yaml = wanted.yaml().getBytes(StandardCharsets.UTF_8);
        var file = versions.read(reader, actor, yaml);
        var members = PoolMembers.of(wanted.spec().cluster());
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
                return wanted; // it does not stand there as it is read; the rules say what is first
            }
            var before = specs.isEmpty() ? spec : specs.getLast();
            specs.add(spec);
            files.add(
                    new NextSpec(
                            step.textBeside(ValidSpec.versions(before)),
                            new String(text, StandardCharsets.UTF_8)));
        }
        return wanted.through(
                new ValidSpec(
                        specs.getFirst(),
                        wanted.spec().generation(),
                        specs.subList(1, specs.size())),
                files.getFirst().yaml(),
                files.subList(1, files.size()));
    }

    /** The accepted file with other versions and addresses; as accepted, where it has them. */
    private Wanted read(Actor actor, Request.Restore restore) throws AnsweredException {
        var accepted = clusters.load(restore.cluster());
        var now = ValidSpec.versions(accepted.spec().cluster());
        var wanted = restore.versions().orElse(now);
        if (now.equals(wanted) && restore.addresses().isEmpty()) {
            return Wanted.asAccepted(accepted);
        }
        byte[] yaml = withVersions(actor, acceptedText(restore.cluster()), wanted);
        var next = read(actor, withAddresses(actor, yaml, restore.addresses()), restore.replaced());
        if (!ValidSpec.versions(next.spec().cluster()).equals(wanted)) {
            throw new AnsweredException(
                    new ClusterLifecycle.Refused(
                            List.of(
                                    Blocker.of(
                                            "the last applied spec does not state the K3s and etcd"
                                                    + " versions",
                                            "add k3s.version and etcd.version to the spec and"
                                                    + " apply, then restore"))));
        }
        return next;
    }

    private Wanted asAccepted(String cluster) {
        return Wanted.asAccepted(clusters.load(cluster));
    }

    /** The accepted file, with the spare machine's address. */
    private Wanted read(Actor actor, Request.StepIn stepIn) throws AnsweredException {
        return read(
                actor,
                withAddresses(
                        actor,
                        acceptedText(stepIn.cluster()),
                        Map.of(stepIn.host(), stepIn.address())),
                Set.of(stepIn.host()));
    }

    /**
     * The text with these versions. Where it has keys that they do not know, the last accepted one
     * that had them, and the same hosts.
     */
    private byte[] withVersions(Actor actor, byte[] yaml, Versions wanted)
            throws AnsweredException {
        var read = sound(actor, yaml);
        byte[] changed = SpecText.withVersions(yaml, read, wanted);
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
                            ValidSpec.versions(it).equals(wanted) && it.hosts().equals(now.hosts()))
                    .isPresent()) {
                return earlier;
            }
        }
        return changed;
    }

    private byte[] acceptedText(String cluster) {
        return clusters.specYaml(cluster).orElseThrow().getBytes(StandardCharsets.UTF_8);
    }

    /** The text with other addresses of hosts; a name that it lacks, the plan tells. */
    private byte[] withAddresses(Actor actor, byte[] given, Map<String, String> addresses)
            throws AnsweredException {
        byte[] yaml = given;
        var read = sound(actor, yaml);
        // from the end, so that the places of the others stay
        for (var host : read.spec().orElseThrow().cluster().hosts().reversed()) {
            String address = addresses.get(host.name());
            if (address != null) {
                yaml = SpecText.withAddress(yaml, read, host, address);
            }
        }
        return yaml;
    }

    private ReadSpec sound(Actor actor, byte[] yaml) throws AnsweredException {
        var read = versions.read(reader, actor, yaml);
        if (read.spec().isEmpty()) {
            throw invalid(read.problems());
        }
        return read;
    }

    private Wanted read(Actor actor, byte[] yaml, Set<String> replaced) throws AnsweredException {
        var given = sound(actor, yaml);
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
            return new Wanted(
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
        var comparison = SpecComparison.of(accepted.get().spec(), read, replaced);
        var members = PoolMembers.of(accepted.get().spec().cluster());
        var problems = new ArrayList<>(comparison.problems());
        problems.addAll(PoolMembers.problems(read, members));
        if (!problems.isEmpty()) {
            throw invalid(problems);
        }
        long generation =
                accepted.get().spec().generation() + (comparison.changes().isEmpty() ? 0 : 1);
        return new Wanted(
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
