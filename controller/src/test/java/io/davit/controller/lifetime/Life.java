package io.davit.controller.lifetime;

import io.davit.common.HostId;
import io.davit.controller.lifetime.Operator.InvalidFileException;
import io.davit.controller.model.spec.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** One cluster, from its bring-up on. */
final class Life {

    private static final int SOON = 60;

    private final World world;
    private final Operator operator;
    private final Edits edits;

    /** Snapshot → what the cluster's API held. */
    private final Map<String, String> snapshots = new HashMap<>();

    private String written = "";
    private boolean finished = true;
    private int events;

    Life(long seed, Path folder, Build build) {
        this.edits = new Edits();
        var first = edits.first(new Random(seed));
        this.world = new World(first, seed, folder, build);
        this.operator = new Operator(world, first);
    }

    Operator operator() {
        return operator;
    }

    World world() {
        return world;
    }

    void begin() {
        settle(operator.file, new Wishes());
    }

    /** Has it happen, and the operator see to it. */
    void live(Event event) {
        events++;
        var random = new Random(event.seed());
        switch (event.kind()) {
            case HOST_COMES -> settle(edits.comes(operator.file, random));
            case HOST_LEAVES -> settle(edits.leaves(operator.file, random));
            case HOST_MOVES -> settle(edits.moves(operator.file, random));
            case ETCD_MEMBERS -> settle(edits.members(operator.file, random));
            case SETTING -> settle(operator.file.withSetting(operator.file.setting() + 1));
            case LABEL -> settle(edits.labels(operator.file, random));
            case ENDPOINT -> settle(edits.endpoint(operator.file, random));
            case UPGRADE -> settle(edits.upgrade(operator.file, random));
            case ROTATION -> {
                var wishes = new Wishes();
                wishes.rotateCredentials = true;
                settle(operator.file, wishes);
            }
            case SNAPSHOT -> operator.snapshot().ifPresent(it -> snapshots.put(it, written));
            case RESTORE -> restore(random);
            case PATCH_DAY -> {
                if (finished) {
                    operator.patchDay();
                }
                settle(operator.file);
            }
            case MEMBER_BOOTS -> {
                world.memberBoots();
                unattended(Duration.ofSeconds(1));
                settle(operator.file);
            }
            case MEMBER_BOOTS_AT_WORK -> later(random, _ -> world.memberBoots());
            case MEMBER_LEAVES ->
                    toAMember(random, name -> operator.remove(Set.of(name), Set.of()));
            case MEMBER_BURNS ->
                    toAMember(random, name -> world.dies(world.machine(name).orElseThrow()));
            case SPARE_IS_NEEDED -> workerBurnsBesideASpare();
            case MACHINE_BURNS ->
                    victim(random)
                            .ifPresent(host -> {
                                world.dies(world.machine(host).orElseThrow());
                                settle(
                                        random.nextBoolean()
                                                ? operator.file
                                                : edits.moves(operator.file, host));
                            });
            case EVICTION ->
                    victim(random)
                            .ifPresent(host -> {
                                world.evict(world.machine(host).orElseThrow());
                                settle(edits.moves(operator.file, host));
                            });
            case MOST_MEMBERS_BURN -> mostMembersBurn(random);
            case SERVICE_DIES -> damage(random, true);
            case ADDRESS_CHANGES -> changeAddress(random);
            case FILE_CHANGED -> damage(random, false);
            case DATA_DAMAGED -> damageData(random);
            case NODE_DELETED -> deleteNode(random);
            case VRRP_BLOCKED -> {
                world.fleet.dropVrrp(true);
                settle(operator.file);
                world.fleet.dropVrrp(false);
            }
            case ETCD_DISK_LOST -> loseDisk(random);
            case CONTROLLER_DIES ->
                    world.controllerDiesAt(1 + random.nextInt(4 * SOON), random.nextBoolean());
            case SESSION_ENDS ->
                    later(
                            random,
                            host -> {
                                world.network.cut(host);
                                world.after(outage(random), () -> world.comesBack(host));
                            });
            case AGENT_RESTARTS ->
                    later(
                            random,
                            host -> {
                                world.after(Duration.ofSeconds(5), () -> world.comesBack(host));
                                world.network.agentEnds(host);
                            });
            case REBOOT ->
                    later(
                            random,
                            host -> {
                                world.after(outage(random), () -> world.comesBack(host));
                                world.goesOff(host);
                            });
            case SLOW_HOST -> later(random, world.network::slow);
            case BURNS_AT_WORK ->
                    later(
                            random,
                            host -> {
                                if (isMissable(host)) {
                                    world.dies(host);
                                }
                            });
            case SERVICE_DIES_AT_WORK ->
                    later(
                            random,
                            host -> {
                                var roles = world.fleet.roles(host);
                                if (isMissable(host) && !roles.isEmpty()) {
                                    world.fleet.killAny(
                                            host, roles.get(random.nextInt(roles.size())), random);
                                }
                            });
            case CANCELLED -> later(random, _ -> world.cancel());
        }
        check();
    }

    /** The controller looks, and again after a while. */
    private void unattended(Duration time) {
        world.chores();
        world.pass(time);
        world.chores();
    }

    private void toAMember(Random random, Consumer<String> what) {
        var members = world.members();
        if (!members.isEmpty()) {
            what.accept(members.get(random.nextInt(members.size())));
            settle(operator.file);
        }
    }

    private void workerBurnsBesideASpare() {
        var workers = operator.file.hosts(host -> host.roles().equals(Set.of(Role.WORKER)));
        if (workers.isEmpty()) {
            return;
        }
        String name = workers.getFirst().name();
        var lost = world.machine(name).orElseThrow();
        world.dies(lost);
        world.newSpare();
        unattended(Duration.ofMinutes(16));
        if (world.machine(name).filter(lost::equals).isEmpty()) {
            operator.hears("a spare machine has the place of " + name);
            world.writesAddress(name);
        }
        settle(operator.file);
    }

    private void later(Random random, Consumer<HostId> what) {
        world.later(1 + random.nextInt(SOON), what);
    }

    private static Duration outage(Random random) {
        return Duration.ofSeconds(10 + random.nextInt(900));
    }

    /** All that was to happen has happened, and nobody is in a hurry. */
    void end() {
        world.forgetTraps();
        world.controllerDiesAt(Integer.MAX_VALUE, false);
        world.pass(Duration.ofMinutes(20));
        finished = false;
        settle(operator.file, new Wishes());
        if (!finished) {
            settle(operator.file, new Wishes());
        }
        check();
        if (!finished) {
            throw new AssertionError("its remedies make no valid file, or it is still cancelled");
        }
    }

    private void settle(ClusterFile goal) {
        settle(goal, new Wishes());
    }

    private void settle(ClusterFile goal, Wishes wishes) {
        try {
            finished = operator.reach(goal, wishes);
        } catch (InvalidFileException e) {
            return; // nobody could have applied it
        }
        operator.restored().ifPresent(it -> written = snapshots.getOrDefault(it, ""));
        if (finished && world.fleet.hasApi()) {
            Truth.check(world, operator.file);
            if (!world.fleet.written().equals(written)) {
                throw new AssertionError(
                        "the cluster holds \"%s\", and not \"%s\""
                                .formatted(world.fleet.written(), written));
            }
            written = "after event " + events;
            world.fleet.write(written);
        }
    }

    private void check() {
        world.violation()
                .ifPresent(it -> {
                    throw new AssertionError(it);
                });
    }

    private void restore(Random random) {
        var held =
                snapshots.keySet().stream()
                        .sorted()
                        .skip(Math.max(0, snapshots.size() - ControllerProcess.SNAPSHOTS_KEPT))
                        .toList();
        if (held.isEmpty() || !finished) {
            return;
        }
        String name = held.get(random.nextInt(held.size()));
        operator.restore(name);
        settle(operator.file);
    }

    /** Only a snapshot brings back what they had. */
    private void mostMembersBurn(Random random) {
        var members = new ArrayList<>(operator.file.hosts(Role.ETCD));
        var machines = members.stream().flatMap(it -> world.machine(it.name()).stream()).toList();
        if (snapshots.isEmpty()
                || !finished
                || !machines.stream().allMatch(world.fleet::isConnected)) {
            return;
        }
        Collections.shuffle(members, random);
        members.subList(0, members.size() / 2 + 1)
                .forEach(it -> world.dies(world.machine(it.name()).orElseThrow()));
        settle(operator.file);
    }

    /** A host without which etcd goes on, and which is not the last of everything. */
    private Optional<String> victim(Random random) {
        var names = List.copyOf(operator.file.hosts().keySet());
        String name = names.get(random.nextInt(names.size()));
        return world.machine(name).filter(id -> !world.isGone(id) && isMissable(id)).map(_ -> name);
    }

    private boolean isMissable(HostId host) {
        return !world.fleet.voters().contains(host.value()) || world.hasQuorumWithout(host);
    }

    private void damage(Random random, boolean service) {
        var hosts = List.copyOf(operator.file.hosts().values());
        var host = hosts.get(random.nextInt(hosts.size()));
        var role = host.roles().stream().skip(random.nextInt(host.roles().size())).findFirst();
        var machine = world.machine(host.name()).filter(world.fleet::isConnected);
        if (machine.isEmpty() || service && role.get() == Role.ETCD && !isMissable(machine.get())) {
            return;
        }
        if (service) {
            world.fleet.killAny(machine.get(), role.get().text(), random);
        } else {
            world.fleet.editAny(machine.get(), role.get().text(), random);
        }
        settle(operator.file);
    }

    /** Deletes a Node object, as {@code kubectl delete node} does. */
    private void deleteNode(Random random) {
        var nodes = world.fleet.nodes();
        if (finished && !nodes.isEmpty()) {
            world.fleet.deleteNode(nodes.get(random.nextInt(nodes.size())).name());
            settle(operator.file);
        }
    }

    /** Damages an etcd member's data or a K3s installation. */
    private void damageData(Random random) {
        var hosts = List.copyOf(operator.file.hosts().values());
        var host = hosts.get(random.nextInt(hosts.size()));
        var k3s = host.has(Role.CONTROL_PLANE) ? Role.CONTROL_PLANE : Role.WORKER;
        var role =
                host.has(Role.ETCD) && (!host.isNode() || random.nextBoolean()) ? Role.ETCD : k3s;
        world.machine(host.name())
                .filter(id ->
                        world.fleet.isConnected(id) && world.fleet.roles(id).contains(role.text()))
                .filter(id -> role != Role.ETCD || isMissable(id))
                .ifPresent(id -> {
                    world.fleet.damage(id, role.text());
                    settle(operator.file);
                });
    }

    private void changeAddress(Random random) {
        var names = List.copyOf(operator.file.hosts().keySet());
        String name = names.get(random.nextInt(names.size()));
        var machine = world.machine(name).filter(world.fleet::isConnected);
        if (finished
                && machine.isPresent()
                && (isMissable(machine.get()) || world.fleet.voters().size() == 1)) {
            world.changeAddress(name, machine.get());
            settle(operator.file);
        }
    }

    private void loseDisk(Random random) {
        var members = operator.file.hosts(Role.ETCD);
        var member = members.get(random.nextInt(members.size()));
        world.machine(member.name())
                .filter(id -> world.fleet.isConnected(id) && isMissable(id))
                .ifPresent(id -> {
                    world.fleet.killAny(id, "etcd", random);
                    world.fleet.deleteDataDirectories(id);
                    settle(operator.file);
                });
    }
}
