package io.davit.controller.simulate;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.common.RestartInputs;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.Observation;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.observed.RoleInventory.ArtifactState;
import io.davit.controller.model.observed.RoleInventory.CertificateState;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.observed.RoleInventory.SlotState;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.plan.material.Material;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One host: what lies on its disk and what runs. The fields are the machine's state, and the
 * fleet's lock guards them.
 */
public final class SimulatedHost {

    private static final long GIBI = 1L << 30;

    final HostId id;
    String address;
    final Map<String, Role> roles = new TreeMap<>();

    /** What it says of roles, whatever is there. */
    final Map<String, RoleInventory> claims = new TreeMap<>();

    boolean connected = true;

    /** Its agent does not know yet that etcd reads the authorities that it trusts at its start. */
    boolean olderAgent;

    /** Empty for the agent of an earlier release. */
    Set<AgentFeature> features = Set.of(AgentFeature.values());

    /** Files that a spec may refer to and that this host lacks. */
    final Set<String> missingFiles = new TreeSet<>();

    /** The user data on its disk. */
    final List<LocalPath> userData = new ArrayList<>();

    /** How often k3s' files went with its role: the node's password is one of them. */
    int wipes;

    /** It has shut down, and boots by then; empty while it is up. */
    Optional<Instant> bootsAt = Optional.empty();

    /** How long that takes. */
    Duration bootsFor = Duration.ofSeconds(90);

    /** How often it booted anew. */
    int reboots;

    HostFacts facts;
    ObservedHost.Enrolment enrolment;

    SimulatedHost(HostId id, String address) {
        this.id = id;
        this.address = address;
        this.facts = defaultFacts(id, address);
        this.enrolment =
                new ObservedHost.Enrolment(
                        true, "", Set.of(), "", "words-" + id.value().substring(0, 8));
    }

    /** What one role has here. */
    static final class Role {
        boolean prepared;
        boolean installed;

        /** Its data is damaged, so its service exits at every start. */
        boolean damaged;

        /** Backends of this load balancer that an administrator put in maintenance. */
        final TreeSet<String> maintenance = new TreeSet<>();

        final Map<String, Slot> slots = new TreeMap<>();
        final Map<String, Unit> units = new TreeMap<>();
        final Map<String, ArtifactState> artifacts = new TreeMap<>();
        final Map<String, CertificateState> certificates = new TreeMap<>();
        final List<Obstacle> obstacles = new ArrayList<>();

        /** Those that k3s has made for itself end soon; a start renews them. */
        boolean certificatesEnd;

        final List<Obstacle> additions = new ArrayList<>();
        final TreeSet<String> dataDirectories = new TreeSet<>();
        final TreeMap<String, String> packages = new TreeMap<>();

        /** Backends of this load balancer that get no new connections. */
        final TreeSet<String> drained = new TreeSet<>();

        Slot slot(String name) {
            return Optional.ofNullable(slots.get(name)).orElseThrow();
        }

        Unit unit(String name) {
            return Optional.ofNullable(units.get(name)).orElseThrow();
        }
    }

    /** A file. */
    static final class Slot {
        byte[] content = {};
        String mode = "";
        String owner = "root";
        String group = "root";

        /** Those of a content, which is asked for again and again. */
        private byte[] digested = {};

        private Optional<Material.SlotDigests> digests = Optional.empty();
    }

    /** A systemd unit. */
    static final class Unit {
        boolean started;
        boolean enabled;

        /** systemd reports the unit as active, but it does not respond. */
        boolean hung;

        Map<String, String> parameters = new TreeMap<>();
        Map<String, String> startedWith = new TreeMap<>();

        /** Files that it read at its last start, by slot. */
        Map<String, byte[]> read = new TreeMap<>();

        /** Version of the program that it was started with last. */
        String program = "";

        int starts;
        int reloads;

        /** When its program ended by itself; empty if it never did. */
        Optional<Instant> diedAt = Optional.empty();

        /** It does all it is for, and has not told systemd yet. */
        boolean notifiesLate;
    }

    public HostId id() {
        return id;
    }

    public String address() {
        return address;
    }

    /** What K3s knows its node by. */
    String password() {
        return id.value() + "/" + wipes;
    }

    Role role(String name) {
        return roles.computeIfAbsent(name, _ -> new Role());
    }

    Optional<Unit> unit(String role, String unit) {
        return Optional.ofNullable(roles.get(role)).map(r -> r.units.get(unit));
    }

    boolean runs(String role, String unit) {
        return unit(role, unit).map(u -> u.started && !u.hung).orElse(false);
    }

    /** What a unit's inputs are now; of parameters only those that restart it. */
    Map<String, String> inputs(String roleName, String unit, Map<String, String> parameters) {
        var role = role(roleName);
        var inputs = new HashMap<String, String>();
        for (String input : SimulatedProfile.inputs(unit)) {
            if (olderAgent && SimulatedProfile.NEWER_INPUTS.contains(input)) {
                continue;
            }
            var slot = role.slots.get(input);
            var certificate = role.certificates.get(input);
            var artifact = role.artifacts.get(input);
            if (slot != null) {
                inputs.put(input, digests(input, slot).restartDigest());
            } else if (certificate != null) {
                inputs.put(input, certificate.sha256());
            } else if (artifact != null) {
                inputs.put(input, artifact.sha256());
            } else if (SimulatedProfile.NEWER_INPUTS.contains(input)) {
                inputs.put(input, "absent"); // by which an agent is told from an older one
            }
        }
        inputs.put("template", "1");
        Optional.ofNullable(parameters.get("restores"))
                .ifPresent(value -> inputs.put("parameter:restores", value));
        if (role.certificatesEnd) {
            inputs.put(RestartInputs.ENDING_CERTIFICATES, "soon");
        }
        return inputs;
    }

    Material.SlotDigests digests(String name, Slot slot) {
        if (slot.digests.isEmpty() || slot.digested != slot.content) {
            slot.digested = slot.content;
            slot.digests =
                    Optional.of(
                            Material.digestsOf(
                                    name,
                                    slot.content,
                                    SimulatedProfile.secret(name)
                                            ? Optional.of(SimulatedMaterial.inventoryKey(id))
                                            : Optional.empty()));
        }
        return slot.digests.get();
    }

    Observation observe(Instant now, SimulatedWorld world) {
        var inventories = new TreeMap<String, RoleInventory>();
        // what a host says of others may look for roles that nobody has touched yet
        new TreeMap<>(roles)
                .forEach((name, role) -> inventories.put(name, inventory(name, role, world)));
        for (String k3s : List.of("control-plane", "worker")) {
            sharedK3s(k3s).ifPresent(other -> inventories.put(k3s, shared(k3s, other)));
        }
        inventories.putAll(claims);
        return new Observation(now, facts, inventories, false, features);
    }

    /**
     * The other kind of k3s, where that is installed and this one is not: its files are the same.
     */
    Optional<String> sharedK3s(String roleName) {
        String other =
                switch (roleName) {
                    case "control-plane" -> "worker";
                    case "worker" -> "control-plane";
                    default -> "";
                };
        return roles.containsKey(other)
                        && role(other).installed
                        && !(roles.containsKey(roleName) && role(roleName).installed)
                ? Optional.of(other)
                : Optional.empty();
    }

    /** What the agent tells of a role whose files and ports are another one's. */
    private RoleInventory shared(String roleName, String other) {
        var there = role(other);
        var slots = new TreeMap<String, SlotState>();
        for (String name : List.of("config", "token", "registries", "labels-and-taints")) {
            Optional.ofNullable(there.slots.get(other + "." + name))
                    .ifPresent(file -> {
                        var digests = digests(roleName + "." + name, file);
                        slots.put(
                                roleName + "." + name,
                                new SlotState(
                                        digests.digest(),
                                        digests.restartDigest(),
                                        file.mode,
                                        file.owner,
                                        file.group));
                    });
        }
        return new RoleInventory(
                roleName,
                slots,
                Map.of(),
                there.artifacts,
                Map.of(),
                Map.of(),
                false,
                List.of("directories"),
                List.of(
                        new Obstacle(
                                Obstacle.Kind.PORT_IN_USE,
                                "10250",
                                "port 10250 is taken by k3s",
                                "stop that program, or move the role to another host")),
                false,
                List.of(),
                Optional.empty());
    }

    private RoleInventory inventory(String name, Role role, SimulatedWorld world) {
        var slots = new TreeMap<String, SlotState>();
        role.slots.forEach((slot, file) -> {
            var digests = digests(slot, file);
            slots.put(
                    slot,
                    new SlotState(
                            digests.digest(),
                            digests.restartDigest(),
                            file.mode,
                            file.owner,
                            file.group));
        });
        var units = new TreeMap<String, UnitState>();
        role.units.forEach((unit, state) ->
                units.put(
                        unit,
                        new UnitState(
                                "loaded",
                                !state.started
                                        ? "inactive"
                                        : state.hung
                                                ? "active"
                                                : world.ready(this, unit) && !state.notifiesLate
                                                        ? world.seenActive(this)
                                                        : "activating",
                                role.damaged ? "auto-restart" : "",
                                state.enabled,
                                state.startedWith,
                                inputs(name, unit, state.parameters),
                                state.parameters,
                                "invocation-" + state.starts,
                                0,
                                true)));
        return new RoleInventory(
                name,
                slots,
                units,
                role.artifacts,
                role.packages,
                role.certificates,
                role.prepared,
                role.prepared ? List.of() : List.of("directories"),
                role.installed ? role.additions : role.obstacles,
                role.installed,
                List.copyOf(role.dataDirectories),
                runs("load-balancer", "haproxy") && name.equals("load-balancer")
                        ? Optional.of(world.balancer(role))
                        : Optional.empty());
    }

    private static HostFacts defaultFacts(HostId id, String address) {
        return new HostFacts(
                "host-" + id.value().substring(0, 8),
                id.value(),
                "",
                "debian",
                "12",
                "amd64",
                4,
                8 * GIBI,
                2,
                List.of(address),
                List.of(new HostFacts.NetworkInterface("eth0", address, 24, 1)),
                true,
                List.of(
                        new HostFacts.FileSystem("/opt/davit", 50 * GIBI, 40 * GIBI),
                        new HostFacts.FileSystem("/var/lib/etcd", 50 * GIBI, 40 * GIBI),
                        new HostFacts.FileSystem("/var/lib/rancher", 50 * GIBI, 40 * GIBI)),
                "boot-0",
                "0.1.0",
                List.of(22),
                List.of("kernel.panic=10", "vm.overcommit_memory=1"),
                List.of());
    }
}
