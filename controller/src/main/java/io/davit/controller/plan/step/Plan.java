package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.controller.model.spec.Role;
import java.util.List;
import java.util.stream.Stream;

/**
 * The ordered work that turns what is seen into what is wanted. A value: it can be printed, stored,
 * compared and refused. No steps and no blockers means converged.
 *
 * @param steps in an order in which each comes after all it depends on
 * @param newBindings that apply would approve
 * @param removals what goes with its data; a person approves each by its host's id
 * @param volumes the local volumes of the nodes that are removed; not part of the digest
 * @param blockers why apply would refuse
 * @param postponed what an operation does in a later plan, once this one is done. Apply begins
 *     nothing with what a person has to mend first: that has a remedy
 * @param additions what others added to services of ours, with the remedy: apply leaves it alone,
 *     and it stops nothing
 * @param concerns what may break by it, with the remedy: apply begins once a person has seen them
 * @param warnings for people; they stop nothing
 * @param away spec names of hosts that are away and not needed now
 * @param outline where a version changes: from which, in which order, and the way back; for people
 * @param digest SHA-256, lower-case hex, of everything that makes this plan what it is
 */
public record Plan(
        String cluster,
        long generation,
        List<Step> steps,
        List<NewBinding> newBindings,
        List<Removal> removals,
        List<LocalVolume> volumes,
        List<Blocker> blockers,
        List<Blocker> postponed,
        List<Blocker> additions,
        List<Blocker> concerns,
        List<String> warnings,
        List<String> away,
        List<String> outline,
        String digest) {

    public Plan {
        steps = List.copyOf(steps);
        newBindings = List.copyOf(newBindings);
        removals = List.copyOf(removals);
        volumes = List.copyOf(volumes);
        blockers = List.copyOf(blockers);
        postponed = List.copyOf(postponed);
        additions = List.copyOf(additions);
        concerns = List.copyOf(concerns);
        warnings = List.copyOf(warnings);
        away = List.copyOf(away);
        outline = List.copyOf(outline);
    }

    /**
     * The same with what somebody has found who looked at it. It changes no step, and so the digest
     * stays.
     */
    public Plan with(
            List<Blocker> moreBlockers, List<Blocker> moreConcerns, List<String> moreWarnings) {
        return new Plan(
                cluster,
                generation,
                steps,
                newBindings,
                removals,
                volumes,
                joined(blockers, moreBlockers),
                postponed,
                additions,
                joined(concerns, moreConcerns),
                joined(warnings, moreWarnings),
                away,
                outline,
                digest);
    }

    /** Returns a copy that lists these volumes. The digest stays. */
    public Plan withVolumes(List<LocalVolume> found) {
        return new Plan(
                cluster,
                generation,
                steps,
                newBindings,
                removals,
                found,
                blockers,
                postponed,
                additions,
                concerns,
                warnings,
                away,
                outline,
                digest);
    }

    private static <T> List<T> joined(List<T> some, List<T> more) {
        return Stream.concat(some.stream(), more.stream()).toList();
    }

    /** Why apply begins nothing with it. */
    public List<Blocker> refusals() {
        return joined(blockers, postponed.stream().filter(it -> !it.remedy().isEmpty()).toList());
    }

    /** There is nothing to do and nothing in the way. */
    public boolean converged() {
        return steps.isEmpty()
                && newBindings.isEmpty()
                && blockers.isEmpty()
                && postponed.isEmpty()
                && away.isEmpty();
    }

    /** A spec host that would be bound to an agent. */
    public record NewBinding(String host, HostId hostId, String fingerprintWords, String address) {}

    /**
     * A host that would leave the cluster, or its node alone.
     *
     * @param roles that go
     * @param nodeUid of its Node object; empty: it has none, or nobody needs to know
     * @param unreachable it is given up where it is
     * @param stays it keeps other roles, or gets them
     */
    public record Removal(
            String host,
            HostId hostId,
            List<String> roles,
            String nodeUid,
            boolean unreachable,
            boolean stays) {
        public Removal {
            roles = List.copyOf(roles);
        }

        /** Returns whether a Kubernetes node is removed. */
        public boolean isNode() {
            return roles.stream().anyMatch(Removal::runsK3s);
        }

        /** Returns whether a host with this role is a Kubernetes node. */
        public static boolean runsK3s(String role) {
            return role.equals(Role.CONTROL_PLANE.text()) || role.equals(Role.WORKER.text());
        }

        /** Of a host that leaves. */
        public Removal(
                String host,
                HostId hostId,
                List<String> roles,
                String nodeUid,
                boolean unreachable) {
            this(host, hostId, roles, nodeUid, unreachable, false);
        }
    }
}
