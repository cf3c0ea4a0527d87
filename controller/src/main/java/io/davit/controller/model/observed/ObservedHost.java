package io.davit.controller.model.observed;

import io.davit.common.HostId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A host as the controller sees it now.
 *
 * @param hostId its identity
 * @param peerAddress the address its session comes from, or last came from; of a host that waits
 *     for approval, and so has none, the address that it enrolled from
 * @param connected it has a session and its heartbeats come
 * @param observation what it said last; empty when it never said anything since the controller
 *     started
 * @param age how long ago it said so
 * @param clockOffset the host's clock minus the controller's
 * @param enrolment what the controller has granted it
 */
public record ObservedHost(
        HostId hostId,
        String peerAddress,
        boolean connected,
        Optional<Observation> observation,
        Duration age,
        Duration clockOffset,
        Enrolment enrolment) {

    /**
     * What the controller, not the host, says about it.
     *
     * @param approved a person or its token has approved it
     * @param cluster the cluster it is bound in, empty for none
     * @param allowedRoles by its token's scope; empty means all
     * @param allowedCluster by its token's scope; empty means any
     * @param fingerprintWords six words of its key, for comparing by eye
     * @param noSteps why its agent gets no steps; empty if it gets them
     * @param retired it was given up while nobody reached it, or evicted, and is never bound again
     */
    public record Enrolment(
            boolean approved,
            String cluster,
            Set<String> allowedRoles,
            String allowedCluster,
            String fingerprintWords,
            String noSteps,
            boolean retired) {

        public Enrolment {
            allowedRoles = Set.copyOf(allowedRoles);
        }

        /** Of a host that was not given up, whose agent gets steps. */
        public Enrolment(
                boolean approved,
                String cluster,
                Set<String> allowedRoles,
                String allowedCluster,
                String fingerprintWords) {
            this(approved, cluster, allowedRoles, allowedCluster, fingerprintWords, "", false);
        }
    }

    /** The same, and this unit of a role is ready, whatever systemd knows. */
    public ObservedHost withReady(String role, String unit) {
        return new ObservedHost(
                hostId,
                peerAddress,
                connected,
                observation.map(it -> it.withReady(role, unit)),
                age,
                clockOffset,
                enrolment);
    }

    /** Returns a copy in which this unit runs but is not ready, whatever systemd reports. */
    public ObservedHost withUnready(String role, String unit) {
        return with(role, inventory -> inventory.withUnready(unit));
    }

    /** The same, and this unit of a role has been stopped. */
    public ObservedHost withStopped(String role, String unit) {
        return with(role, inventory -> inventory.withStopped(unit));
    }

    /** The same, and this data directory is there as well. */
    public ObservedHost withData(String role, String directory) {
        return with(role, inventory -> inventory.withData(directory));
    }

    /** The same, and nothing of this role is there. */
    public ObservedHost without(String role) {
        return with(role, _ -> RoleInventory.absent(role));
    }

    /** Returns a copy with a changed inventory of one role. */
    public ObservedHost with(String role, UnaryOperator<RoleInventory> change) {
        return new ObservedHost(
                hostId,
                peerAddress,
                connected,
                observation.map(it -> it.with(role, change)),
                age,
                clockOffset,
                enrolment);
    }

    /** Returns whether the agent reported this feature in its last observation. */
    public boolean supports(AgentFeature feature) {
        return observation.filter(it -> it.features().contains(feature)).isPresent();
    }

    /** The inventory of a role, empty of everything where nothing was observed. */
    public RoleInventory role(String role) {
        return observation.map(o -> o.role(role)).orElseGet(() -> RoleInventory.absent(role));
    }
}
