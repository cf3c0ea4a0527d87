package io.davit.controller.cluster.change;

import io.davit.common.Names;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.engine.run.PlanChecks;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.FieldChange;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.VersionNotes;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.audit.Actor;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What Davit is, in one method: whatever is asked of a cluster becomes a plan, and an approved plan
 * becomes an operation ({@link #run}).
 *
 * <p>It guarantees that nothing is touched on any host before the last step, that hosts leave and
 * data are replaced only where a person has approved that, and that a cluster has at most one
 * operation.
 */
public final class ClusterLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLifecycle.class);

    private final WantedClusters wantedClusters;
    private final AcceptedClusters clusters;
    private final Acceptance acceptance;
    private final LivePlanner planner;
    private final Preflight preflight;
    private final PlanChecks checks;
    private final SnapshotSource snapshots;
    private final Operations operations;
    private final OperationIds ids;
    private final Clock clock;

    public ClusterLifecycle(
            WantedClusters wantedClusters,
            AcceptedClusters clusters,
            Acceptance acceptance,
            LivePlanner planner,
            Preflight preflight,
            PlanChecks checks,
            SnapshotSource snapshots,
            Operations operations,
            OperationIds ids,
            Clock clock) {
        this.wantedClusters = wantedClusters;
        this.clusters = clusters;
        this.acceptance = acceptance;
        this.planner = planner;
        this.preflight = preflight;
        this.checks = checks;
        this.snapshots = snapshots;
        this.operations = operations;
        this.ids = ids;
        this.clock = clock;
    }

    /** What came of a request. */
    public sealed interface Answer {}

    /** The spec has problems; these are all of them. */
    public record Invalid(List<Problem> problems) implements Answer, Preview {}

    /** Something is in the way; nothing was touched. */
    public record Refused(List<Blocker> why) implements Answer {}

    /** Everything is as it is wanted. */
    public record NothingToDo(Plan plan, ClusterSpec spec) implements Answer {}

    /**
     * Hosts would leave or boot anew, data be lost, or something may break that worked, and nobody
     * has approved that yet; nothing was touched.
     */
    public record AsksFirst(Plan plan) implements Answer {}

    /** It is accepted, and runs by itself. */
    public record Started(String operationId) implements Answer {}

    /**
     * Does what is asked of a cluster. The operation that it starts reports, and goes on when
     * nobody waits for it.
     */
    public Answer run(Actor actor, Request request) throws InterruptedException {
        try {
            var asked = wantedClusters.read(actor, request);
            answerAgain(request);
            refuseIfBusy(asked);
            refuseIfPaused(request, asked);
            refuseWithoutRight(actor, asked);
            var wanted = request instanceof Request.Restore ? asked : onItsWay(actor, asked);
            var approval = approval(request, wanted);
            var plan = observeAndPlan(wanted, approval);
            refuseIfBlocked(request, plan);
            refuseWithoutSnapshot(request, wanted, plan);
            if (isNothingToDo(request, wanted, plan)) {
                noteFile(actor, request, wanted);
                return new NothingToDo(plan, wanted.spec().cluster());
            }
            if (!isApproved(request, plan)) {
                return new AsksFirst(plan);
            }
            var operation = accept(actor, request, wanted, approval, plan);
            start(operation);
            noteFile(actor, request, wanted);
            return new Started(operation.id());
        } catch (AnsweredException answered) {
            return answered.answer();
        }
    }

    /** What would be done; {@link Invalid} where the spec has problems. */
    public sealed interface Preview {}

    /**
     * A plan, with what each host says of its steps.
     *
     * @param changes of the spec beside the accepted one
     * @param spec as it is to be in the end
     */
    public record Planned(
            Plan plan,
            Map<String, CheckResult> checks,
            List<FieldChange> changes,
            ClusterSpec spec,
            VersionNotes notes)
            implements Preview {}

    /**
     * What {@link #run} would do. Changes nothing on any host; versions that the spec leaves out
     * are chosen and kept, so that apply does what was seen here.
     */
    public Preview preview(Actor actor, Request.Apply request) throws InterruptedException {
        try {
            var wanted = onItsWay(actor, wantedClusters.read(actor, request));
            var plan = observeAndPlan(wanted, approval(request, wanted));
            return new Planned(
                    plan,
                    checks.check(plan),
                    wanted.changes(),
                    wanted.spec().goal(),
                    wanted.notes());
        } catch (AnsweredException answered) {
            if (answered.answer() instanceof Invalid invalid) {
                return invalid;
            }
            throw new IllegalStateException("the plan preview stopped unexpectedly", answered);
        }
    }

    /** A request that was sent twice gets the answer of the first. */
    private void answerAgain(Request request) throws AnsweredException {
        if (request instanceof Request.Apply apply) {
            var earlier = acceptance.earlier(apply.requestKey());
            if (earlier.isPresent()) {
                throw new AnsweredException(new Started(earlier.get()));
            }
        }
    }

    private void refuseIfBusy(Wanted wanted) throws AnsweredException {
        var running = clusters.running(wanted.name());
        if (running.isPresent()) {
            throw refused(busy(running.get()));
        }
    }

    /** What is paused is somebody's work in hand: nobody else changes the cluster under it. */
    private void refuseIfPaused(Request request, Wanted wanted) throws AnsweredException {
        boolean changes =
                switch (request) {
                    case Request.Apply _,
                            Request.TakeDown _,
                            Request.RemoveHosts _,
                            Request.Restore _,
                            Request.StepIn _,
                            Request.Reboot _ ->
                            true;
                    case Request.JoinPool _, Request.TakeSnapshot _, Request.RenewCertificates _ ->
                            false;
                };
        var paused = clusters.paused(wanted.name());
        if (changes && paused.isPresent()) {
            String id = paused.get().id();
            var why = paused.get().causes().getFirst();
            throw refused(
                    Blocker.of(
                            "operation %s is %s".formatted(id, why.cause()),
                            "%s; to cancel the operation, run `davit operations cancel %s`"
                                    .formatted(why.remedy(), id)));
        }
    }

    private static void refuseWithoutRight(Actor actor, Wanted wanted) throws AnsweredException {
        var fields = wanted.fieldsForAdmins();
        if (!fields.isEmpty() && !AccessLevel.ADMIN.isThatOf(actor)) {
            throw refused(
                    Blocker.of(
                            "%s %s the access level admin, but %s has the level %s"
                                    .formatted(
                                            String.join(", ", fields),
                                            fields.size() == 1 ? "needs" : "need",
                                            actor.name(),
                                            actor.access()),
                            "ask an admin to apply the spec; these fields can grant root access to"
                                    + " the hosts"));
        }
    }

    /** Spare machines that stepped in and that the file names now need no mention any more. */
    private void noteFile(Actor actor, Request request, Wanted wanted) {
        if (request instanceof Request.Apply) {
            clusters.forgetStandIns(actor, wanted.name(), wanted.standIns());
        }
    }

    /** Through the versions between, where one step does not lead to those of the file. */
    private Wanted onItsWay(Actor actor, Wanted wanted)
            throws AnsweredException, InterruptedException {
        return wanted.isOtherMinorVersion()
                ? wantedClusters.onItsWay(
                        actor, wanted, planner.running(wanted.seen().orElseThrow()))
                : wanted;
    }

    /** What may be done beyond what the spec says, and what is not to be touched. */
    private Approval approval(Request request, Wanted wanted)
            throws AnsweredException, InterruptedException {
        return switch (request) {
            // With the version that counts now: a plan that is made again later wants the same one.
            case Request.Apply apply -> {
                var asked = planner.versionsAfter(apply.rotation(), wanted.record(), wanted.name());
                yield withOwedRotation(apply.approval().with(asked), wanted);
            }
            case Request.TakeDown down ->
                    new Approval(new Intent.TakeDown(down.data()), true, false, down.unreachable());
            case Request.RemoveHosts remove ->
                    new Approval(
                                    new Intent.Apply(),
                                    remove.allowDowntime(),
                                    remove.forceDrain(),
                                    remove.unreachable())
                            .only(remove.unreachable().isEmpty() ? remove.hosts() : Set.of())
                            .erasingVolumes(remove.eraseVolumes());
            case Request.JoinPool join -> Approval.of(false).only(join.hosts());
            case Request.StepIn stepIn -> Approval.of(false).only(Set.of(stepIn.host()));
            case Request.RenewCertificates _ -> Approval.of(new Intent.RenewCertificates());
            case Request.Restore restore ->
                    RestorableSnapshot.approval(
                            wanted, restore, snapshots.held(restore.snapshot()));
            case Request.Reboot reboot ->
                    new Approval(
                            planner.boots(wanted.accepted(), reboot.hosts()),
                            reboot.allowDowntime(),
                            reboot.forceDrain(),
                            Set.of());
            case Request.TakeSnapshot _ when wanted.record().restoreIsUnderWay() ->
                    throw refused(
                            Blocker.of(
                                    "a restore is in progress, and it is not yet known which K3s"
                                            + " server token decrypts the restored data",
                                    "finish the restore first with `davit apply`"));
            case Request.TakeSnapshot _ ->
                    switch (snapshots.choose(wanted.accepted())) {
                        case SnapshotSource.Chosen(var host, _) ->
                                Approval.of(new Intent.Snapshot(ids.next(), host));
                        case SnapshotSource.Nobody(var why) ->
                                throw new AnsweredException(new Refused(why));
                    };
        };
    }

    /**
     * Where somebody is away it stays owed: nobody could leave it out, and it would stop all else.
     */
    private Approval withOwedRotation(Approval asked, Wanted wanted) throws InterruptedException {
        var owed = clusters.owedVersions(wanted.record()).atLeast(asked.leastVersions());
        if (owed.equals(asked.leastVersions())) {
            return asked;
        }
        var plan =
                planner.plan(wanted.spec(), wanted.bindings(), wanted.record(), asked.with(owed));
        return plan.postponed().isEmpty() ? asked.with(owed) : asked;
    }

    /** What is to be known beside that which the planner sees. */
    private List<String> warnings(Wanted wanted, Approval approval) {
        var warnings = new ArrayList<String>();
        wanted.standIns().forEach(it -> warnings.add(it.text() + ": " + it.request()));
        if (approval.restoresSnapshot() && !wanted.changes().isEmpty()) {
            warnings.add(
                    "this changes the spec that the controller stores for the cluster; afterwards,"
                            + " update these fields in your own copy: "
                            + wanted.changes().stream()
                                    .map(FieldChange::path)
                                    .collect(Collectors.joining(", ")));
        }
        LeastVersions approved = approval.leastVersions();
        if (!clusters.owedVersions(wanted.record()).atLeast(approved).equals(approved)) {
            warnings.add(
                    "a machine that was revoked with `davit hosts evict` still has the cluster's"
                        + " credentials; they are rotated in the first apply that finds all servers"
                        + " and etcd members online");
        }
        return warnings;
    }

    private Plan observeAndPlan(Wanted wanted, Approval approval) throws InterruptedException {
        var plan =
                planner.plan(wanted.spec(), wanted.bindings(), wanted.record(), approval)
                        .with(
                                RestorableSnapshot.againstOlderVersions(wanted, approval),
                                List.of(),
                                warnings(wanted, approval));
        plan = operations.withOwedPause(plan, wanted.spec().cluster(), approval);
        return preflight.look(
                plan.with(checks.refusals(plan), List.of(), List.of()),
                wanted.spec(),
                wanted.bindings(),
                approval);
    }

    private static void refuseIfBlocked(Request request, Plan plan) throws AnsweredException {
        var why = new ArrayList<>(plan.refusals());
        switch (request) {
            case Request.Apply apply -> {
                slipOfThePen(apply.approval().unreachableHosts(), plan).ifPresent(why::add);
                if (why.isEmpty()) {
                    anotherPlan(apply.planDigest(), plan).ifPresent(why::add);
                }
            }
            case Request.Restore restore -> {
                if (why.isEmpty()) {
                    anotherPlan(restore.planDigest(), plan).ifPresent(why::add);
                }
            }
            case Request.Reboot reboot -> {
                if (why.isEmpty()) {
                    anotherPlan(reboot.planDigest(), plan).ifPresent(why::add);
                }
            }
            case Request.RemoveHosts remove ->
                    slipOfThePen(remove.unreachable(), plan).ifPresent(why::add);
            case Request.TakeDown _,
                    Request.JoinPool _,
                    Request.StepIn _,
                    Request.TakeSnapshot _,
                    Request.RenewCertificates _ -> {}
        }
        if (!why.isEmpty()) {
            throw new AnsweredException(new Refused(List.copyOf(why)));
        }
    }

    private static Optional<Blocker> anotherPlan(String seen, Plan plan) {
        return seen.isEmpty() || seen.equals(plan.digest())
                ? Optional.empty()
                : Optional.of(
                        lookAgain(
                                "the plan has changed and no longer has the digest "
                                        + Names.printable(seen)));
    }

    /** An upgrade begins with one: somebody has to give it, and there has to be room here. */
    private void refuseWithoutSnapshot(Request request, Wanted wanted, Plan plan)
            throws AnsweredException, InterruptedException {
        boolean taken =
                request instanceof Request.Apply
                        && plan.steps().stream()
                                .anyMatch(step -> step.work() instanceof AgentWork.StoreBlob);
        if (taken
                && snapshots.choose(wanted.accepted()) instanceof SnapshotSource.Nobody(var why)) {
            throw new AnsweredException(new Refused(why));
        }
    }

    /** A name that is given up as unreachable, and that no host which leaves has. */
    private static Optional<Blocker> slipOfThePen(Set<String> unreachable, Plan plan) {
        return unreachable.stream()
                .filter(name -> plan.removals().stream().noneMatch(it -> it.host().equals(name)))
                .filter(name -> plan.blockers().stream().noneMatch(it -> it.host().equals(name)))
                .sorted()
                .findFirst()
                .map(name ->
                        Blocker.of(
                                        "--unreachable names this host, but the plan does not"
                                                + " remove a host with this name",
                                        "omit --unreachable, or check the name")
                                .at(name));
    }

    private static boolean isNothingToDo(Request request, Wanted wanted, Plan plan) {
        return switch (request) {
            case Request.Apply _ -> plan.converged() && wanted.changes().isEmpty();
            case Request.JoinPool _, Request.RenewCertificates _, Request.Reboot _ ->
                    plan.steps().isEmpty();
            case Request.TakeDown _,
                    Request.RemoveHosts _,
                    Request.StepIn _,
                    Request.Restore _,
                    Request.TakeSnapshot _ ->
                    false;
        };
    }

    private static boolean isApproved(Request request, Plan plan) {
        if (request instanceof Request.Restore restore) {
            return !restore.planDigest().isEmpty();
        }
        if (request instanceof Request.Reboot reboot) {
            return !reboot.planDigest().isEmpty();
        }
        boolean seen =
                plan.concerns().isEmpty()
                        || !(request instanceof Request.Apply apply)
                        || !apply.planDigest().isEmpty();
        return seen
                && plan.removals().stream()
                        .allMatch(removal -> request.removals().contains(removal.hostId().value()));
    }

    /** Stores what is wanted and the operation that is to bring it about, in one transaction. */
    private OperationRecord accept(
            Actor actor, Request request, Wanted wanted, Approval approval, Plan plan)
            throws AnsweredException {
        var bindings =
                request instanceof Request.Apply
                                || request instanceof Request.Restore
                                || request instanceof Request.StepIn
                        ? wanted.bindings().with(plan.newBindings())
                        : wanted.bindings();
        var operation =
                OperationRecord.start(
                                approval.as(Intent.Snapshot.class)
                                        .map(Intent.Snapshot::name)
                                        .orElseGet(ids::next),
                                plan.cluster(),
                                plan.generation(),
                                Envelope.of(plan, bindings),
                                approval,
                                actor.name(),
                                clock.instant())
                        .goingOnTo(wanted.next());
        var answer =
                switch (request) {
                    case Request.Apply apply ->
                            acceptance.apply(
                                    actor,
                                    apply.requestKey(),
                                    wanted.seen(),
                                    wanted.yaml().getBytes(StandardCharsets.UTF_8),
                                    wanted.spec(),
                                    bindings,
                                    operation);
                    case Request.Restore _ ->
                            acceptance.restore(
                                    actor,
                                    wanted.seen(),
                                    wanted.yaml().isEmpty()
                                            ? clusters.specYaml(wanted.name()).orElseThrow()
                                            : wanted.yaml(),
                                    wanted.spec(),
                                    bindings,
                                    operation);
                    case Request.StepIn stepIn ->
                            acceptance.stepIn(
                                    wanted.seen(),
                                    wanted.yaml().getBytes(StandardCharsets.UTF_8),
                                    stepIn.host(),
                                    wanted.spec(),
                                    bindings,
                                    operation);
                    case Request.TakeDown _ -> acceptance.takeDown(actor, operation);
                    case Request.RemoveHosts remove ->
                            acceptance.removeHosts(actor, operation, remove.hosts());
                    case Request.JoinPool _ -> acceptance.joinPool(operation, clock.instant());
                    case Request.Reboot _ -> acceptance.reboot(actor, operation);
                    case Request.TakeSnapshot _ -> acceptance.takeSnapshot(actor, operation);
                    case Request.RenewCertificates _ ->
                            acceptance.renewCertificates(actor, operation);
                };
        switch (answer) {
            case Acceptance.Accepted _ ->
                    LOG.info(
                            "accepted operation {} for cluster {}: spec generation {}, {} steps",
                            operation.id(),
                            operation.cluster(),
                            operation.generation(),
                            plan.steps().size());
            case Acceptance.AlreadyAccepted(var earlier) ->
                    throw new AnsweredException(new Started(earlier));
            case Acceptance.Busy(var other) -> throw refused(busy(other));
            case Acceptance.Moved(var how) -> throw refused(lookAgain(how));
            case Acceptance.HostTaken(var host, var id, var cluster) ->
                    throw refused(
                            lookAgain(
                                            "host %s was assigned to cluster %s after this plan was made"
                                                    .formatted(id, cluster))
                                    .at(host));
        }
        return operation;
    }

    private void start(OperationRecord operation) throws AnsweredException {
        try {
            operations.start(operation);
        } catch (OperationRefusedException e) {
            throw refused(Blocker.of(String.valueOf(e.getMessage()), "run the command again"));
        }
    }

    private static Blocker busy(String operation) {
        return Blocker.of(
                "operation " + operation + " is already running on this cluster",
                "wait for it with `davit operations watch " + operation + "`, or cancel it first");
    }

    private static Blocker lookAgain(String cause) {
        return Blocker.of(cause, "review the new plan with `davit plan`");
    }

    private static AnsweredException refused(Blocker why) {
        return new AnsweredException(new Refused(List.of(why)));
    }
}
