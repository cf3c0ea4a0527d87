package io.davit.controller.lifetime;

import io.davit.common.HostId;
import io.davit.common.K3sKeys;
import io.davit.common.Secret;
import io.davit.controller.Bench;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.ClusterEnd;
import io.davit.controller.cluster.change.Chores;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.cluster.change.ClusterLifecycle.Answer;
import io.davit.controller.cluster.change.Request;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.PoolMember;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.model.observed.ObservedHost.Enrolment;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.PoolMembers;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.simulate.SimulatedFleet;
import io.davit.controller.simulate.SimulatedMaterial;
import io.davit.controller.simulate.SimulatedThreads;
import io.davit.controller.simulate.SimulatedThreads.Machine;
import io.davit.controller.simulate.SimulatedTimer;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Machines, their network, and a controller that may die at any moment. Everything follows from one
 * seed.
 */
final class World {

    static final Actor ANN = ClusterBench.ANN;

    final SimulatedFleet fleet;
    final Network network;
    private final Random random;
    private final SimulatedThreads threads;
    private final SimulatedTimer timer;
    private final SimulatedMaterial material = new SimulatedMaterial();
    private final InMemoryStore disk = new InMemoryStore();
    private final Records records = new Records(disk);
    private final Changes changes;
    private final AcceptedClusters accepted;
    private final Build build;
    private final Path folder;

    /** Neither dies nor is cut off. */
    private final Machine nature;

    /** They never come back: burnt, stolen, or evicted. */
    private final Set<HostId> gone = new HashSet<>();

    private final List<Trap> traps = new ArrayList<>();
    private final Map<HostId, Boolean> places = new HashMap<>();

    /** Of hosts whose places spare machines have, once a person has written that down. */
    private final Map<String, String> addresses = new HashMap<>();

    /** Addresses of hosts that came back under a plan which may have been made without them. */
    private final Set<String> cameBackLate = new HashSet<>();

    private int unnamed;
    private int moves;
    private boolean disturbed;
    private Machine controllerHost;
    private StateDisk state;
    private ControllerProcess controller;
    private long epoch;

    /** What happens when so many more steps have begun. */
    private static final class Trap {
        private final Consumer<HostId> what;
        private int steps;

        Trap(int steps, Consumer<HostId> what) {
            this.steps = steps;
            this.what = what;
        }
    }

    /**
     * @param folder for files of the controller
     * @param build of the controller
     */
    World(ClusterFile first, long seed, Path folder, Build build) {
        this.random = new Random(seed);
        this.threads = new SimulatedThreads(new Random(random.nextLong()));
        this.timer = new SimulatedTimer(Bench.START, threads);
        this.fleet = new SimulatedFleet(timer);
        this.nature = threads.machine();
        this.changes = new Changes(disk, Secret.ofText("k"), timer.clock());
        this.accepted =
                new AcceptedClusters(
                        changes, records, new SpecReader(K3sKeys.standard()), ClusterEnd.NONE);
        this.build = build;
        this.folder = folder;
        this.network = new Network(fleet, threads, timer, random, this::sent, this::begins);
        this.controllerHost = threads.machine();
        this.state = new StateDisk(disk, controllerHost, build.oneOwner(), this::written);
        this.controller = startController();
        first.hosts().values().forEach(this::newMachine);
    }

    private ControllerProcess startController() {
        if (build.oneOwner() || epoch == 0) {
            epoch++;
        }
        fleet.hosts().stream()
                .filter(host -> host.connected())
                .forEach(host -> fleet.obeys(host.hostId(), epoch));
        return ControllerProcess.start(
                state, fleet, build.agents().apply(network), material, timer, folder, epoch);
    }

    /** systemd starts it again, with what it has stored. */
    private void restartController() {
        controllerHost = threads.machine();
        state = new StateDisk(disk, controllerHost, build.oneOwner(), this::written);
        controller = startController();
        controllerHost.call(() -> {
            try {
                controller.operations().resumeAll();
            } catch (OperationRefusedException e) {
                throw new IllegalStateException(e);
            }
            return true;
        });
    }

    /**
     * A machine at this host's address, enrolled and approved; nobody puts one beside one that
     * boots.
     */
    void newMachine(ClusterFile.Host host) {
        String address = address(host.name());
        fleet.hosts().stream()
                .filter(it ->
                        it.peerAddress().equals(address)
                                && !it.enrolment().retired()
                                && !gone.contains(it.hostId()))
                .findFirst()
                .ifPresentOrElse(
                        it -> comesBack(it.hostId()), () -> newMachine(host.name(), address));
    }

    /** A machine that no file names. */
    void newSpare() {
        newMachine("spare", "198.18.1." + ++unnamed);
    }

    /** A machine enrols with a pool's token. */
    void memberBoots() {
        String name = "web-" + ++unnamed;
        String address = "198.18.1." + unnamed;
        HostId id = newMachine(name, address);
        Chores.enrol(
                changes,
                new PoolMember(id, ClusterFile.NAME, "web", name, address, "token", false),
                timer.now());
        enrolled(id);
    }

    /** Names of the pool's members that are to stay. */
    List<String> members() {
        return PoolMembers.of(cluster().orElseThrow().spec().cluster()).stream()
                .map(HostSpec::name)
                .sorted()
                .toList();
    }

    /** A person writes the address into the file that this host has now. */
    void writesAddress(String name) {
        cluster()
                .flatMap(it -> it.spec().cluster().host(name))
                .ifPresent(host -> addresses.put(name, host.address()));
    }

    /** A machine gets a new address, and the operator writes it into the file. */
    void changeAddress(String name, HostId machine) {
        String address = "198.18.0." + (249 - moves++);
        fleet.changeAddress(machine, address);
        addresses.put(name, address);
    }

    /** The controller looks once for what it does by itself, and does that. */
    void chores() {
        idle();
        controllerHost.call(() -> {
            controller.chores().look();
            return true;
        });
        idle();
    }

    /** Somebody resumes it, or waits until the clock has: its window is open at 11:30. */
    OperationRecord goOn(OperationRecord paused) {
        if (paused.causes().getFirst().remedy().contains("resumes automatically")
                && random.nextBoolean()) {
            var tomorrow =
                    timer.now().truncatedTo(ChronoUnit.DAYS).plus(Duration.parse("P1DT11H30M"));
            pass(Duration.between(timer.now(), tomorrow));
            chores();
        } else {
            controllerHost.call(() -> controller.operations().resume(paused.id()));
        }
        idle();
        return controller.stored().find(paused.id()).orElseThrow();
    }

    private HostId newMachine(String name, String address) {
        HostId id = fleet.add(random, address).id();
        fleet.name(id, name);
        changes.make(
                new Change(Actor.controller(), "test", "host/" + id, ""),
                transaction -> {
                    var record = ClusterBench.host(id, HostState.ACTIVE, name);
                    transaction.put(HostRecord.TABLE, id.value(), record);
                    return id;
                });
        enrolled(id);
        return id;
    }

    /** The state has changed. */
    private void written(Set<String> keys) {
        for (String key : keys) {
            String table = key.substring(0, key.indexOf('/'));
            if (table.equals(HostBinding.TABLE.name()) || table.equals(HostRecord.TABLE.name())) {
                enrolled(new HostId(key.substring(table.length() + 1)));
            }
            if (table.equals("cluster-spec")) {
                var cluster = cluster().orElseThrow();
                material.accept(ClusterFile.NAME, members(cluster));
                fleet.departing(cluster.bindings().byName().keySet(), cluster.spec().cluster());
            }
        }
    }

    private Set<HostId> members(AcceptedCluster cluster) {
        return cluster.spec().cluster().hosts().stream()
                .flatMap(host -> cluster.bindings().host(host.name()).stream())
                .filter(id -> places.getOrDefault(id, false))
                .collect(Collectors.toSet());
    }

    /** What the controller grants a host, as its sessions tell it. */
    private void enrolled(HostId id) {
        var host = records.find(HostRecord.TABLE, id.value()).orElseThrow();
        var place = records.find(HostBinding.TABLE, id.value());
        boolean active = host.state() == HostState.ACTIVE;
        places.put(id, active && place.isPresent());
        place.ifPresent(it -> fleet.name(id, it.name()));
        fleet.enrolment(
                id,
                was ->
                        new Enrolment(
                                active,
                                place.map(HostBinding::cluster).orElse(""),
                                Set.of(),
                                "",
                                was.fingerprintWords(),
                                "",
                                host.state() == HostState.RETIRED
                                        || host.state() == HostState.BANNED));
    }

    private void sent(HostId host, Command command) {
        if (!places.getOrDefault(host, false)) {
            fleet.violation("%s gets %s, and has no place".formatted(host, command.stepId()));
        }
    }

    /** A step begins on a host. */
    private void begins(HostId host) {
        for (Trap trap : List.copyOf(traps)) {
            if (--trap.steps <= 0) {
                traps.remove(trap);
                disturbed = true;
                trap.what.accept(host);
            }
        }
    }

    /** Has something happen, on the host where it is then, when so many more steps have begun. */
    void later(int steps, Consumer<HostId> what) {
        traps.add(new Trap(steps, what));
    }

    void forgetTraps() {
        traps.clear();
    }

    void after(Duration time, Runnable what) {
        nature.start(() -> {
            try {
                timer.sleep(time);
                what.run();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** Everything goes on for so long. */
    void pass(Duration time) {
        nature.call(() -> {
            timer.sleep(time);
            return true;
        });
    }

    /** Returns a number that grows with each start of the controller. */
    long epoch() {
        return epoch;
    }

    void controllerDiesAt(int commit, boolean afterIt) {
        state.dieAt(commit, afterIt);
    }

    /** Asks the controller, and once more where it dies meanwhile. */
    Answer ask(Request request) {
        while (true) {
            if (state.isAtEnd()) {
                restartController();
            } else {
                var answer = controllerHost.call(() -> controller.lifecycle().run(ANN, request));
                if (answer.isPresent()) {
                    return answer.get();
                }
            }
        }
    }

    /** Waits until no operation runs; the last one. */
    OperationRecord idle() {
        while (true) {
            threads.await(() ->
                    state.isAtEnd() || controller.operations().running(ClusterFile.NAME).isEmpty());
            if (!state.isAtEnd()) {
                return controller.stored().list(ClusterFile.NAME, 1).getFirst();
            }
            restartController();
        }
    }

    /** Somebody cancels what runs. */
    void cancel() {
        var running = controller.operations().running(ClusterFile.NAME);
        if (running.isPresent() && !state.isAtEnd()) {
            controllerHost.start(() -> {
                try {
                    controller.operations().cancel(running.get().id());
                } catch (OperationRefusedException e) {
                    // it has ended by itself
                }
            });
        }
    }

    /** The steps of the last operation that did not end well, for who looks into a failure. */
    List<String> steps() {
        return controller.stored().list(ClusterFile.NAME, 4).reversed().stream()
                .flatMap(it ->
                        java.util.stream.Stream.concat(
                                java.util.stream.Stream.of(it.id() + ", round " + it.round()),
                                controller.stored().steps(it.id()).stream()
                                        .map(step ->
                                                "%s %s %s"
                                                        .formatted(
                                                                step.step().id(),
                                                                step.state(),
                                                                step.detail()))))
                .toList();
    }

    /** A snapshot brings back nodes that have left since. */
    void deleteFormerNodes(ClusterFile file) {
        fleet.nodes().stream()
                .map(node -> node.name())
                .filter(node -> file.host(node).isEmpty() && !members().contains(node))
                .forEach(fleet::deleteNode);
    }

    /** What is accepted now. */
    Optional<AcceptedCluster> cluster() {
        return accepted.find(ClusterFile.NAME);
    }

    /** The machine that has this place, or would get it. */
    Optional<HostId> machine(String name) {
        return cluster()
                .flatMap(it -> it.bindings().host(name))
                .or(() ->
                        fleet.hosts().stream()
                                .filter(host -> host.peerAddress().equals(address(name)))
                                .map(host -> host.hostId())
                                .filter(id -> !gone.contains(id))
                                .findFirst());
    }

    /** As the file has it. */
    String address(String name) {
        return addresses.getOrDefault(name, "198.18.0." + name.substring(1));
    }

    boolean isEvicted(HostId id) {
        return records.find(HostRecord.TABLE, id.value())
                .filter(host -> host.state() == HostState.BANNED)
                .isPresent();
    }

    /**
     * Nor with those that are gone: one that was evicted runs on, until it is told nothing more.
     */
    boolean hasQuorumWithout(HostId id) {
        var missed = new HashSet<>(gone);
        missed.add(id);
        return fleet.hasQuorumWithout(missed);
    }

    /** An operation runs. */
    boolean isBusy() {
        return controller.operations().running(ClusterFile.NAME).isPresent();
    }

    boolean isGone(HostId id) {
        return gone.contains(id);
    }

    /** It burns. */
    void dies(HostId id) {
        gone.add(id);
        fleet.powerOff(id);
        network.agentEnds(id);
    }

    void goesOff(HostId id) {
        fleet.powerOff(id);
        network.agentEnds(id);
    }

    void comesBack(HostId id) {
        if (!gone.contains(id) && !fleet.isConnected(id)) {
            if (isBusy()) {
                fleet.hosts().stream()
                        .filter(it -> it.hostId().equals(id))
                        .forEach(it -> cameBackLate.add(it.peerAddress()));
            }
            fleet.powerOn(id);
            fleet.obeys(id, epoch);
        }
    }

    /** Somebody else has it now: it runs on, and is told nothing any more. */
    void evict(HostId id) {
        gone.add(id);
        var host = records.find(HostRecord.TABLE, id.value()).orElseThrow();
        ClusterBench.ban(changes, id, host.description().hostname());
        enrolled(id);
        network.cut(id);
    }

    /**
     * What has happened that must never happen. Where something befell a host in the middle of a
     * plan, a load balancer may have missed a drain or that a server leaves, and its own check
     * finds the server down.
     */
    Optional<String> violation() {
        return fleet.violations().stream()
                .filter(it -> !disturbed || !it.contains("has drained"))
                .filter(it ->
                        cameBackLate.stream()
                                .noneMatch(
                                        late -> it.contains("while " + late + " brings clients")))
                .findFirst();
    }

    /** A machine is there that answers. */
    boolean isTaken(String address) {
        return fleet.hosts().stream()
                .anyMatch(host -> host.connected() && host.peerAddress().equals(address));
    }

    /** Hosts by name that nobody has given up. */
    List<HostId> machinesHere() {
        return fleet.hosts().stream()
                .filter(host -> host.connected())
                .map(host -> host.hostId())
                .toList();
    }
}
