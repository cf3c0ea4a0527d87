package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.Observation;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import java.util.List;
import java.util.Optional;

/** A host of the spec with the machine that it is. */
public record BoundHost(HostSpec spec, ObservedHost observed) {

    public String name() {
        return spec.name();
    }

    public HostId id() {
        return observed.hostId();
    }

    public String address() {
        return spec.address();
    }

    public boolean has(Role role) {
        return spec.has(role);
    }

    /**
     * The roles that are work of their own here: a server is a worker anyway, without a second unit
     * (k3s-io/k3s#5973).
     */
    public List<Role> ownRoles() {
        return ownRoles(spec.roles());
    }

    /** The same of these roles. */
    public static List<Role> ownRoles(List<Role> roles) {
        return roles.stream()
                .filter(role -> role != Role.WORKER || !roles.contains(Role.CONTROL_PLANE))
                .toList();
    }

    /** k3s runs there. */
    public boolean isNode() {
        return spec.isNode();
    }

    /** The role whose unit runs k3s on a node: a server is a worker anyway. */
    public Role k3sRole() {
        return has(Role.CONTROL_PLANE) ? Role.CONTROL_PLANE : Role.WORKER;
    }

    /** That unit, if it is there. */
    public Optional<UnitState> k3s() {
        return inventory(k3sRole().text()).unit(has(Role.CONTROL_PLANE) ? "k3s" : "k3s-agent");
    }

    /** Its rights were taken from it; only so does a host have a place and none of them. */
    public boolean isEvicted() {
        return observed.enrolment().retired();
    }

    /** What to do about a host that is needed and away. */
    public String wayBack() {
        return isEvicted()
                ? "the host was evicted and cannot rejoin (its access was revoked with `davit hosts"
                        + " evict`); remove it from the spec, then apply again"
                : "bring the host back online, then apply again";
    }

    /**
     * It is away, and needed in this role.
     *
     * @param cause what cannot be without it
     */
    public Blocker missed(Role role, String cause) {
        return Blocker.of(cause, wayBack()).at(name(), role.text());
    }

    /** It can be worked on now, and has what a control-plane host has, whatever it is to be. */
    public boolean isServerNow() {
        return here() && inventory(Role.CONTROL_PLANE.text()).installed();
    }

    /** It can be worked on now: it has a session and has said what is so, and that can be. */
    public boolean here() {
        return observed.connected()
                && observed.observation().isPresent()
                && senseless().isEmpty()
                && !isEvicted();
    }

    /**
     * Why what it says cannot be. Such a host counts as away: one that was installed once does not
     * change so, and what one host says is no reason to leave the others alone.
     */
    public Optional<String> senseless() {
        return observed.observation()
                .map(Observation::facts)
                .filter(HostFacts::isOfUnknownArchitecture)
                .map(facts ->
                        "its agent reports the architecture \"%s\"; only amd64 and arm64 are supported"
                                .formatted(facts.arch()));
    }

    /** What the controller holds for this machine's OS release and that has this package. */
    public Optional<Catalog.PackageSet> packageSet(Catalog catalog, String packageName) {
        return observed.observation()
                .map(observation -> observation.facts())
                .flatMap(facts ->
                        catalog.packageSet(
                                facts.osId() + "-" + facts.osVersion(), facts.arch(), packageName));
    }

    public RoleInventory inventory(String role) {
        return observed.role(role);
    }

    /** Returns true if K3s is installed, as a server or as a worker. */
    public boolean hasK3s() {
        return inventory(Role.CONTROL_PLANE.text()).installed()
                || inventory(Role.WORKER.text()).installed();
    }
}
