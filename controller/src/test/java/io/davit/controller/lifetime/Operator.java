package io.davit.controller.lifetime;

import io.davit.controller.cluster.change.ClusterLifecycle.AsksFirst;
import io.davit.controller.cluster.change.ClusterLifecycle.Invalid;
import io.davit.controller.cluster.change.ClusterLifecycle.NothingToDo;
import io.davit.controller.cluster.change.ClusterLifecycle.Refused;
import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.RebootHosts;
import io.davit.controller.cluster.change.RepairHost;
import io.davit.controller.cluster.change.Request;
import io.davit.controller.cluster.change.TakeSnapshot;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A person who knows nothing but what the controller says, and does that: applies the file until
 * nothing is left to do, and follows each remedy.
 */
final class Operator {

    private static final int MOST_REQUESTS = 60;
    private static final int MOST_APPLIES = 12;

    private final World world;
    private final List<String> said = new ArrayList<>();

    private final List<String> snapshots = new ArrayList<>();
    private Optional<String> restored = Optional.empty();

    /** The cluster's file as it is now. */
    ClusterFile file;

    Operator(World world, ClusterFile first) {
        this.world = world;
        this.file = first;
    }

    /** The file is not one that can be applied. */
    static final class InvalidFileException extends Exception {
        private static final long serialVersionUID = 1L;

        InvalidFileException(String message) {
            super(message);
        }
    }

    /** What was asked and answered, for who looks into a failure. */
    List<String> said() {
        return List.copyOf(said);
    }

    void hears(String what) {
        said.add(what);
    }

    /**
     * Applies a file until the controller finds nothing to do.
     *
     * @return false if somebody has cancelled it
     */
    boolean reach(ClusterFile goal, Wishes wishes) throws InvalidFileException {
        return reach(goal, wishes, 0);
    }

    private boolean reach(ClusterFile goal, Wishes first, int depth) throws InvalidFileException {
        var wishes = first;
        var remedies = new Remedies(world, goal);
        var seen = new HashSet<String>();
        int applies = 0;
        for (int requests = 0; requests < MOST_REQUESTS; requests++) {
            var next = remedies.goal();
            var answer = ask(wishes.apply(next.text(world::address)), "apply " + next + wishes);
            switch (answer) {
                case NothingToDo _ -> {
                    file = next;
                    return true;
                }
                case Invalid(var problems) -> throw new InvalidFileException(problems.toString());
                case AsksFirst(var plan) -> {
                    switchesOff(plan);
                    wishes.approve(plan);
                }
                case Started _ -> {
                    file = next;
                    if (++applies > MOST_APPLIES) {
                        throw new AssertionError("not done after " + MOST_APPLIES + " applies");
                    }
                    var ended = idle();
                    if (ended.state() == OperationState.CANCELLED) {
                        return false;
                    }
                    wishes = new Wishes();
                    seen.clear();
                    remedies.follow(ended.causes(), wishes);
                }
                case Refused(var why) -> {
                    if (world.isBusy()) {
                        idle(); // the answer to whoever began it was lost with the controller
                        continue;
                    }
                    if (!seen.add(next + " " + wishes + why)) {
                        throw new AssertionError("its remedies lead nowhere: " + why);
                    }
                    remedies.follow(why, wishes);
                }
            }
            for (String host : remedies.repairs()) {
                if (repair(host, remedies, wishes)) {
                    seen.clear();
                }
            }
            var lost = remedies.lostMembers();
            if (!lost.isEmpty() && remove(lost, lost)) {
                seen.clear();
            }
            if (remedies.wantsRestore()) {
                if (snapshots.isEmpty()) {
                    throw new AssertionError("most members are lost, and there is no snapshot");
                }
                restore(snapshots.getLast());
                wishes = new Wishes(); // what was asked before it has been done by it
                seen.clear();
            }
            Optional<ClusterFile> before = remedies.first();
            if (before.isPresent()) {
                if (depth > 3) {
                    throw new AssertionError("one remedy wants the other: " + before.get());
                }
                if (!reach(before.get(), new Wishes(), depth + 1)) {
                    return false;
                }
                seen.clear();
            }
        }
        throw new AssertionError("not done after " + MOST_REQUESTS + " requests");
    }

    /** The plan tells to: it may answer for the endpoint's address. */
    private void switchesOff(Plan plan) {
        plan.removals().stream()
                .filter(it -> it.unreachable() && it.roles().contains("load-balancer"))
                .forEach(it -> world.goesOff(it.hostId()));
    }

    /** Has a cluster's data be those of a snapshot again. */
    void restore(String snapshot) {
        int times = world.cluster().orElseThrow().record().restored().times();
        var wishes = new Wishes();
        var remedies = new Remedies(world, file);
        var seen = new HashSet<String>();
        String digest = "";
        for (int requests = 0; requests < MOST_REQUESTS; requests++) {
            switch (ask(wishes.restore(snapshot, digest), "restore " + snapshot + wishes)) {
                case AsksFirst(var plan) -> digest = plan.digest();
                case Started _ -> {
                    awaitRestore(snapshot, times);
                    return;
                }
                case Refused _
                        when world.isBusy() -> { // its own: the answer was lost with the controller
                    awaitRestore(snapshot, times);
                    return;
                }
                case Refused(var why) -> {
                    if (!seen.add(wishes + digest + why)) {
                        throw new AssertionError("its remedies lead nowhere: " + why);
                    }
                    digest = "";
                    remedies.followInRestore(why, wishes);
                }
                case NothingToDo _, Invalid _ -> throw new AssertionError("not of a restore");
            }
        }
        throw new AssertionError("not restored after " + MOST_REQUESTS + " requests");
    }

    private void awaitRestore(String snapshot, int timesBefore) {
        idle();
        if (world.cluster().orElseThrow().record().restored().times() > timesBefore) {
            restored = Optional.of(snapshot);
            world.deleteFormerNodes(file); // the plan has told to
        }
    }

    /**
     * Takes members out of their pool; false where something else has to be mended first.
     *
     * @param lost those of them that never come back
     */
    boolean remove(Set<String> members, Set<String> lost) {
        var wishes = new Wishes();
        wishes.allowDowntime = true;
        wishes.unreachable.addAll(lost);
        return approving(
                "hosts remove " + members + wishes,
                wishes.remove(members),
                plan -> {
                    wishes.approve(plan);
                    return wishes.remove(members);
                });
    }

    /** Runs {@code davit repair}, and returns whether it started. A refusal has remedies too. */
    private boolean repair(String host, Remedies remedies, Wishes wishes) {
        Function<String, Request> repair =
                digest -> new RepairHost(ClusterFile.NAME, host, Set.of(), true, digest);
        var answer = ask(repair.apply(""), "repair " + host);
        if (answer instanceof AsksFirst(var plan)) {
            answer = ask(repair.apply(plan.digest()), "repair " + host);
        }
        if (answer instanceof Started || world.isBusy()) {
            idle();
            return true;
        }
        if (answer instanceof Refused(var why)) {
            remedies.follow(why, wishes);
        }
        return false;
    }

    /** Has all hosts boot anew, if nothing is in the way. */
    void patchDay() {
        var hosts = world.cluster().orElseThrow().bindings().byName().keySet();
        boolean alone =
                file.hosts(Role.ETCD).size() < 3
                        || file.hosts(Role.CONTROL_PLANE).size() == 1
                        || file.hosts(Role.LOAD_BALANCER).size() == 1;
        Function<String, Request> reboot =
                digest -> new RebootHosts(ClusterFile.NAME, hosts, alone, false, digest);
        approving("hosts reboot", reboot.apply(""), plan -> reboot.apply(plan.digest()));
    }

    /** Asks, says yes to the plan, and waits for the end; false if nothing began. */
    private boolean approving(String what, Request request, Function<Plan, Request> yes) {
        var answer = ask(request, what);
        if (answer instanceof AsksFirst(var plan)) {
            answer = ask(yes.apply(plan), what);
        }
        boolean began = answer instanceof Started || world.isBusy();
        if (began) {
            idle();
        }
        return began;
    }

    /** A snapshot's name, if one could be taken. */
    Optional<String> snapshot() {
        if (ask(new TakeSnapshot(ClusterFile.NAME), "snapshot") instanceof Started(var id)
                && idle().state() == OperationState.DONE) {
            snapshots.add(id);
            return Optional.of(id);
        }
        return Optional.empty();
    }

    /** The snapshot that the data are of since this was asked last. */
    Optional<String> restored() {
        var last = restored;
        restored = Optional.empty();
        return last;
    }

    private io.davit.controller.cluster.change.ClusterLifecycle.Answer ask(
            Request request, String what) {
        said.add(what);
        var answer = world.ask(request);
        said.add("  " + shortly(answer));
        return answer;
    }

    private static String shortly(
            io.davit.controller.cluster.change.ClusterLifecycle.Answer answer) {
        return switch (answer) {
            case AsksFirst(var plan) -> "asks first: " + plan.removals();
            case NothingToDo _ -> "nothing to do";
            case Refused(var why) -> "refused: " + blockers(why);
            case Started started -> started.toString();
            case Invalid invalid -> invalid.toString();
        };
    }

    private static List<String> blockers(List<Blocker> why) {
        return why.stream()
                .map(it ->
                        "%s %s %s: %s → %s"
                                .formatted(
                                        it.host(), it.role(), it.step(), it.cause(), it.remedy()))
                .toList();
    }

    private OperationRecord idle() {
        var ended = world.idle();
        for (int pauses = 0; ended.state() == OperationState.PAUSED; pauses++) {
            if (pauses == MOST_REQUESTS) {
                throw new AssertionError("it pauses for ever: " + ended.causes());
            }
            said.add("  " + blockers(ended.causes()));
            ended = world.goOn(ended);
        }
        said.add("  " + ended.state() + " " + blockers(ended.causes()));
        return ended;
    }
}
