package io.davit.controller.simulate;

import io.davit.common.Digests;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.controller.fleet.session.ArtifactGate;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.CertificateSigner;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.RoleInventory.ArtifactState;
import io.davit.controller.model.observed.RoleInventory.CertificateState;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureArtifact;
import io.davit.controller.plan.step.AgentWork.EnsureCertificate;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.AgentWork.WriteFile;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Does to a host's state what a real agent does to a machine. Called with the fleet's lock held.
 */
final class SimulatedAgent {

    private final SimulatedHost host;
    private final SimulatedWorld world;
    private final CertificateSigner certificates;
    private final ArtifactGate gate;
    private final BlobUploads blobs;

    SimulatedAgent(
            SimulatedHost host,
            SimulatedWorld world,
            CertificateSigner certificates,
            ArtifactGate gate,
            BlobUploads blobs) {
        this.host = host;
        this.world = world;
        this.certificates = certificates;
        this.gate = gate;
        this.blobs = blobs;
    }

    /** Everything but AwaitHealthy, which takes time and is the fleet's. */
    StepOutcome apply(String operationId, Command command, Instant now) {
        var role = host.role(command.role());
        if (installs(command.work()) && host.sharedK3s(command.role()).isPresent()) {
            world.violation(
                    "%s is put on %s, which is k3s of the other kind"
                            .formatted(command.role(), host.address));
        }
        return switch (command.work()) {
            case AgentWork.PrepareRole _ -> {
                if (!role.obstacles.isEmpty() && !role.installed) {
                    yield new StepOutcome.Blocked(
                            role.obstacles.getFirst().why(), role.obstacles.getFirst().remedy());
                }
                boolean was = role.prepared;
                role.prepared = true;
                role.installed = true;
                yield was ? new StepOutcome.Unchanged() : new StepOutcome.Changed("prepared");
            }
            case EnsureArtifact work -> artifact(role, work);
            case AgentWork.FetchArtifact work -> fetch(role, work.file());
            case EnsureCertificate work -> certificate(role, operationId, command, work, now);
            case WriteFile work -> write(role, command, work);
            case EnsureService work -> service(command.role(), role, work, now);
            case AgentWork.AwaitHealthy _ ->
                    throw new IllegalStateException("waiting is the fleet's");
            case AgentWork.EnsurePackage work -> {
                role.installed = true;
                boolean there = role.packages.put(work.packageName(), "1.0") != null;
                yield there ? new StepOutcome.Unchanged() : new StepOutcome.Changed("installed");
            }
            case AgentWork.EnsureHeldPackage work -> {
                if (!gate.mayFetch(host.id, work.set().sha256())) {
                    yield new StepOutcome.Failed(
                            "cannot fetch " + work.set().fileName() + ": not allowed", List.of());
                }
                role.installed = true;
                boolean there = role.packages.put(work.packageName(), work.offered()) != null;
                yield there ? new StepOutcome.Unchanged() : new StepOutcome.Changed("installed");
            }
            case AgentWork.RunAction work when work.action().startsWith("node-") ->
                    world.node(host, work);
            case AgentWork.RunAction work when work.action().equals("run-job") ->
                    world.serverAnswers(host)
                            ? world.api.runJob(work)
                            : new StepOutcome.Failed("connection refused", List.of());
            case AgentWork.RunAction work when work.action().matches("(member|downgrade)-.*") ->
                    world.etcd().act(host, work);
            case AgentWork.RunAction work
                    when work.action()
                            .matches("compact-history|defragment-member|disarm-nospace") ->
                    world.etcd().databases.act(host, work);
            case AgentWork.RunAction work when work.action().equals("admit-next-token") ->
                    world.tokens().admitNext(host);
            case AgentWork.RunAction work when work.action().equals("refuse-earlier-tokens") ->
                    world.tokens().refuseEarlier(host);
            case AgentWork.RunAction work when work.action().equals("take-restored-datastore") ->
                    world.etcd().hasQuorum()
                            ? world.tokens().takeRestored(host)
                            : new StepOutcome.Failed("no etcd member answers", List.of());
            case AgentWork.RunAction work when work.action().equals("set-aside") ->
                    setAside(command.role(), work.args().getOrDefault("name", ""));
            case AgentWork.RunAction work -> action(role, work);
            case AgentWork.RemoveRole work -> remove(command.role(), work);
            case AgentWork.EnsureAddon work ->
                    world.serverAnswers(host)
                            ? world.addons().run(work, command)
                            : new StepOutcome.Retry(
                                    java.time.Duration.ofSeconds(5), "connection refused");
            case AgentWork.Reboot work -> world.reboots().begin(host, work, now);
            case AgentWork.EnsureBlob work -> data(role, work);
            case AgentWork.StoreBlob work -> snapshot(operationId, command, work);
        };
    }

    private static boolean installs(AgentWork work) {
        return work instanceof AgentWork.PrepareRole
                || work instanceof EnsureArtifact
                || work instanceof WriteFile
                || work instanceof EnsureCertificate
                || work instanceof EnsureService service
                        && service.desired() == AgentWork.Desired.RUNNING;
    }

    private StepOutcome setAside(String roleName, String name) {
        var role = host.role(roleName);
        if (role.dataDirectories.contains(name)) {
            return new StepOutcome.Unchanged();
        }
        if (roleName.equals("etcd") && world.etcd().names().contains(host.id.value())) {
            world.violation(
                    "the data of " + host.address + " is set aside while it is an etcd member");
        }
        role.units
                .values()
                .forEach(unit -> {
                    unit.started = false;
                    unit.enabled = false;
                    unit.hung = false;
                    unit.startedWith = new TreeMap<>();
                });
        if (roleName.equals("control-plane")) {
            role.slots.keySet().removeIf(slot -> slot.matches(".*(-ca-cert|-ca-key|service-key)"));
            role.prepared = false;
        }
        role.damaged = false;
        role.dataDirectories.removeIf(directory -> !directory.startsWith("set-aside-"));
        role.dataDirectories.add(name);
        return new StepOutcome.Changed("moved the state to " + name);
    }

    private StepOutcome remove(String roleName, AgentWork.RemoveRole work) {
        if (!work.host().id().equals(host.id.value())) {
            world.violation("a role of " + host.id + " was to go from " + work.host().id());
        }
        if (!host.role(roleName).installed) {
            return new StepOutcome.Unchanged();
        }
        world.roleGoes(host, roleName, work.wholeCluster());
        host.wipes += roleName.equals("control-plane") || roleName.equals("worker") ? 1 : 0;
        if (Plan.Removal.runsK3s(roleName) && work.data() == AgentWork.Disposal.DESTROY) {
            boolean keeps =
                    host.features.contains(AgentFeature.KEEPS_VOLUMES) && !work.eraseVolumes();
            host.userData.removeIf(it ->
                    it.kind() == LocalPath.Kind.ADDED_FILE
                            || (it.kind() == LocalPath.Kind.VOLUME && !keeps));
        }
        host.roles.remove(roleName);
        return new StepOutcome.Changed("removed role " + roleName);
    }

    private StepOutcome snapshot(String operationId, Command command, AgentWork.StoreBlob work) {
        if (!world.etcd().serves(host)) {
            return new StepOutcome.Failed(
                    "cannot save a snapshot: this member answers no linearizable read", List.of());
        }
        byte[] file = world.snapshots().save(world.data());
        try {
            var incoming =
                    blobs.open(
                            host.id,
                            new BlobUploads.Head(
                                    operationId,
                                    command.stepId(),
                                    command.attempt(),
                                    work.name(),
                                    file.length,
                                    Digests.sha256Hex(file),
                                    new BlobUploads.SnapshotFacts("1a", "3.5.16", 7, 3, 9)),
                            () -> {});
            try {
                incoming.take(file);
                incoming.finish();
            } finally {
                incoming.discard();
            }
            world.versions().saved();
            return new StepOutcome.Changed("snapshot " + work.name());
        } catch (BlobUploads.BlobRefusedException e) {
            return new StepOutcome.Failed("cannot send: " + e.getMessage(), List.of());
        } catch (IOException e) {
            return new StepOutcome.Retry(Duration.ZERO, "cannot send: " + e.getMessage());
        }
    }

    private StepOutcome data(SimulatedHost.Role role, AgentWork.EnsureBlob work) {
        String directory = work.parameters().getOrDefault("data-dir", "");
        if (role.dataDirectories.contains(directory)) {
            return new StepOutcome.Unchanged();
        }
        if (!role.prepared || !role.artifacts.containsKey("etcd")) {
            return new StepOutcome.Failed("etcdutl: not found", List.of());
        }
        if (!gate.mayFetch(host.id, work.sha256()) || !world.snapshots().make(directory, work)) {
            return new StepOutcome.Failed("cannot fetch " + work.name(), List.of());
        }
        String former = work.parameters().getOrDefault("former", "");
        role.dataDirectories.removeIf(
                other -> !other.equals(former) && !other.startsWith("set-aside-"));
        role.damaged = false;
        role.dataDirectories.add(directory);
        return new StepOutcome.Changed("made " + directory);
    }

    private static StepOutcome action(SimulatedHost.Role role, AgentWork.RunAction work) {
        String server = work.args().getOrDefault("server", "");
        boolean changed =
                switch (work.action()) {
                    case "lb-drain" -> role.drained.add(server);
                    case "lb-ready" -> role.drained.remove(server);
                    default -> throw new IllegalArgumentException("no action " + work.action());
                };
        return changed ? new StepOutcome.Changed(work.action()) : new StepOutcome.Unchanged();
    }

    private StepOutcome artifact(SimulatedHost.Role role, EnsureArtifact work) {
        var there = role.artifacts.get(work.artifact());
        if (there != null && there.sha256().equals(work.sha256()) && there.inPlace()) {
            return new StepOutcome.Unchanged();
        }
        if (!gate.mayFetch(host.id, work.sha256())) {
            return new StepOutcome.Failed(
                    "cannot fetch " + work.sha256() + ": not allowed", List.of());
        }
        role.installed = true;
        role.artifacts.put(
                work.artifact(), new ArtifactState(work.version(), work.sha256(), true, ""));
        return new StepOutcome.Changed("placed " + work.fileName());
    }

    /** What is in place stays. */
    private StepOutcome fetch(SimulatedHost.Role role, Catalog.ArtifactFile file) {
        var there = Optional.ofNullable(role.artifacts.get(file.artifact())).orElseThrow();
        if (there.fetchedSha256().equals(file.sha256())) {
            return new StepOutcome.Unchanged();
        }
        if (!gate.mayFetch(host.id, file.sha256())) {
            return new StepOutcome.Failed(
                    "cannot fetch " + file.sha256() + ": not allowed", List.of());
        }
        role.artifacts.put(
                file.artifact(),
                new ArtifactState(there.version(), there.sha256(), there.inPlace(), file.sha256()));
        return new StepOutcome.Changed("fetched " + file.fileName());
    }

    private StepOutcome certificate(
            SimulatedHost.Role role,
            String operationId,
            Command command,
            EnsureCertificate work,
            Instant now) {
        byte[] csr = ("key of " + host.id + " " + work.slot()).getBytes(StandardCharsets.UTF_8);
        String chain;
        try {
            chain = certificates.sign(host.id, operationId, command.stepId(), csr);
        } catch (CertificateSigner.CertificateRefusedException e) {
            return new StepOutcome.Failed("cannot get a certificate: " + e.getMessage(), List.of());
        }
        var profile = work.profile();
        role.installed = true;
        role.certificates.put(
                work.slot(),
                new CertificateState(
                        ((Ref.Known) profile.issuerSha256()).id(),
                        profile.commonName(),
                        profile.dnsNames(),
                        profile.ipAddresses(),
                        profile.extendedKeyUsages(),
                        now.plus(Duration.ofDays(365)),
                        Digests.sha256Hex(chain + now),
                        true));
        return new StepOutcome.Changed("certificate " + work.slot());
    }

    private StepOutcome write(SimulatedHost.Role role, Command command, WriteFile work) {
        byte[] content =
                switch (command.body().orElseThrow()) {
                    case Command.Bytes bytes -> bytes.content().reveal();
                    case Command.DigestOnly _ ->
                            throw new IllegalStateException("no content to write");
                };
        var slot = role.slots.get(work.slot());
        boolean sameMode = slot != null && slot.mode.equals(SimulatedProfile.mode(work.slot()));
        if (slot != null && Arrays.equals(slot.content, content) && sameMode) {
            return new StepOutcome.Unchanged();
        }
        String digest = slot == null ? "" : host.digests(work.slot(), slot).digest();
        if (!digest.equals(work.previousDigest())) {
            return new StepOutcome.Stale(
                    "stale, plan again: " + work.slot() + " has changed meanwhile");
        }
        var next = new SimulatedHost.Slot();
        next.content = content;
        next.mode = SimulatedProfile.mode(work.slot());
        next.group = SimulatedProfile.group(work.slot());
        role.installed = true;
        role.slots.put(work.slot(), next);
        return new StepOutcome.Changed("wrote " + work.slot() + " (" + content.length + " bytes)");
    }

    private StepOutcome service(
            String roleName, SimulatedHost.Role role, EnsureService work, Instant now) {
        if (work.desired() == AgentWork.Desired.STOPPED) {
            var stopped = stop(role, work);
            Optional.ofNullable(role.units.get(work.unit()))
                    .ifPresent(it -> it.startedWith = new TreeMap<>());
            return stopped;
        }
        if (role.damaged) {
            return new StepOutcome.Failed(work.unit() + " exited: its data is damaged", List.of());
        }
        role.installed = true;
        var unit = role.units.computeIfAbsent(work.unit(), _ -> new SimulatedHost.Unit());
        Map<String, String> inputs = host.inputs(roleName, work.unit(), work.parameters());
        if (unit.started && !work.restartBecause().containsAll(changed(unit, inputs, work))) {
            return new StepOutcome.Stale(
                    "stale, plan again: %s was planned without %s"
                            .formatted(work.unit(), changed(unit, inputs, work)));
        }
        boolean sameUnit = unit.enabled && unit.parameters.equals(work.parameters());
        unit.enabled = true;
        unit.parameters = new TreeMap<>(work.parameters());
        if (unit.started && changed(unit, inputs, work).isEmpty()) {
            return sameUnit ? new StepOutcome.Unchanged() : new StepOutcome.Changed("unit file");
        }
        if (unit.started && SimulatedProfile.reloads(work.unit(), changed(unit, inputs, work))) {
            if (work.unit().equals("haproxy")) {
                world.balancerReloads(role);
            }
            unit.reloads++;
            unit.startedWith = new TreeMap<>(inputs);
            return new StepOutcome.Changed("reloaded " + work.unit());
        }
        if (work.unit().equals("etcd")) {
            String directory = work.parameters().getOrDefault("data-dir", "");
            boolean joined = "true".equals(work.parameters().get("joined"));
            if (joined && !role.dataDirectories.contains(directory)) {
                return new StepOutcome.Failed(
                        "assertion failed: " + directory + " is not there", List.of());
            }
            if (unit.started) {
                world.etcd().restarts(host, work.allowDowntime(), now);
            }
            world.etcdStarts(host, directory);
        }
        if (work.unit().equals("k3s")) {
            world.serverStarts(host, unit.started, unit.parameters);
        }
        if (work.unit().equals("haproxy")) {
            role.drained.clear(); // a new process knows of none
        }
        start(roleName, work.unit(), unit);
        return new StepOutcome.Changed("started " + work.unit());
    }

    /** Starts what is enabled of a role; a member that has joined needs its data for that. */
    void boot(String roleName) {
        var role = host.role(roleName);
        role.units.forEach((name, unit) -> {
            boolean empty =
                    "true".equals(unit.parameters.get("joined"))
                            && !role.dataDirectories.contains(unit.parameters.get("data-dir"));
            if (unit.enabled && !unit.started && !empty && !role.damaged) {
                role.drained.clear();
                start(roleName, name, unit);
            }
        });
    }

    /** With what lies there now; systemd does it so, too. */
    void start(String roleName, String name, SimulatedHost.Unit unit) {
        var role = host.role(roleName);
        world.versions().starts(host, role, name, unit);
        unit.started = true;
        unit.hung = false;
        if (name.equals("haproxy")) {
            role.maintenance.clear();
        }
        unit.read = new TreeMap<>();
        role.slots.forEach((slot, file) -> unit.read.put(slot, file.content));
        unit.starts++;
        role.certificatesEnd = false;
        if (name.equals("etcd")) {
            world.etcd().started(host);
        }
        unit.startedWith = new TreeMap<>(host.inputs(roleName, name, unit.parameters));
    }

    private StepOutcome stop(SimulatedHost.Role role, EnsureService work) {
        var unit = role.units.get(work.unit());
        if (unit == null || !unit.started && !unit.enabled) {
            return new StepOutcome.Unchanged();
        }
        if (work.unit().equals("k3s") && !work.wholeCluster()) {
            world.serverLeaves(host);
        }
        unit.started = false;
        unit.enabled = false;
        return new StepOutcome.Changed("stopped " + work.unit());
    }

    /** What an older agent did not note at the start is no reason, unless the plan says so. */
    private static Set<String> changed(
            SimulatedHost.Unit unit, Map<String, String> inputs, EnsureService work) {
        var all = new TreeMap<>(unit.startedWith);
        all.putAll(inputs);
        all.keySet()
                .removeIf(input -> Objects.equals(inputs.get(input), unit.startedWith.get(input)));
        all.keySet()
                .removeIf(input ->
                        SimulatedProfile.NEWER_INPUTS.contains(input)
                                && !unit.startedWith.containsKey(input)
                                && !work.restartBecause().contains(input));
        return all.keySet();
    }
}
