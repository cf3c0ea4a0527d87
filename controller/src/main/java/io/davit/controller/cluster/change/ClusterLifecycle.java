package io.davit.controller.cluster.change;

import static io.davit.controller.cluster.change.AnsweredException.refused;

import io.davit.common.Names;
import io.davit.controller.cluster.accepted.Acceptance;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.snapshot.SnapshotSource;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.operation.Envelope;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.HealthCheck;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.engine.run.Operations.OperationRefusedException;
import io.davit.controller.engine.run.PlanChecks;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.FieldChange;
import io.davit.controller.model.spec.Problem;
import io.davit.controller.model.spec.VersionNotes;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Trait;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.audit.Actor;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a {@link Request} into a plan, and a confirmed plan into an operation. See {@link #run}.
 *
 * <p>No host changes before the operation starts. Hosts are removed and data is replaced only after
 * confirmation. A cluster runs at most one operation at a time.
 */
public final class ClusterLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLifecycle.class);

    private final DesiredClusters specs;
    private final AcceptedClusters clusters;
    private final Acceptance acceptance;
    private final LivePlanner planner;
    private final Preflight preflight;
    private final PlanChecks checks;
    private final HealthCheck health;
    private final SnapshotSource snapshots;
    private final Operations operations;
    private final OperationIds ids;
    private final Clock clock;

    public ClusterLifecycle(
            DesiredClusters specs,
            AcceptedClusters clusters,
            Acceptance acceptance,
            LivePlanner planner,
            Preflight preflight,
            PlanChecks checks,
            HealthCheck health,
            SnapshotSource snapshots,
            Operations operations,
            OperationIds ids,
            Clock clock) {
        this.specs = specs;
        this.clusters = clusters;
        this.acceptance = acceptance;
        this.planner = planner;
        this.preflight = preflight;
        this.checks = checks;
        this.health = health;
        this.snapshots = snapshots;
        this.operations = operations;
        this.ids = ids;
        this.clock = clock;
    }

    /** The result of a request. */
    public sealed interface Answer {}

    /** The spec is invalid; lists all its problems. */
    public record Invalid(List<Problem> problems) implements Answer, Preview {}

    /** The request is blocked; nothing was changed. */
    public record Refused(List<Blocker> why) implements Answer {}

    /** The cluster already matches the request. */
    public record NothingToDo(Plan plan, ClusterSpec spec) implements Answer {}

    /**
     * The plan removes or reboots hosts, or puts data or workloads at risk, and needs the
     * operator's confirmation. Nothing was changed.
     */
    public record AsksFirst(Plan plan) implements Answer {}

    /** The operation is stored and running. */
    public record Started(String operationId) implements Answer {}

    /** Handles a request. An operation that it starts continues after the caller disconnects. */
    public Answer run(Actor actor, Request request) throws InterruptedException {
        var context = context(actor);
        try {
            var requested = request.read(context);
            answerIfRepeated(request);
            refuseIfBusy(requested);
            refuseIfPaused(request, requested);
            refuseWithoutRight(actor, requested);
            var desired = withIntermediateVersions(actor, request, requested);
            var approval = request.approval(context, desired);
            var plan = observeAndPlan(request, desired, approval);
            refuseIfBlocked(request, plan);
            request.check(context, desired, plan);
            if (request.isFulfilled(desired, plan)) {
                request.finish(context, desired);
                var problems = healthProblems(desired, approval);
                return problems.isEmpty()
                        ? new NothingToDo(plan, desired.spec().cluster())
                        : new Refused(problems);
            }
            refuseToWaitInVain(desired, approval, plan);
            if (!request.confirms(plan)) {
                return new AsksFirst(plan);
            }
            var operation = accept(context, request, desired, approval, plan);
            start(operation);
            request.finish(context, desired);
            return new Started(operation.id());
        } catch (AnsweredException answered) {
            return answered.answer();
        }
    }

    /** The result of a preview. */
    public sealed interface Preview {}

    /**
     * A plan, with each host's check of its steps.
     *
     * @param changes the differences from the accepted spec
     * @param spec the final spec, after any intermediate versions
     */
    public record Planned(
            Plan plan,
            Map<String, CheckResult> checks,
            List<FieldChange> changes,
            ClusterSpec spec,
            VersionNotes notes)
            implements Preview {}

    /**
     * Returns the plan that {@link #run} would execute, and changes no host. Stores the versions
     * that it chooses for a spec without versions, so that the apply uses the same ones.
     */
    public Preview preview(Actor actor, ApplySpec request) throws InterruptedException {
        var context = context(actor);
        try {
            var desired = withIntermediateVersions(actor, request, request.read(context));
            var plan = observeAndPlan(request, desired, request.approval(context, desired));
            return new Planned(
                    plan,
                    checks.check(plan),
                    desired.changes(),
                    desired.spec().goal(),
                    desired.notes());
        } catch (AnsweredException answered) {
            if (answered.answer() instanceof Invalid invalid) {
                return invalid;
            }
            throw new IllegalStateException("the plan preview stopped unexpectedly", answered);
        }
    }

    private List<Blocker> healthProblems(DesiredCluster desired, Approval approval)
            throws InterruptedException {
        return approval.intent().endsHealthy() ? health.problems(desired.accepted()) : List.of();
    }

    /** A plan that only waits for a damaged service would fail minutes later, at its deadline. */
    private void refuseToWaitInVain(DesiredCluster desired, Approval approval, Plan plan)
            throws AnsweredException, InterruptedException {
        if (approval.intent().endsHealthy()
                && desired.changes().isEmpty()
                && desired.seen().isPresent()
                && plan.steps().stream().allMatch(it -> it.work().has(Trait.READ_ONLY))) {
            var damage = health.damage(desired.accepted());
            if (!damage.isEmpty()) {
                throw new AnsweredException(new Refused(damage));
            }
        }
    }

    private RequestContext context(Actor actor) {
        return new RequestContext(actor, specs, clusters, acceptance, planner, snapshots, ids);
    }

    /** Answers a repeated request with the operation that the first one started. */
    private void answerIfRepeated(Request request) throws AnsweredException {
        var earlier = acceptance.earlier(request.requestKey());
        if (earlier.isPresent()) {
            throw new AnsweredException(new Started(earlier.get()));
        }
    }

    private void refuseIfBusy(DesiredCluster desired) throws AnsweredException {
        var running = clusters.running(desired.name());
        if (running.isPresent()) {
            throw refused(busy(running.get()));
        }
    }

    /** Rejects changes while an operation is paused. */
    private void refuseIfPaused(Request request, DesiredCluster desired) throws AnsweredException {
        var paused = clusters.paused(desired.name());
        if (!request.runsDuringPause() && paused.isPresent()) {
            String id = paused.get().id();
            var why = paused.get().causes().getFirst();
            throw refused(
                    Blocker.of(
                            "operation %s is %s".formatted(id, why.cause()),
                            "%s; to cancel the operation, run `davit operations cancel %s`"
                                    .formatted(why.remedy(), id)));
        }
    }

    private static void refuseWithoutRight(Actor actor, DesiredCluster desired)
            throws AnsweredException {
        var fields = desired.fieldsForAdmins();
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

    private DesiredCluster withIntermediateVersions(
            Actor actor, Request request, DesiredCluster desired)
            throws AnsweredException, InterruptedException {
        return request.upgradesStepwise() && desired.isOtherMinorVersion()
                ? specs.withIntermediateVersions(
                        actor, desired, planner.running(desired.seen().orElseThrow()))
                : desired;
    }

    /** Returns the warnings that the planner does not have the information for. */
    private List<String> warnings(Request request, DesiredCluster desired, Approval approval) {
        var warnings = new ArrayList<String>();
        desired.standIns().forEach(it -> warnings.add(it.text() + ": " + it.request()));
        warnings.addAll(request.warnings(desired));
        LeastVersions approved = approval.leastVersions();
        if (!clusters.owedVersions(desired.record()).atLeast(approved).equals(approved)) {
            warnings.add(
                    "a machine that was revoked with `davit hosts evict` still has the cluster's"
                        + " credentials; they are rotated in the first apply that finds all servers"
                        + " and etcd members online");
        }
        return warnings;
    }

    private Plan observeAndPlan(Request request, DesiredCluster desired, Approval approval)
            throws InterruptedException {
        var plan =
                planner.plan(desired.spec(), desired.bindings(), desired.record(), approval)
                        .with(
                                RestorableSnapshot.againstOlderVersions(desired, approval),
                                List.of(),
                                warnings(request, desired, approval));

        return preflight.look(
                plan.with(checks.refusals(plan), List.of(), List.of()),
                desired.spec(),
                desired.bindings(),
                approval);
    }

    private static void refuseIfBlocked(Request request, Plan plan) throws AnsweredException {
        var why = new ArrayList<>(plan.refusals());
        unknownForceRemoval(request.forceRemovals(), plan).ifPresent(why::add);
        if (why.isEmpty()) {
            changedDigest(request.planDigest(), plan).ifPresent(why::add);
        }
        if (!why.isEmpty()) {
            throw new AnsweredException(new Refused(List.copyOf(why)));
        }
    }

    private static Optional<Blocker> changedDigest(String seen, Plan plan) {
        return seen.isEmpty() || seen.equals(plan.digest())
                ? Optional.empty()
                : Optional.of(
                        planAgain(
                                "the plan has changed and no longer has the digest "
                                        + Names.printable(seen)));
    }

    /** Returns a blocker if --unreachable names a host that the plan does not remove. */
    private static Optional<Blocker> unknownForceRemoval(Set<String> unreachable, Plan plan) {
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

    /** Stores the desired cluster and its operation in one transaction. */
    private OperationRecord accept(
            RequestContext context,
            Request request,
            DesiredCluster desired,
            Approval approval,
            Plan plan)
            throws AnsweredException {
        var operation =
                OperationRecord.start(
                                approval.as(Intent.Snapshot.class)
                                        .map(Intent.Snapshot::name)
                                        .orElseGet(ids::next),
                                plan.cluster(),
                                plan.generation(),
                                Envelope.of(plan, request.bindings(desired, plan)),
                                approval,
                                context.actor().name(),
                                clock.instant())
                        .goingOnTo(desired.next());
        switch (request.accept(context, desired, plan, operation)) {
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
            case Acceptance.Moved(var how) -> throw refused(planAgain(how));
            case Acceptance.HostTaken(var host, var id, var cluster) ->
                    throw refused(
                            planAgain(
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

    private static Blocker planAgain(String cause) {
        return Blocker.of(cause, "review the new plan with `davit plan`");
    }
}
