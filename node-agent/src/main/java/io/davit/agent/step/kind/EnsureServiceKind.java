package io.davit.agent.step.kind;

import io.davit.agent.journal.Ledger;
import io.davit.agent.observe.Effect;
import io.davit.agent.observe.Obstacles;
import io.davit.agent.observe.OverlayHost;
import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.observe.StartedWith;
import io.davit.agent.observe.UnitInputs;
import io.davit.agent.profile.Port;
import io.davit.agent.profile.Profile;
import io.davit.agent.profile.Unit;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.etcd.EtcdGuard;
import io.davit.agent.step.os.DataBeforeStart;
import io.davit.agent.step.os.ServiceControl;
import io.davit.agent.system.UnitStatus;
import io.davit.common.Names;
import io.davit.common.QuorumGuard;
import io.davit.common.RestartInputs;
import io.davit.proto.agent.v1.DesiredState;
import io.davit.proto.agent.v1.EnsureService;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A unit as the profile's template says, enabled and running with today's inputs, or disabled and
 * down.
 *
 * <ol>
 *   <li>A restart happens only where what the running service was started with differs from what is
 *       there now, and only for reasons that the plan knew.
 *   <li>Where only inputs differ that it reads again at a reload, it is reloaded instead.
 *   <li>What it was started with stands in the ledger beside the invocation that it is true of.
 *       After a crash, or when somebody else starts the service, the invocation is another, and
 *       what that one read is worked out from the files: nothing is restarted twice, and nothing
 *       runs on with a file that Davit has since mended.
 *   <li>Start and stop only queue the job. This step ends when systemd has taken it up; whether the
 *       service gets healthy is for AwaitHealthy.
 * </ol>
 */
final class EnsureServiceKind implements StepKind {

    private final EtcdGuard guard;

    EnsureServiceKind(EtcdGuard guard) {
        this.guard = guard;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, IOException, InterruptedException {
        EnsureService ensure = step.getEnsureService();
        Unit unit = unit(ensure, profile);
        return ensure.getDesired() == DesiredState.DESIRED_STATE_STOPPED
                ? checkStopped(unit, host)
                : checkRunning(ensure, unit, profile, host);
    }

    private static Unit unit(EnsureService ensure, Profile profile) throws StepEnded {
        if (ensure.getDesired() != DesiredState.DESIRED_STATE_RUNNING
                && ensure.getDesired() != DesiredState.DESIRED_STATE_STOPPED) {
            throw StepEnded.failed(
                    "cannot manage the service: the controller sent no desired state");
        }
        return profile.unit(ensure.getUnit())
                .orElseThrow(() ->
                        StepEnded.refused(
                                "cannot manage \"%s\": role %s has no such unit"
                                        .formatted(
                                                Names.printable(ensure.getUnit()),
                                                profile.role())));
    }

    private static Comparison checkStopped(Unit unit, ReadOnlyHost host)
            throws StepEnded, IOException, InterruptedException {
        UnitStatus status = host.unit(unit.name());
        if (!status.exists() || status.down() && !status.enabled()) {
            return new Comparison.Same();
        }
        needOurs(unit, host);
        return Comparison.Different.of(
                "would stop and disable " + unit.name(), List.of(new Effect.UnitDown(unit.name())));
    }

    private static Comparison checkRunning(
            EnsureService ensure, Unit unit, Profile profile, ReadOnlyHost host)
            throws StepEnded, IOException, InterruptedException {
        needOurs(unit, host);
        String text = render(ensure, unit);
        UnitStatus status = host.unit(unit.name());
        SortedMap<String, String> inputs = inputs(ensure, unit, profile, status, host);
        var differences = new ArrayList<String>();
        if (!unitFileIs(unit, text, host)) {
            differences.add("write " + unit.path());
        }
        if (differences.isEmpty() && !parametersAre(ensure, unit, host)) {
            differences.add("record the unit's parameters");
        }
        if (!status.enabled()) {
            differences.add("enable " + unit.name());
        }
        boolean restart = false;
        if (!status.up()) {
            needFreePorts(unit, profile, status, host);
            differences.add("start " + unit.name());
        } else {
            List<String> because = restartBecause(ensure, profile, unit, inputs, status, host);
            needPlanned(because, ensure, unit);
            restart = restarts(unit, because, status);
            if (!because.isEmpty()) {
                differences.add(
                        "%s %s (%s changed)"
                                .formatted(
                                        restart ? "restart" : "reload",
                                        unit.name(),
                                        String.join(", ", because)));
            }
        }
        if (differences.isEmpty()) {
            return new Comparison.Same();
        }
        return Comparison.Different.of(
                        "would " + String.join(", ", differences),
                        effects(ensure, unit, status, text, inputs, profile))
                .restarting(restart);
    }

    private static List<Effect> effects(
            EnsureService ensure,
            Unit unit,
            UnitStatus status,
            String text,
            SortedMap<String, String> inputs,
            Profile profile) {
        return List.of(
                new Effect.FilePlaced(
                        unit.path(),
                        0644,
                        "root",
                        "root",
                        Optional.of(text.getBytes(StandardCharsets.UTF_8))),
                new Effect.LedgerChanged(ledger ->
                        ledger.withPaths(profile.role(), unit.files())
                                .withUnit(
                                        unit.name(),
                                        Ledger.UnitEntry.stopped(
                                                        profile.role(), ensure.getParametersMap())
                                                .started(
                                                        StartedWith.life(
                                                                unit, OverlayHost.up(status)),
                                                        atStart(inputs)))),
                new Effect.UnitUp(unit.name()));
    }

    private static void needOurs(Unit unit, ReadOnlyHost host)
            throws StepEnded, IOException, InterruptedException {
        var file = Obstacles.file(unit.path(), host);
        var obstacle = file.isPresent() ? file : Obstacles.unit(unit, host);
        if (obstacle.isPresent()) {
            throw StepEnded.blocked(
                    "cannot manage %s: %s".formatted(unit.name(), obstacle.get().getWhy()),
                    obstacle.get().getRemedy());
        }
    }

    private static String render(EnsureService ensure, Unit unit) throws StepEnded {
        try {
            return unit.render(ensure.getParametersMap());
        } catch (IllegalArgumentException e) {
            throw StepEnded.refused("cannot write unit " + unit.name() + ": " + e.getMessage());
        }
    }

    private static SortedMap<String, String> inputs(
            EnsureService ensure, Unit unit, Profile profile, UnitStatus status, ReadOnlyHost host)
            throws StepEnded, IOException {
        var inputs = UnitInputs.now(profile, unit, ensure.getParametersMap(), status, host);
        if (!UnitInputs.complete(unit, inputs)) {
            throw StepEnded.retry(
                    Duration.ofSeconds(5),
                    "cannot compare the configuration of %s yet: the controller has not sent the key that the agent needs to hash files that contain secrets"
                            .formatted(unit.name()));
        }
        for (Map.Entry<String, String> input : inputs.entrySet()) {
            if (input.getValue().equals(UnitInputs.ABSENT) && !profile.optional(input.getKey())) {
                throw StepEnded.failed(
                        "cannot start %s: %s does not exist"
                                .formatted(unit.name(), input.getKey()));
            }
        }
        return inputs;
    }

    private static boolean unitFileIs(Unit unit, String text, ReadOnlyHost host)
            throws IOException {
        var status = host.status(unit.path());
        return status.isPresent()
                && status.get().isFile()
                && status.get().mode() == 0644
                && Arrays.equals(
                        host.read(unit.path(), 64 * 1024), text.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean parametersAre(EnsureService ensure, Unit unit, ReadOnlyHost host) {
        var entry = host.ledger().units().get(unit.name());
        return entry != null && entry.parameters().equals(new TreeMap<>(ensure.getParametersMap()));
    }

    private static void needFreePorts(
            Unit unit, Profile profile, UnitStatus status, ReadOnlyHost host)
            throws StepEnded, IOException, InterruptedException {
        if (!status.down()) {
            return; // it is on its way down and may hold them itself
        }
        for (Port port : profile.ports()) {
            var obstacle = Obstacles.port(port, host);
            if (obstacle.isPresent()) {
                throw StepEnded.blocked(
                        "cannot start %s: %s".formatted(unit.name(), obstacle.get().getWhy()),
                        obstacle.get().getRemedy());
            }
        }
    }

    /**
     * Inputs whose value is another than the one the running service was started with. What was an
     * input to an agent of another version, and is none now, is no reason; nor is one that the
     * agent before did not know, unless the plan says so.
     */
    private static List<String> restartBecause(
            EnsureService ensure,
            Profile profile,
            Unit unit,
            SortedMap<String, String> inputs,
            UnitStatus status,
            ReadOnlyHost host)
            throws IOException {
        var entry = host.ledger().units().get(unit.name());
        SortedMap<String, String> startedWith =
                entry == null
                        ? new TreeMap<>()
                        : StartedWith.of(profile, unit, entry, status, host);
        return inputs.keySet().stream()
                .filter(name ->
                        !Optional.ofNullable(inputs.get(name))
                                .equals(Optional.ofNullable(startedWith.get(name))))
                .filter(name ->
                        !isNew(name, unit, startedWith)
                                || ensure.getRestartBecauseList().contains(name))
                .toList();
    }

    /** Nobody noted it when the service was started, and it need not have changed since. */
    private static boolean isNew(String input, Unit unit, SortedMap<String, String> startedWith) {
        return unit.inputs().contains(input)
                && !startedWith.isEmpty()
                && !startedWith.containsKey(input);
    }

    /** A service that makes certificates for itself has new ones from its start on. */
    private static SortedMap<String, String> atStart(SortedMap<String, String> inputs) {
        var then = new TreeMap<>(inputs);
        then.remove(RestartInputs.ENDING_CERTIFICATES);
        return then;
    }

    /** systemd cannot reload a service that is starting or waiting for its next restart. */
    private static boolean restarts(Unit unit, List<String> because, UnitStatus status) {
        return !unit.reloaded().containsAll(because)
                || (!because.isEmpty() && status.activeState().equals("activating"));
    }

    private static void needPlanned(List<String> because, EnsureService ensure, Unit unit)
            throws StepEnded {
        var unplanned = new ArrayList<>(because);
        unplanned.removeAll(ensure.getRestartBecauseList());
        if (!unplanned.isEmpty()) {
            throw StepEnded.stale(
                    "%s needs a restart because of changes to %s, but the plan did not include these changes"
                            .formatted(unit.name(), String.join(", ", unplanned)));
        }
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        EnsureService ensure = step.getEnsureService();
        Unit unit = unit(ensure, profile);
        var service = new ServiceControl(unit, guard, work);
        if (ensure.getDesired() == DesiredState.DESIRED_STATE_STOPPED) {
            if (ensure.getWholeCluster()) {
                service.end(true);
            } else {
                service.stop(ensure.getAllowDowntime());
            }
            return Optional.of("stopped " + unit.name());
        }
        String text = render(ensure, unit);
        UnitStatus before = work.host().unit(unit.name());
        SortedMap<String, String> inputs = inputs(ensure, unit, profile, before, work.host());
        List<String> because =
                before.up()
                        ? restartBecause(ensure, profile, unit, inputs, before, work.host())
                        : List.of();
        boolean restart = restarts(unit, because, before);
        if (!before.up() || restart) {
            DataBeforeStart.ensure(unit, text, work);
        }
        if (restart) {
            guard.ask(QuorumGuard.Action.RESTART, unit, ensure.getAllowDowntime());
        }
        var entry = work.host().ledger().units().get(unit.name());
        if (before.up() && entry != null) {
            // File times show what it started with only until the unit file is rewritten.
            service.remember(before, StartedWith.of(profile, unit, entry, before, work.host()));
        }
        var done = service.write(text, profile.role(), ensure.getParametersMap());
        if (!before.up() || restart) {
            service.start(atStart(inputs), restart);
            done.add((restart ? "restarted " : "started ") + unit.name());
        } else if (!because.isEmpty()) {
            service.reload(inputs);
            done.add("reloaded " + unit.name());
        }
        return Optional.of(
                done.isEmpty() ? "recorded the unit's parameters" : String.join(", ", done));
    }
}
