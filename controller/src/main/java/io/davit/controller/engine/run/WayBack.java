package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.AgentWork.EnsureArtifact;
import io.davit.controller.plan.step.AgentWork.StoreBlob;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How the version of before comes back while an operation brings another one, and what that costs.
 * It follows from the steps of the newest plan: a snapshot is among them as long as nobody has run
 * the next version, and a program is put in place right before it is started.
 */
public final class WayBack {

    private WayBack() {}

    /** The snapshots that are held; an earlier plan may have taken the one that leads back. */
    @FunctionalInterface
    public interface Held {
        /**
         * Name of a cluster's newest one from before this k3s, and of this etcd; an empty one does
         * not count.
         */
        Optional<String> before(
                String cluster, Optional<K3sVersion> k3s, Optional<EtcdVersion> etcd);
    }

    /**
     * In one line, for people; empty where no version changes, and of a restore, which is that way.
     */
    public static String of(OperationRecord operation, List<StepRecord> steps, Held held) {
        var k3s = placings(steps, "k3s");
        var etcd = placings(steps, "etcd");
        if (operation.approval().restoresSnapshot() || k3s.isEmpty() && etcd.isEmpty()) {
            return "";
        }
        var saved = steps.stream().filter(it -> it.step().work() instanceof StoreBlob).findFirst();
        var servers =
                k3s.stream()
                        .filter(it -> it.step().role().equals(Role.CONTROL_PLANE.text()))
                        .toList();
        boolean server = servers.stream().anyMatch(it -> it.startedAt().isPresent());
        boolean lastMember = etcd.stream().allMatch(it -> it.startedAt().isPresent());
        boolean holds =
                operation.state() == OperationState.RUNNING
                        || operation.state() == OperationState.PAUSED;
        String first = holds ? "cancel the operation, then " : "";
        // of what this plan changes: an earlier one may be through with etcd
        String which =
                etcd.isEmpty()
                        ? "k3s.version"
                        : k3s.isEmpty() ? "etcd.version" : "k3s.version and etcd.version";
        String byFile =
                first
                        + "set the previous %s in the spec and apply; no data is lost"
                                .formatted(which);
        if (servers.isEmpty() && etcd.isEmpty() && minorsUp(k3s) < 0) {
            return first + "apply the previous spec; no data is lost";
        }
        boolean k3sAsBefore =
                minorsUp(servers.isEmpty() ? k3s : servers) == 0 || saved.isPresent() && !server;
        if (k3sAsBefore && (etcd.isEmpty() || !lastMember)) {
            return byFile;
        }
        String name =
                saved.filter(it -> it.state().well())
                        .map(it -> ((StoreBlob) it.step().work()).name())
                        .filter(it -> !it.isEmpty())
                        .or(() ->
                                held.before(
                                        operation.cluster(),
                                        version(k3s).flatMap(K3sVersion::parse),
                                        replaced(etcd)))
                        .orElse("SNAPSHOT");
        return (k3sAsBefore && goesBack(etcd)
                        ? byFile + "; if an etcd member is unhealthy, "
                        : first)
                + "run `davit etcd restore %s --with-versions` to restore the previous %s; data written after the snapshot is lost"
                        .formatted(name, which)
                + forWorkers(k3s);
    }

    /**
     * By how many minor versions the first of these placings of k3s goes up; 0 where there is none.
     */
    private static int minorsUp(List<StepRecord> k3s) {
        var before =
                k3s.stream()
                        .findFirst()
                        .flatMap(it -> it.step().replaced("k3s"))
                        .flatMap(K3sVersion::parse);
        return version(k3s)
                .flatMap(K3sVersion::parse)
                .flatMap(now -> before.map(it -> now.minor() - it.minor()))
                .orElse(0);
    }

    private static String forWorkers(List<StepRecord> k3s) {
        return k3s.stream()
                .map(StepRecord::step)
                .filter(it -> it.role().equals(Role.WORKER.text()))
                .findFirst()
                .flatMap(it -> it.replaced("k3s"))
                .map(it ->
                        ". To roll back only the workers, without data loss, set"
                                + " upgrade.holdWorkersAt: "
                                + it)
                .orElse("");
    }

    /**
     * Whether it is another one after a step has moved; the steps are asked for only if it may be.
     */
    static boolean changes(
            OperationRecord operation, Supplier<List<StepRecord>> steps, StepRecord moved) {
        if (moved.state() != StepState.RUNNING
                || !(moved.step().work() instanceof EnsureArtifact)
                || moved.step().role().equals(Role.WORKER.text())) {
            return false;
        }
        Held none = (_, _, _) -> Optional.empty();
        var now = steps.get();
        var before =
                now.stream()
                        .map(it -> it.equals(moved) ? StepRecord.waiting(it.step()) : it)
                        .toList();
        return !of(operation, before, none).equals(of(operation, now, none));
    }

    /** Also when all members have had their turns. */
    private static boolean goesBack(List<StepRecord> etcd) {
        return version(etcd)
                .flatMap(EtcdVersion::parse)
                .flatMap(now -> replaced(etcd).filter(now::goesBackTo))
                .isPresent();
    }

    private static Optional<EtcdVersion> replaced(List<StepRecord> etcd) {
        return etcd.stream()
                .findFirst()
                .flatMap(it -> it.step().reason().replacedVersion())
                .flatMap(EtcdVersion::parse);
    }

    private static Optional<String> version(List<StepRecord> placings) {
        return placings.stream()
                .map(it -> ((EnsureArtifact) it.step().work()).version())
                .findFirst();
    }

    /** The steps that put another version of a program in place of one. */
    private static List<StepRecord> placings(List<StepRecord> steps, String program) {
        return steps.stream().filter(it -> it.step().replaced(program).isPresent()).toList();
    }
}
