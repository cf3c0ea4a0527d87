package io.davit.controller.cluster.change;

import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Restored;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What is known of a snapshot to which a cluster is to go back; or why it cannot. */
final class RestorableSnapshot {

    /**
     * Between the highest revision that clients have seen and the one that etcd goes on with: more
     * than are written between two restores. etcd's documentation has the number.
     *
     * @see <a href="https://etcd.io/docs/latest/op-guide/recovery/">revision bump</a>
     */
    private static final long REVISIONS = 1_000_000_000;

    private static final String WITH_VERSIONS = "add --with-versions, or choose an older snapshot";

    private RestorableSnapshot() {}

    /** While a restore is under way nothing runs that could tell which versions its data need. */
    static List<Blocker> againstOlderVersions(DesiredCluster desired, Approval approval) {
        if (!desired.record().restoreIsUnderWay() || approval.restoresSnapshot()) {
            return List.of();
        }
        var with = desired.seen().orElseThrow().spec().cluster();
        var now = desired.spec().cluster();
        var lines = new ArrayList<String>();
        if (now.k3sVersion().compareTo(with.k3sVersion()) < 0) {
            lines.add("k3s.version: " + with.k3sVersion());
        }
        if (now.etcdVersion().compareTo(with.etcdVersion()) < 0) {
            lines.add("etcd.version: " + with.etcdVersion());
        }
        return lines.stream()
                .map(it ->
                        Blocker.of(
                                "a restore is in progress, and an older version may not be able to"
                                        + " read the restored data",
                                "first set %s in the spec and apply".formatted(it)))
                .toList();
    }

    /**
     * @param held the snapshot of this name, if all of it is here
     */
    static Approval approval(
            DesiredCluster desired, RestoreSnapshot request, Optional<Snapshot> held)
            throws AnsweredException {
        if (held.isEmpty() || !held.get().cluster().equals(desired.name())) {
            throw refused(
                    "this controller has no snapshot %s of cluster %s"
                            .formatted(request.snapshot(), desired.name()),
                    "run `davit etcd snapshots %s` to list the available snapshots"
                            .formatted(desired.name()));
        }
        var snapshot = held.get();
        if (!(desired.record().etcd() instanceof EtcdState.Bootstrapped)) {
            throw refused(
                    "this cluster's etcd has never been started",
                    "create the cluster first with `davit apply`");
        }
        var now = desired.spec().cluster().etcdVersion();
        var then = EtcdVersion.parse(snapshot.content().etcdVersion());
        if (then.isPresent() && !now.atLeast(then.get().major(), then.get().minor())) {
            throw refused(
                    "the snapshot was taken with etcd %s, and etcd %s cannot read it"
                            .formatted(then.get(), now),
                    WITH_VERSIONS);
        }
        var k3s = desired.spec().cluster().k3sVersion();
        if (K3sVersion.parse(snapshot.origin().k3sVersion())
                .filter(it -> !k3s.atLeast(it.major(), it.minor()))
                .isPresent()) {
            throw refused(
                    "the snapshot was taken with K3s %s, and %s may not be able to read its data"
                            .formatted(snapshot.origin().k3sVersion(), k3s),
                    WITH_VERSIONS);
        }
        var restored = desired.record().restored();
        long revision = snapshot.content().revision();
        long revisions = Math.max(REVISIONS, restored.revision() + REVISIONS - revision);
        var intent =
                new Intent.Restore(
                        snapshot.name(),
                        snapshot.takenAt(),
                        snapshot.content().sha256(),
                        snapshot.content().sizeBytes(),
                        revisions,
                        new Restored(
                                restored.times() + 1,
                                revision + revisions,
                                snapshot.origin().serverToken()),
                        snapshot.origin().joined(),
                        request.off());
        return new Approval(intent, true, false, Set.of());
    }

    private static AnsweredException refused(String cause, String remedy) {
        return AnsweredException.refused(Blocker.of(cause, remedy));
    }
}
