package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One typed piece of work.
 *
 * @param id "HOST/ROLE/WHAT"; the same work has the same id in every plan
 * @param host spec name of the host it belongs to; empty: the whole cluster
 * @param hostId where it is done; empty: by the controller itself
 * @param role "host", "etcd", "control-plane", "worker", or "cluster"
 * @param dependsOn ids of steps of this plan that must have ended well; earlier steps of the same
 *     host come first anyway
 * @param downtime what is away meanwhile, for people; empty: nothing
 * @param deadline after which it has failed
 * @param knownAfter what cannot be told yet, for people: "content (known after cluster/material)"
 * @param faultTolerance "etcd may lose 1 of 3 after this step", empty where it does not change
 */
public record Step(
        String id,
        String host,
        Optional<HostId> hostId,
        String role,
        Work work,
        Reason reason,
        List<String> dependsOn,
        Effect effect,
        String downtime,
        Duration deadline,
        List<String> knownAfter,
        String faultTolerance) {

    public Step {
        dependsOn = List.copyOf(dependsOn);
        knownAfter = List.copyOf(knownAfter);
    }

    /**
     * A piece of work that the controller does for the whole cluster, until it is said otherwise;
     * it touches no running service.
     */
    public static Step of(String id, Work work, Reason reason, Duration deadline) {
        return new Step(
                id,
                "",
                Optional.empty(),
                "cluster",
                work,
                reason,
                List.of(),
                Effect.NONE,
                "",
                deadline,
                List.of(),
                "");
    }

    /** Done by the agent of this host, for this role. */
    public Step on(BoundHost where, String forRole) {
        return on(where.name(), where.id(), forRole);
    }

    /** Belongs to {@code ofHost}, and is done by the agent of {@code where}. */
    public Step on(String ofHost, HostId where, String forRole) {
        return placed(ofHost, Optional.of(where), forRole);
    }

    /** Belongs to a host, and is done by the controller itself. */
    public Step about(String ofHost, String forRole) {
        return placed(ofHost, Optional.empty(), forRole);
    }

    /** Only when these have ended well. */
    public Step after(List<String> steps) {
        return changed(steps, effect, downtime, knownAfter, faultTolerance);
    }

    public Step with(Effect onService) {
        return changed(dependsOn, onService, downtime, knownAfter, faultTolerance);
    }

    /** With what was not known of its work when it was planned. */
    public Step doing(Work known) {
        return doing(known, deadline);
    }

    /** Has failed after another time than work of its kind is given. */
    public Step within(Duration time) {
        return doing(work, time);
    }

    private Step doing(Work what, Duration time) {
        return new Step(
                id,
                host,
                hostId,
                role,
                what,
                reason,
                dependsOn,
                effect,
                downtime,
                time,
                knownAfter,
                faultTolerance);
    }

    public Step withDowntime(String away) {
        return changed(dependsOn, effect, away, knownAfter, faultTolerance);
    }

    public Step withKnownAfter(List<String> untold) {
        return changed(dependsOn, effect, downtime, untold, faultTolerance);
    }

    public Step withFaultTolerance(String afterwards) {
        return changed(dependsOn, effect, downtime, knownAfter, afterwards);
    }

    private Step placed(String ofHost, Optional<HostId> where, String forRole) {
        return new Step(
                id,
                ofHost,
                where,
                forRole,
                work,
                reason,
                dependsOn,
                effect,
                downtime,
                deadline,
                knownAfter,
                faultTolerance);
    }

    private Step changed(
            List<String> after, Effect onService, String away, List<String> untold, String left) {
        return new Step(
                id, host, hostId, role, work, reason, after, onService, away, deadline, untold,
                left);
    }

    /** Returns the step's work if it has this type. */
    public <T extends Work> Optional<T> as(Class<T> type) {
        return Optional.of(work).filter(type::isInstance).map(type::cast);
    }

    public boolean is(Class<? extends Work> type) {
        return type.isInstance(work);
    }

    public boolean runs(Action action) {
        return as(AgentWork.RunAction.class)
                .flatMap(AgentWork.RunAction::type)
                .equals(Optional.of(action));
    }

    /**
     * Returns whether the guard must allow the step. For a service, it depends on role and effect.
     */
    public boolean isDisruptive() {
        boolean interrupts =
                (effect == Effect.RESTART && !role.equals(Role.WORKER.text()))
                        || (effect == Effect.STOP && role.equals(Role.CONTROL_PLANE.text()));
        return work.has(Trait.DISRUPTIVE)
                || as(AgentWork.EnsureService.class)
                        .filter(it -> interrupts && !it.wholeCluster())
                        .isPresent();
    }

    /** Where it puts this program in the place of another version of it, that version. */
    public Optional<String> replaced(String program) {
        return work instanceof AgentWork.EnsureArtifact it && it.artifact().equals(program)
                ? reason.replacedVersion()
                : Optional.empty();
    }

    /** Above 0 where it puts a newer k3s or etcd in place, below where an older one, else 0. */
    public int versionChange() {
        if (!(work instanceof AgentWork.EnsureArtifact it)) {
            return 0;
        }
        return switch (it.artifact()) {
            case "k3s" -> change(it, K3sVersion::parse);
            case "etcd" -> change(it, EtcdVersion::parse);
            default -> 0;
        };
    }

    private <V extends Comparable<V>> int change(
            AgentWork.EnsureArtifact to, Function<String, Optional<V>> grammar) {
        return reason.replacedVersion()
                .flatMap(grammar)
                .flatMap(before -> grammar.apply(to.version()).map(now -> now.compareTo(before)))
                .orElse(0);
    }
}
