package io.davit.controller.simulate;

import io.davit.common.Digests;
import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.controller.Facts;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.ArtifactGate;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.CertificateSigner;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.observed.RoleInventory.Obstacle;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The hosts, in memory. Everything random follows from one seed. Steps take effect at once; waiting
 * takes simulated time. Agents remember what they did by (operation, step, attempt) and answer from
 * memory, and refuse an older epoch, as real ones do.
 */
public final class SimulatedFleet implements Agents {

    private static final Duration POLL = Duration.ofSeconds(1);

    private final SimulatedTimer timer;
    private final Map<HostId, SimulatedHost> hosts = new LinkedHashMap<>();
    private final Map<String, String> nodeNames = new HashMap<>();
    private final SimulatedWorld world = new SimulatedWorld(hosts.values(), nodeNames);
    private final SimulatedTrust trust = new SimulatedTrust(hosts.values());
    private final Map<String, StepOutcome> journal = new HashMap<>();
    private final Map<String, StepOutcome> faults = new HashMap<>();
    private final Map<String, StepOutcome> lastingFaults = new HashMap<>();
    private final Set<String> refused = new HashSet<>();
    private final Set<String> contactLostAfter = new HashSet<>();
    private final List<String> applied = new ArrayList<>();
    private final Map<HostId, Long> epochs = new TreeMap<>();
    private CertificateSigner certificates = (_, _, _, _) -> "chain";
    private ArtifactGate gate = (_, _) -> true;
    private BlobUploads blobs = new SimulatedBlobs();

    public SimulatedFleet(SimulatedTimer timer) {
        this.timer = timer;
    }

    /** Adds an enrolled, approved, connected host with nothing on it. */
    public synchronized SimulatedHost add(Random random, String address) {
        byte[] bits = new byte[16];
        random.nextBytes(bits);
        var id = new HostId(java.util.HexFormat.of().formatHex(bits));
        var host = new SimulatedHost(id, address);
        hosts.put(id, host);
        return host;
    }

    /** Connects the agents' requests to the controller's answers. */
    public synchronized void serve(
            CertificateSigner certificates, ArtifactGate artifacts, BlobUploads sent) {
        this.certificates = certificates;
        this.gate = artifacts;
        this.blobs = sent;
    }

    /** The host becomes this node, once k3s runs there. */
    public synchronized void name(HostId id, String node) {
        nodeNames.put(id.value(), node);
    }

    public synchronized void enrolment(HostId id, UnaryOperator<ObservedHost.Enrolment> change) {
        host(id).enrolment = change.apply(host(id).enrolment);
    }

    public synchronized void facts(HostId id, UnaryOperator<HostFacts> change) {
        host(id).facts = change.apply(host(id).facts);
    }

    /** The host says from now on that it has this role, installed and running. */
    public synchronized void claims(HostId id, String role, String unit) {
        var running =
                new UnitState(
                        "loaded", "active", "", true, Map.of(), Map.of(), Map.of(), "1", 0, true);
        host(id).claims
                .put(
                        role,
                        new RoleInventory(
                                role,
                                Map.of(),
                                Map.of(unit, running),
                                Map.of(),
                                Map.of(),
                                Map.of(),
                                true,
                                List.of(),
                                List.of(),
                                true,
                                List.of(),
                                Optional.empty()));
    }

    /** The host's session ends or begins; what runs there goes on. */
    public synchronized void connected(HostId id, boolean connected) {
        host(id).connected = connected;
        timer.changed();
    }

    /** The host runs the agent of a release that has none of the optional features. */
    public synchronized void withoutFeatures(HostId id) {
        host(id).features = Set.of();
    }

    /** The machine gets another address, and its agent reconnects from there. */
    public synchronized void changeAddress(HostId id, String address) {
        var host = host(id);
        host.address = address;
        var card = new HostFacts.NetworkInterface("eth0", address, 24, 1);
        host.facts =
                Facts.with(
                        host.facts,
                        Map.of("addresses", List.of(address), "interfaces", List.of(card)));
        timer.changed();
    }

    /** Returns the peer URLs of the etcd members. */
    public synchronized List<String> peerUrls() {
        return world.etcd().peerUrls();
    }

    /** The host lacks this file from now on. */
    public synchronized void withoutFile(HostId id, String path) {
        host(id).missingFiles.add(path);
    }

    /** Puts user data on the host's disk. */
    public synchronized void store(HostId id, LocalPath data) {
        host(id).userData.add(data);
    }

    /** Returns the paths of the user data on the host's disk. */
    public synchronized List<String> stored(HostId id) {
        return host(id).userData.stream().map(LocalPath::path).toList();
    }

    /** The machine burns: nothing runs there any more. */
    public synchronized void vanish(HostId id) {
        host(id).roles.clear();
    }

    /** Its agent is of before the inputs that came last, or is upgraded. */
    public synchronized void olderAgent(HostId id, boolean older) {
        host(id).olderAgent = older;
    }

    /** Its rights are taken from it; what it says goes on. */
    public synchronized void evict(HostId id) {
        var had = host(id).enrolment;
        host(id).enrolment =
                new ObservedHost.Enrolment(
                        false,
                        had.cluster(),
                        had.allowedRoles(),
                        had.allowedCluster(),
                        had.fingerprintWords(),
                        "",
                        true);
    }

    public synchronized void obstacle(HostId id, String role, Optional<Obstacle> obstacle) {
        host(id).role(role).obstacles.clear();
        obstacle.ifPresent(host(id).role(role).obstacles::add);
    }

    /** Somebody adds to a service, once its role is there. */
    public synchronized void add(HostId id, String role, Obstacle addition) {
        host(id).role(role).additions.add(addition);
    }

    /** The next time this step is applied, it ends so instead. */
    public synchronized void fault(String stepId, StepOutcome outcome) {
        faults.put(stepId, outcome);
    }

    /** Whenever this step is to be applied, it ends so instead. */
    public synchronized void faultForEver(String stepId, StepOutcome outcome) {
        lastingFaults.put(stepId, outcome);
    }

    /** A unit turns out to have been started with something else. */
    public synchronized void restartWanted(HostId id, String role, String unit) {
        host(id).role(role).unit(unit).startedWith.put("template", "0");
    }

    /** Its agent says so when it is asked to check this step. */
    public synchronized void refuses(String stepId) {
        refused.add(stepId);
    }

    /** Certificates that k3s has made for itself on this host end soon. */
    public synchronized void certificatesEnd(HostId id, String role) {
        host(id).role(role).certificatesEnd = true;
    }

    /** After this step has taken effect, its host's session ends before the result is told. */
    public synchronized void loseContactAfter(String stepId) {
        contactLostAfter.add(stepId);
    }

    /** Somebody edits a file by hand. */
    public synchronized void edit(HostId id, String role, String slot, String appended) {
        var file = host(id).role(role).slot(slot);
        byte[] more = appended.getBytes(java.nio.charset.StandardCharsets.UTF_8);
        byte[] all = java.util.Arrays.copyOf(file.content, file.content.length + more.length);
        System.arraycopy(more, 0, all, file.content.length, more.length);
        file.content = all;
    }

    /** Replaces the content of a file. */
    public synchronized void overwrite(HostId id, String role, String slot, String text) {
        host(id).role(role).slot(slot).content = new byte[0];
        edit(id, role, slot, text);
    }

    /** What a file holds. */
    public synchronized String content(HostId id, String role, String slot) {
        return new String(
                host(id).role(role).slot(slot).content, java.nio.charset.StandardCharsets.UTF_8);
    }

    public synchronized void chmod(HostId id, String role, String slot, String mode) {
        host(id).role(role).slot(slot).mode = mode;
    }

    /** A unit dies and stays down. */
    public synchronized void kill(HostId id, String role, String unit) {
        host(id).role(role).unit(unit).started = false;
        timer.changed();
    }

    /** The machine goes off, and all that runs there. */
    public synchronized void powerOff(HostId id) {
        var host = host(id);
        host.connected = false;
        host.roles.values().stream()
                .flatMap(role -> role.units.values().stream())
                .filter(unit -> unit.started)
                .forEach(unit -> {
                    unit.started = false;
                    unit.diedAt = Optional.of(timer.now());
                });
        world.versions().seen(host); // nobody waits for it any more
        timer.changed();
    }

    /** It boots: systemd starts what is enabled, with what lies there, and so its agent. */
    public synchronized void powerOn(HostId id) {
        var host = host(id);
        if (host.bootsAt.isPresent()) {
            boot(id);
            return;
        }
        host.connected = true;
        var agent = new SimulatedAgent(host, world, certificates, gate, blobs);
        Map.copyOf(host.roles).keySet().forEach(agent::boot);
        timer.changed();
    }

    /** One of a role's units dies and stays down. */
    public synchronized void killAny(HostId id, String role, Random random) {
        var units = List.copyOf(host(id).role(role).units.values());
        if (!units.isEmpty()) {
            var unit = units.get(random.nextInt(units.size()));
            unit.started = false;
            unit.diedAt = Optional.of(timer.now());
        }
    }

    /** Somebody edits one of a role's files by hand. */
    public synchronized void editAny(HostId id, String role, Random random) {
        var slots = List.copyOf(host(id).role(role).slots.keySet());
        if (!slots.isEmpty()) {
            edit(id, role, slots.get(random.nextInt(slots.size())), "# by hand\n");
        }
    }

    SimulatedAgent agent(SimulatedHost host) {
        return new SimulatedAgent(host, world, certificates, gate, blobs);
    }

    /** A reboot of this host takes so long. */
    public synchronized void bootsFor(HostId id, Duration length) {
        host(id).bootsFor = length;
    }

    /** A host that has shut down is up again now. */
    public synchronized void boot(HostId id) {
        if (host(id).bootsAt.isPresent()) {
            SimulatedReboots.boot(host(id), this);
            timer.changed();
        }
    }

    /** How often a host has booted anew. */
    public synchronized int reboots(HostId id) {
        return host(id).reboots;
    }

    /** All that runs on a host dies, and systemd starts it again with what lies there. */
    public synchronized void crash(HostId id) {
        var host = host(id);
        var agent = agent(host);
        for (var role : Map.copyOf(host.roles).entrySet()) {
            role.getValue()
                    .units
                    .forEach((name, unit) -> {
                        if (unit.started) {
                            unit.started = false;
                            agent.start(role.getKey(), name, unit);
                        }
                    });
        }
        timer.changed();
    }

    /** A unit that is up tells systemd later, as k3s does on busy machines. */
    public synchronized void notifiesLate(HostId id, String role, String unit, boolean late) {
        host(id).role(role).unit(unit).notifiesLate = late;
    }

    public synchronized void deleteFile(HostId id, String role, String slot) {
        host(id).role(role).slots.remove(slot);
    }

    public synchronized void deleteDataDirectories(HostId id) {
        host(id).role("etcd").dataDirectories.clear();
    }

    /** Damages a role's data, so that its service exits and cannot start again. */
    public synchronized void damage(HostId id, String role) {
        var damaged = host(id).role(role);
        damaged.damaged = true;
        damaged.units
                .values()
                .forEach(unit -> {
                    unit.started = false;
                    unit.diedAt = Optional.of(timer.now());
                });
    }

    public synchronized boolean isDamaged(HostId id) {
        return host(id).roles.values().stream().anyMatch(role -> role.damaged);
    }

    /** Suspends a service, as SIGSTOP does. */
    public synchronized void hang(HostId id, String role, String unit) {
        host(id).role(role).unit(unit).hung = true;
    }

    /** Puts a backend of a load balancer in maintenance, as an administrator can. */
    public synchronized void putInMaintenance(HostId id, String server) {
        host(id).role("load-balancer").maintenance.add(server);
    }

    public synchronized List<String> dataDirectories(HostId id, String role) {
        return List.copyOf(host(id).role(role).dataDirectories);
    }

    /** How often a unit was started on a host. */
    public synchronized int starts(HostId id, String role, String unit) {
        return host(id).unit(role, unit).map(u -> u.starts).orElse(0);
    }

    /** Returns etcd's sizes and alarms. Change them only while no operation runs. */
    public SimulatedDatabases databases() {
        return world.etcd().databases;
    }

    public synchronized String downgradeTo() {
        return world.etcd().downgradeTo();
    }

    public synchronized int totalStarts() {
        return hosts.values().stream()
                .flatMap(h -> h.roles.values().stream())
                .flatMap(r -> r.units.values().stream())
                .mapToInt(u -> u.starts)
                .sum();
    }

    /** A Node object as it is now; empty where there is none. */
    public synchronized Optional<NodeState> node(String name) {
        return world.nodes().find(name);
    }

    /** The machine whose password K3s keeps for this node. */
    public synchronized Optional<HostId> passwordOf(String name) {
        return world.nodes().passwordOf(name);
    }

    /** Somebody writes to the cluster's API; until the next time that is what it holds. */
    public synchronized void write(String text) {
        world.written = text;
    }

    /** What was written last, as the cluster has it now. */
    public synchronized String written() {
        return world.written;
    }

    /** A snapshot as the controller would hold it; the SHA-256 of its file. */
    public synchronized String snapshot() {
        return Digests.sha256Hex(world.snapshots().save(world.data()));
    }

    /** Something that must never happen has been seen from outside. */
    public synchronized void violation(String what) {
        world.violation(what);
    }

    /** HostIds of etcd's members with a vote, as etcd itself has them. */
    public synchronized Set<String> voters() {
        return world.etcd().names();
    }

    /** More than half of etcd's members run, or nobody has ever begun. */
    public synchronized boolean hasQuorum() {
        return world.etcd().hasQuorum();
    }

    /** The same without this host. */
    public synchronized boolean hasQuorumWithout(Set<HostId> ids) {
        return world.etcd().hasQuorumWithout(ids.stream().map(this::host).toList());
    }

    /** A server answers. */
    public synchronized boolean hasApi() {
        return hosts.values().stream().anyMatch(world::serverAnswers);
    }

    /** This unit runs. */
    public synchronized boolean runs(HostId id, String role, String unit) {
        return host(id).runs(role, unit);
    }

    /** Roles of which anything is installed. */
    public synchronized List<String> roles(HostId id) {
        return host(id).roles.entrySet().stream()
                .filter(role -> role.getValue().installed)
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Tells which of these hosts are to have a role no more, if they ever had it; what else
     * restarts may find them drained.
     */
    public synchronized void departing(Set<String> bound, ClusterSpec spec) {
        for (Role role : List.of(Role.CONTROL_PLANE, Role.LOAD_BALANCER)) {
            var names = new TreeSet<>(bound);
            spec.hosts(role).forEach(host -> names.remove(host.name()));
            world.departing(role.text(), names);
        }
    }

    /** Somebody deletes a Node object by hand; k3s registers it anew only when it starts. */
    public synchronized void deleteNode(String name) {
        world.nodes().delete(name);
    }

    /** A machine of somebody else answers at this address. */
    public synchronized void stranger(String address) {
        world.takenAddresses.add(address);
    }

    /** A firewall drops IP protocol 112 between the load balancers, or does so no more. */
    public synchronized void dropVrrp(boolean dropped) {
        world.vrrpDropped = dropped;
    }

    /** Somebody else cordons a node. */
    public synchronized void cordon(String name) {
        world.nodes().cordon(name);
    }

    /** Somebody else changes a label that Davit keeps. */
    public synchronized void unmark(String name) {
        world.nodes().unmark(name);
    }

    /** All nodes, as a server would tell them. */
    public synchronized List<NodeState> nodes() {
        return world.nodes().all();
    }

    /** Steps that took effect, in order. */
    public synchronized List<String> applied() {
        return List.copyOf(applied);
    }

    /** What happened that must never happen. */
    public synchronized List<String> violations() {
        return world.violations();
    }

    @Override
    public synchronized List<ObservedHost> hosts() {
        world.reboots().pass(timer.now(), this);
        return hosts.values().stream().map(this::observed).toList();
    }

    private ObservedHost observed(SimulatedHost host) {
        return new ObservedHost(
                host.id,
                host.address,
                host.connected,
                Optional.of(host.observe(timer.now(), world)),
                Duration.ZERO,
                Duration.ZERO,
                host.enrolment);
    }

    @Override
    public synchronized ObservedHost observe(HostId id, Duration deadline)
            throws HostAwayException {
        return observed(reach(id));
    }

    private SimulatedHost host(HostId id) {
        return Optional.ofNullable(hosts.get(id)).orElseThrow();
    }

    private SimulatedHost reach(HostId id) throws HostAwayException {
        world.reboots().pass(timer.now(), this);
        var host = host(id);
        if (!host.connected) {
            throw new HostAwayException(id, "no session");
        }
        return host;
    }

    @Override
    public synchronized List<CheckResult> check(
            HostId id, List<Command> commands, Duration deadline) throws HostAwayException {
        reach(id);
        return commands.stream()
                .<CheckResult>map(command ->
                        refused.contains(command.stepId())
                                ? new CheckResult.Refused(command.stepId(), "no such action")
                                : command.work() instanceof AgentWork.EnsureAddon addon
                                        ? new CheckResult.OfAddon(
                                                command.stepId(),
                                                world.addons().state(addon.name()),
                                                "")
                                        : new CheckResult.WouldChange(
                                                command.stepId(),
                                                command.work().what(),
                                                "",
                                                List.of(),
                                                false))
                .toList();
    }

    /** From now on nothing of an older epoch is begun there. */
    public synchronized void obeys(HostId id, long epoch) {
        epochs.merge(id, epoch, Math::max);
    }

    @Override
    public BatchEnd execute(HostId id, Batch batch, BatchListener listener)
            throws InterruptedException {
        return execute(id, batch, listener, () -> isConnected(id));
    }

    /** The same as its agent does it, which needs no session for what it has in hand. */
    public BatchEnd work(HostId id, Batch batch, BatchListener listener)
            throws InterruptedException {
        return execute(id, batch, listener, () -> true);
    }

    public SimulatedAddons addons() {
        return world.addons();
    }

    public synchronized boolean isConnected(HostId id) {
        return host(id).connected;
    }

    private BatchEnd execute(HostId id, Batch batch, BatchListener listener, BooleanSupplier goesOn)
            throws InterruptedException {
        for (Command command : batch.commands()) {
            synchronized (this) {
                if (batch.epoch() < epochs.getOrDefault(id, 0L)) {
                    return new BatchEnd.Refused(
                            "stale_epoch",
                            "epoch " + batch.epoch() + " is over",
                            batch.commands().stream().map(Command::stepId).toList());
                }
                epochs.put(id, batch.epoch());
            }
            listener.progress(
                    command.stepId(), command.attempt(), "apply", command.work().what(), List.of());
            var done =
                    goesOn.getAsBoolean()
                            ? step(id, batch.operationId(), command)
                            : Optional.<StepOutcome>empty();
            if (done.isEmpty()) {
                return new BatchEnd.ContactLost("the session ended");
            }
            listener.result(command.stepId(), command.attempt(), done.get(), Duration.ofMillis(1));
            boolean well =
                    done.get() instanceof StepOutcome.Unchanged
                            || done.get() instanceof StepOutcome.Changed;
            if (!well) {
                break;
            }
        }
        return new BatchEnd.Finished();
    }

    /** Runs one step; empty when contact is lost before its result is told. */
    private Optional<StepOutcome> step(HostId id, String operationId, Command command)
            throws InterruptedException {
        String key = operationId + " " + id + " " + command.stepId() + " " + command.attempt();
        StepOutcome outcome;
        synchronized (this) {
            var remembered = journal.get(key);
            if (remembered != null) {
                return Optional.of(remembered);
            }
            var lasting = lastingFaults.get(command.stepId());
            var fault = lasting == null ? faults.remove(command.stepId()) : lasting;
            if (fault != null) {
                journal.put(key, fault);
                return Optional.of(fault);
            }
        }
        if (command.work() instanceof AgentWork.AwaitHealthy await) {
            outcome = await(id, command, await);
        } else {
            outcome = apply(id, operationId, command);
        }
        synchronized (this) {
            journal.put(key, outcome);
            applied.add(command.stepId());
            timer.changed();
            if (contactLostAfter.remove(command.stepId())) {
                host(id).connected = false;
            }
            return host(id).connected ? Optional.of(outcome) : Optional.empty();
        }
    }

    /** Takes effect at once. Public for tests that run a plan without an executor. */
    public synchronized StepOutcome apply(HostId id, String operationId, Command command) {
        boolean quorum = world.etcd().hasQuorum();
        // one or two members have no quorum without one of them
        boolean accepted =
                command.work() instanceof AgentWork.Reboot reboot
                        && reboot.allowDowntime()
                        && voters().size() < 3;
        var outcome = agent(host(id)).apply(operationId, command, timer.now());
        if (quorum && !world.etcd().hasQuorum() && !endsAll(command.work()) && !accepted) {
            world.violation("etcd has lost its quorum by " + command.stepId());
        }
        if (changesTrust(command.work())) {
            trust.check().forEach(world::violation);
        }
        world.tokens().check(hosts.values()).forEach(world::violation);
        if (changesEndpoints(command.work())) {
            world.needEndpoints();
        }
        return outcome;
    }

    private static boolean endsAll(AgentWork work) {
        return work instanceof AgentWork.EnsureService service && service.wholeCluster()
                || work instanceof AgentWork.RemoveRole remove && remove.wholeCluster();
    }

    private static boolean changesEndpoints(AgentWork work) {
        return work instanceof AgentWork.EnsureService
                || work instanceof AgentWork.RunAction
                || work instanceof AgentWork.RemoveRole
                || work instanceof AgentWork.WriteFile write
                        && write.slot().equals("control-plane.config");
    }

    private static boolean changesTrust(AgentWork work) {
        return work instanceof AgentWork.EnsureCertificate
                || work instanceof AgentWork.EnsureService
                || work instanceof AgentWork.WriteFile write && write.slot().endsWith("ca");
    }

    private StepOutcome await(HostId id, Command command, AgentWork.AwaitHealthy await)
            throws InterruptedException {
        var until = timer.now().plus(command.deadline());
        while (true) {
            var failing =
                    await.probes().stream()
                            .map(call -> read(id, command.role(), call))
                            .filter(reading -> !reading.ok())
                            .findFirst();
            if (failing.isEmpty()) {
                return new StepOutcome.Changed("healthy");
            }
            if (timer.now().isAfter(until)) {
                return new StepOutcome.Failed(
                        "probe " + failing.get().probe() + ": " + failing.get().error(), List.of());
            }
            timer.sleep(POLL);
        }
    }

    /** What the cluster's API would tell before a change. */
    public SimulatedApi api() {
        return world.api;
    }

    /** A probe's reading, whether or not the host has a session. */
    public synchronized ProbeReading read(HostId id, String role, ProbeCall call) {
        return world.probe(host(id), role, call, Collections.unmodifiableMap(nodeNames));
    }

    @Override
    public synchronized ProbeReading probe(
            HostId id, String role, ProbeCall probe, Duration deadline) throws HostAwayException {
        reach(id);
        return read(id, role, probe);
    }

    @Override
    public void cancel(HostId id, String operationId) {
        // Steps take effect at once: there is never one to end.
    }

    @Override
    public boolean awaitConnected(HostId id, Duration deadline) throws InterruptedException {
        var until = timer.now().plus(deadline);
        while (true) {
            synchronized (this) {
                world.reboots().pass(timer.now(), this);
                if (host(id).connected) {
                    return true;
                }
            }
            if (deadline.isZero() || timer.now().isAfter(until)) {
                return false;
            }
            timer.sleep(deadline.dividedBy(4)); // each sleep takes a moment, however long it is
        }
    }
}
