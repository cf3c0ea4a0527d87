package io.davit.controller.server.api;

import io.davit.common.HostId;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.FieldChange;
import io.davit.controller.model.spec.RepeatedProblems;
import io.davit.controller.model.spec.VersionNotes;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.Step;
import io.davit.proto.operator.v1.BindingView;
import io.davit.proto.operator.v1.Blocker;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.LocalVolume;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import io.davit.proto.operator.v1.Problem;
import io.davit.proto.operator.v1.Removal;
import java.util.List;
import java.util.Map;

/** Plans and problems as messages. */
public final class PlanMessages {

    private PlanMessages() {}

    /**
     * @param checks the agents' answers by step id; steps without one are told without
     * @param changes of the spec against the accepted generation
     */
    public static Plan plan(
            io.davit.controller.plan.step.Plan plan,
            Map<String, CheckResult> checks,
            List<FieldChange> changes) {
        var message =
                Plan.newBuilder()
                        .setCluster(plan.cluster())
                        .setGeneration(plan.generation())
                        .setDigest(plan.digest())
                        .addAllWarnings(plan.warnings())
                        .addAllAway(plan.away())
                        .addAllOutline(plan.outline());
        plan.steps().forEach(step -> message.addSteps(step(step, checks)));
        plan.refusals().forEach(blocker -> message.addBlockers(blocker(blocker)));
        plan.concerns().forEach(concern -> message.addConcerns(blocker(concern)));
        plan.newBindings()
                .forEach(binding ->
                        message.addNewBindings(
                                BindingView.newBuilder()
                                        .setHost(binding.host())
                                        .setHostId(binding.hostId().value())
                                        .setFingerprintWords(binding.fingerprintWords())
                                        .setAddress(binding.address())));
        plan.removals()
                .forEach(removal ->
                        message.addRemovals(
                                Removal.newBuilder()
                                        .setHost(removal.host())
                                        .setHostId(removal.hostId().value())
                                        .addAllRoles(removal.roles())
                                        .setNodeUid(removal.nodeUid())
                                        .setUnreachable(removal.unreachable())
                                        .setStays(removal.stays())));
        plan.volumes().forEach(volume -> message.addVolumes(volume(volume)));
        changes.forEach(change ->
                message.addChangesBuilder()
                        .setPath(change.path())
                        .setOldValue(change.oldValue())
                        .setNewValue(change.newValue()));
        return message.build();
    }

    /**
     * The same with the versions that it is of.
     *
     * @param notes where they come from, and what a person should know of them
     */
    public static Plan plan(
            io.davit.controller.plan.step.Plan plan,
            Map<String, CheckResult> checks,
            List<FieldChange> changes,
            ClusterSpec spec,
            VersionNotes notes) {
        var message = plan(plan, checks, changes).toBuilder();
        for (var binding : message.getNewBindingsBuilderList()) {
            spec.host(binding.getHost())
                    .ifPresent(host -> host.roles().forEach(role -> binding.addRoles(role.text())));
        }
        return message.addAllWarnings(notes.warnings())
                .setK3SVersion(spec.k3sVersion().toString())
                .setK3SVersionNote(notes.k3s())
                .setEtcdVersion(spec.etcdVersion().toString())
                .setEtcdVersionNote(notes.etcd())
                .build();
    }

    /**
     * What came of asking for a change.
     *
     * @param fileName of the spec, as an operator gave it, printable
     */
    static ChangeResponse answer(ClusterLifecycle.Answer answer, String fileName) {
        var message = ChangeResponse.newBuilder();
        switch (answer) {
            case ClusterLifecycle.Started(var operation) -> message.setOperationId(operation);
            case ClusterLifecycle.NothingToDo(var plan, var spec) ->
                    message.setNothingToDo(
                            plan(plan, Map.of(), List.of()).toBuilder()
                                    .setOwnCni(spec.leavesCniToUser()));
            case ClusterLifecycle.AsksFirst(var plan) ->
                    message.setNeedsApproval(plan(plan, Map.of(), List.of()));
            case ClusterLifecycle.Refused(var why) ->
                    message.getRefusedBuilder()
                            .addAllWhy(why.stream().map(PlanMessages::blocker).toList());
            case ClusterLifecycle.Invalid(var problems) ->
                    message.getInvalidBuilder().addAllProblems(problems(fileName, problems));
        }
        return message.build();
    }

    /** A step with what its agent's CHECK said, if it said something. */
    public static PlannedStep step(Step step, Map<String, CheckResult> checks) {
        var message =
                PlannedStep.newBuilder()
                        .setId(step.id())
                        .setHost(step.host())
                        .setHostId(step.hostId().map(HostId::value).orElse(""))
                        .setRole(step.role())
                        .setKind(step.work().kind())
                        .setWhat(step.work().what())
                        .setReason(step.reason().toString())
                        .addAllDependsOn(step.dependsOn())
                        .setEffect(effect(step))
                        .setTitle(StepTitles.of(step))
                        .setDowntime(StepImpact.downtime(step))
                        .setDataLoss(StepImpact.dataLoss(step))
                        .addAllKnownAfter(step.knownAfter())
                        .setFaultTolerance(step.faultTolerance());
        var check = checks.get(step.id());
        if (check != null) {
            switch (check) {
                case CheckResult.Unchanged unchanged ->
                        message.setCheck(
                                step.work() instanceof AgentWork.AwaitHealthy
                                        ? "this check passes now"
                                        : "the host reports that no change is needed, so this plan"
                                                + " is out of date; run `davit plan` again");
                case CheckResult.WouldChange change ->
                        message.setCheck(change.change())
                                .setDiff(change.diff())
                                .addAllKnownAfter(change.deferred());
                case CheckResult.OfAddon addon -> message.setDiff(addon.diff());
                case CheckResult.Refused refused ->
                        message.setCheck("would fail: " + refused.why());
                case CheckResult.CannotTell cannot
                        when !step.knownAfter().isEmpty() -> {} // it says so itself
                case CheckResult.CannotTell cannot ->
                        message.setCheck(
                                "cannot check in advance: "
                                        + cannot.why()
                                        + (cannot.remedy().isEmpty()
                                                ? ""
                                                : " → " + cannot.remedy()));
            }
        }
        return message.build();
    }

    /** A file that is replaced is shown as a change, although no service notices by itself. */
    private static String effect(Step step) {
        boolean replaces =
                step.work() instanceof AgentWork.WriteFile write
                        && !write.previousDigest().isEmpty();
        return replaces && step.effect() == Effect.NONE ? "change" : step.effect().text();
    }

    private static LocalVolume volume(io.davit.controller.plan.step.LocalVolume volume) {
        var message =
                LocalVolume.newBuilder()
                        .setHost(volume.host())
                        .setPath(volume.path())
                        .setName(volume.name())
                        .setClaim(volume.claim())
                        .setReclaimPolicy(volume.reclaimPolicy())
                        .setCapacity(volume.capacity())
                        .setUsedIsPartial(volume.usedIsPartial())
                        .setFate(volume.fate().text());
        volume.usedBytes().ifPresent(message::setUsedBytes);
        return message.build();
    }

    public static Blocker blocker(io.davit.controller.plan.step.Blocker blocker) {
        return Blocker.newBuilder()
                .setHost(blocker.host())
                .setRole(blocker.role())
                .setStep(blocker.step())
                .setCause(blocker.cause())
                .setRemedy(blocker.remedy())
                .build();
    }

    public static List<Problem> problems(
            String file, List<io.davit.controller.model.spec.Problem> problems) {
        return RepeatedProblems.folded(problems).stream()
                .map(problem -> problem(file, problem))
                .toList();
    }

    /**
     * @param file as the person named it
     */
    public static Problem problem(String file, io.davit.controller.model.spec.Problem problem) {
        return Problem.newBuilder()
                .setFile(file)
                .setLine(problem.line())
                .setColumn(problem.column())
                .setPath(problem.path())
                .setCode(problem.code())
                .setMessage(problem.message())
                .setRemedy(problem.remedy())
                .build();
    }
}
