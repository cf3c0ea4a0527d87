package io.davit.controller.model.observed;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * One host's answer to "what is so?".
 *
 * @param observedAt on the host's own clock
 * @param roles inventories by role name; a role that is missing has nothing there
 * @param withoutSecretDigests the agent had no key for the digests of secret slots
 */
public record Observation(
        Instant observedAt,
        HostFacts facts,
        Map<String, RoleInventory> roles,
        boolean withoutSecretDigests,
        Set<AgentFeature> features) {

    public Observation {
        roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
        features = Set.copyOf(features);
    }

    Observation withReady(String role, String unit) {
        var next = new TreeMap<>(roles);
        next.computeIfPresent(role, (_, inventory) -> inventory.withReady(unit));
        return new Observation(observedAt, facts, next, withoutSecretDigests, features);
    }

    Observation with(String role, UnaryOperator<RoleInventory> change) {
        var next = new TreeMap<>(roles);
        next.put(role, change.apply(role(role)));
        return new Observation(observedAt, facts, next, withoutSecretDigests, features);
    }

    public RoleInventory role(String role) {
        var inventory = roles.get(role);
        return inventory == null ? RoleInventory.absent(role) : inventory;
    }
}
