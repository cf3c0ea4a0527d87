package io.davit.controller.cluster.change;

import io.davit.controller.cluster.accepted.StandIn;
import io.davit.controller.engine.operation.NextSpec;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.spec.FieldChange;
import io.davit.controller.model.spec.SpecComparison;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.model.spec.VersionNotes;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.FirstServer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A cluster as it is to be, on the machines that it has.
 *
 * @param changes beside the accepted spec
 * @param notes on versions that the spec left out
 * @param yaml the file to accept; empty: the accepted one
 * @param standIns machines that a person's file does not name yet
 * @param seen the accepted cluster that this was compared with; empty: there is none yet
 * @param next the files that follow it, where one step does not lead to the versions of the first
 */
record Wanted(
        ValidSpec spec,
        Bindings bindings,
        ClusterRecord record,
        List<FieldChange> changes,
        VersionNotes notes,
        String yaml,
        List<StandIn> standIns,
        Optional<AcceptedCluster> seen,
        List<NextSpec> next) {

    /** What a maintainer may write; machines have been let in by an admin. */
    private static final Pattern HARMLESS =
            Pattern.compile(
                    String.join(
                            "|",
                            "(hosts|pools)\\[.*",
                            "(k3s|etcd)\\.version",
                            "loadBalancer\\.port",
                            "(etcd\\.snapshots|spares|network|endpoint)\\..*",
                            "upgrade\\.(?!checks\\[CronJob ).*"));

    /** An accepted cluster as it stands. */
    static Wanted asAccepted(AcceptedCluster cluster) {
        return new Wanted(
                cluster.spec(),
                cluster.bindings(),
                cluster.record(),
                List.of(),
                VersionNotes.NONE,
                "",
                List.of(),
                Optional.of(cluster),
                List.of());
    }

    /** The same through several files. */
    Wanted through(ValidSpec first, String firstYaml, List<NextSpec> then) {
        return new Wanted(first, bindings, record, changes, notes, firstYaml, standIns, seen, then);
    }

    /** It runs, and is to get a version that it may not reach in one step. */
    boolean isOtherMinorVersion() {
        return seen.filter(it -> it.record().firstServer() instanceof FirstServer.Started)
                .map(it -> ValidSpec.versions(it.spec().cluster()))
                .filter(ValidSpec.versions(spec.cluster())::isOtherMinorThan)
                .isPresent();
    }

    /** The same where these hosts' machines are gone, and others take their places. */
    Wanted replacing(Set<String> names) {
        var others = bindings.replacing(names);
        return new Wanted(
                spec,
                others,
                record.replacing(others.replacedHosts(), spec.cluster()),
                changes,
                notes,
                yaml,
                standIns,
                seen,
                next);
    }

    String name() {
        return spec.cluster().name();
    }

    AcceptedCluster accepted() {
        return new AcceptedCluster(spec, bindings, record);
    }

    /**
     * The fields, new or changed, that can give whoever writes them more than a cluster: with keys
     * of k3s, a mirror of images, settings of etcd or somebody's CronJob one is root on its hosts.
     * A field that nobody has thought of is among them.
     */
    List<String> fieldsForAdmins() {
        var fields = seen.isEmpty() ? SpecComparison.fields(spec.cluster()) : changes;
        return fields.stream()
                .map(FieldChange::path)
                .filter(path -> !HARMLESS.matcher(path).matches())
                .toList();
    }
}
