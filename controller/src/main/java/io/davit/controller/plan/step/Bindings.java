package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The stored facts that spec host NAME of one cluster is HostId X. A binding outlives its host in
 * the spec until the host has been removed.
 *
 * @param roles what the last accepted spec that had the host gave it
 * @param replaced names whose machine a person has declared gone: the one that connects from the
 *     host's address now is to take its place
 */
public record Bindings(
        Map<String, HostId> byName, Map<String, List<Role>> roles, Set<String> replaced) {

    public Bindings {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
        SortedMap<String, List<Role>> copy = new TreeMap<>();
        roles.forEach((name, list) -> copy.put(name, List.copyOf(list)));
        roles = Collections.unmodifiableSortedMap(copy);
        replaced = Collections.unmodifiableSortedSet(new TreeSet<>(replaced));
    }

    private Bindings(Map<String, HostId> byName, Map<String, List<Role>> roles) {
        this(byName, roles, Set.of());
    }

    public Bindings(Map<String, HostId> byName) {
        this(byName, Map.of(), Set.of());
    }

    public static Bindings none() {
        return new Bindings(Map.of());
    }

    public Optional<HostId> host(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    public Bindings with(String name, HostId id) {
        var next = new TreeMap<>(byName);
        next.put(name, id);
        return new Bindings(next, roles);
    }

    /** These, of which some machines are gone. */
    public Bindings replacing(Set<String> names) {
        return new Bindings(byName, roles, names);
    }

    /** The machines that are gone, by name. */
    public Map<String, HostId> replacedHosts() {
        var gone = new TreeMap<>(byName);
        gone.keySet().retainAll(replaced);
        return gone;
    }

    /** With the hosts that a plan binds. */
    public Bindings with(List<Plan.NewBinding> added) {
        var next = new TreeMap<>(byName);
        added.forEach(binding -> next.put(binding.host(), binding.hostId()));
        return new Bindings(next, roles);
    }

    public Bindings without(String name) {
        var next = new TreeMap<>(byName);
        next.remove(name);
        return new Bindings(next, roles);
    }

    public Bindings without(Set<String> names) {
        var next = new TreeMap<>(byName);
        next.keySet().removeAll(names);
        return new Bindings(next, roles);
    }

    /** With a host and its roles. */
    public Bindings with(String name, HostId id, List<Role> given) {
        var next = new TreeMap<>(roles);
        next.put(name, given);
        return new Bindings(with(name, id).byName(), next);
    }

    /** With the roles that a spec gives its hosts; those of others stay as they were. */
    public Bindings givenBy(ClusterSpec spec) {
        var next = new TreeMap<>(roles);
        for (HostSpec host : spec.hosts()) {
            next.put(host.name(), host.roles());
        }
        return new Bindings(byName, next);
    }

    /**
     * The bound hosts that have a role, by name: by the spec, or as they had it before they left
     * it. What a host says of itself counts for nothing here.
     */
    public List<HostId> hosts(ClusterSpec spec, Role role) {
        var given = givenBy(spec).roles();
        return byName.entrySet().stream()
                .filter(host -> given.getOrDefault(host.getKey(), List.of()).contains(role))
                .map(Map.Entry::getValue)
                .toList();
    }

    /** The names of bound hosts that a spec has no more. */
    public List<String> leaving(ClusterSpec spec) {
        var names = new ArrayList<>(byName.keySet());
        spec.hosts().forEach(host -> names.remove(host.name()));
        return List.copyOf(names);
    }
}
