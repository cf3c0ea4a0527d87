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
 * The desired spec of a cluster, with its current machines and record.
 *
 * @param changes the differences from the accepted spec
 * @param notes on the versions that were chosen because the spec omits them
 * @param yaml the file to accept, or empty to keep the accepted one
 * @param standIns the assigned spare machines that the operator's file does not contain yet
 * @param seen the accepted cluster that this was compared with, or empty for a new cluster
 * @param next the specs that follow in an upgrade across several minor versions
 */
record DesiredCluster(
        ValidSpec spec,
        Bindings bindings,
        ClusterRecord record,
        List<FieldChange> changes,
        VersionNotes notes,
        String yaml,
        List<StandIn> standIns,
        Optional<AcceptedCluster> seen,
        List<NextSpec> next) {

    /** The fields that a maintainer may change. An admin has already approved each machine. */
    private static final Pattern HARMLESS =
            Pattern.compile(
                    String.join(
                            "|",
                            "(hosts|pools)\\[.*",
                            "(k3s|etcd)\\.version",
                            "etcd\\.autoDefrag",
                            "loadBalancer\\.port",
                            "(etcd\\.snapshots|spares|network|endpoint)\\..*",
                            "upgrade\\.(?!checks\\[CronJob ).*"));

    /** Returns an accepted cluster unchanged. */
    static DesiredCluster asAccepted(AcceptedCluster cluster) {
        return new DesiredCluster(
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

    /** Returns a copy that applies several specs in sequence. */
    DesiredCluster through(ValidSpec first, String firstYaml, List<NextSpec> then) {
        return new DesiredCluster(
                first, bindings, record, changes, notes, firstYaml, standIns, seen, then);
    }

    /** Returns whether a running cluster gets another minor version. */
    boolean isOtherMinorVersion() {
        return seen.filter(it -> it.record().firstServer() instanceof FirstServer.Started)
                .map(it -> ValidSpec.versions(it.spec().cluster()))
                .filter(ValidSpec.versions(spec.cluster())::isOtherMinorThan)
                .isPresent();
    }

    /** Returns a copy in which other machines replace these hosts' machines. */
    DesiredCluster replacing(Set<String> names) {
        var others = bindings.replacing(names);
        return new DesiredCluster(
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
     * Returns the new or changed fields that only an admin may set. K3s keys, registry mirrors,
     * etcd settings and CronJob checks can grant root access to the hosts. Any field that is not
     * listed as harmless counts.
     */
    List<String> fieldsForAdmins() {
        var fields = seen.isEmpty() ? SpecComparison.fields(spec.cluster()) : changes;
        return fields.stream()
                .map(FieldChange::path)
                .filter(path -> !HARMLESS.matcher(path).matches())
                .toList();
    }
}
