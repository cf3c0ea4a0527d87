package io.davit.controller.engine.run;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.engine.ports.SecretResolver;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.WriteFile;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Asks the agents to check a plan: what each step would change, with diffs. It adds exactness to a
 * plan and never decides what is to be done; a step that an agent of another version would refuse
 * is in its way. Of a secret file only its digest is sent.
 */
public final class PlanChecks {

    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Agents agents;
    private final MaterialSource material;
    private final CommandMaker commands;
    private final String ownVersion;

    /**
     * @param ownVersion of this controller, whose agents accept all that it plans
     */
    public PlanChecks(
            Agents agents, MaterialSource material, SecretResolver secrets, String ownVersion) {
        this.ownVersion = ownVersion;
        this.agents = agents;
        this.material = material;
        this.commands = new CommandMaker(material, secrets);
    }

    /** Results by step id, for all steps of agents. */
    public Map<String, CheckResult> check(Plan plan) throws InterruptedException {
        return check(plan, _ -> true);
    }

    /** The first step of each agent that it would refuse in the middle of the operation. */
    public List<Blocker> refusals(Plan plan) throws InterruptedException {
        if (plan.steps().isEmpty()) {
            return List.of();
        }
        var others = new HashMap<HostId, String>();
        for (var host : agents.hosts()) {
            host.observation()
                    .map(it -> it.facts().agentVersion())
                    .filter(it -> !it.equals(ownVersion))
                    .ifPresent(it -> others.put(host.hostId(), it));
        }
        var results = check(plan, others::containsKey);
        var found = new LinkedHashMap<HostId, Blocker>();
        for (Step step : plan.steps()) {
            if (results.get(step.id()) instanceof CheckResult.Refused refused) {
                found.computeIfAbsent(
                        step.hostId().orElseThrow(),
                        host ->
                                Blocker.of(
                                                "the host's agent (version %s) would refuse a step: %s"
                                                        .formatted(others.get(host), refused.why()),
                                                "run `davit agents upgrade`; if the controller is"
                                                        + " older than the agent, upgrade the"
                                                        + " controller instead")
                                        .at(step.host(), step.role(), step.id()));
            }
        }
        return List.copyOf(found.values());
    }

    private Map<String, CheckResult> check(Plan plan, Predicate<HostId> which)
            throws InterruptedException {
        var results = new HashMap<String, CheckResult>();
        var byHost = new LinkedHashMap<HostId, List<Command>>();
        for (Step step : plan.steps()) {
            if (step.work() instanceof AgentWork work && step.hostId().filter(which).isPresent()) {
                var command = command(plan.cluster(), step, work);
                if (command.isPresent()) {
                    byHost.computeIfAbsent(step.hostId().get(), _ -> new ArrayList<>())
                            .add(command.get());
                } else {
                    results.put(
                            step.id(),
                            new CheckResult.CannotTell(
                                    step.id(), String.join(", ", step.knownAfter()), ""));
                }
            }
        }
        var asked = new ArrayList<Future<List<CheckResult>>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            byHost.forEach((host, list) -> asked.add(threads.submit(() -> ask(host, list))));
            for (Future<List<CheckResult>> answer : asked) {
                answer.get().forEach(result -> results.put(result.stepId(), result));
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot check the plan: " + e.getCause(), e);
        }
        return results;
    }

    private List<CheckResult> ask(HostId host, List<Command> list) throws InterruptedException {
        try {
            // An add-on is too large to share a message.
            var parts =
                    list.stream()
                            .collect(
                                    Collectors.partitioningBy(
                                            it -> it.work() instanceof AgentWork.EnsureAddon));
            var others = parts.getOrDefault(false, List.of());
            var results =
                    new ArrayList<CheckResult>(
                            others.isEmpty() ? List.of() : agents.check(host, others, DEADLINE));
            for (Command addon : parts.getOrDefault(true, List.of())) {
                results.addAll(agents.check(host, List.of(addon), DEADLINE));
            }
            return results;
        } catch (HostAwayException e) {
            return list.stream()
                    .<CheckResult>map(c ->
                            new CheckResult.CannotTell(
                                    c.stepId(), String.valueOf(e.getMessage()), ""))
                    .toList();
        }
    }

    /** Empty when the step refers to what does not exist yet. */
    private Optional<Command> command(String cluster, Step step, AgentWork work) {
        if (!step.knownAfter().isEmpty()) {
            return Optional.empty();
        }
        if (work instanceof AgentWork.EnsureAddon) { // its secrets are not sent
            return Optional.of(
                    new Command(
                            step.id(),
                            1,
                            step.role(),
                            step.reason().toString(),
                            step.deadline(),
                            work,
                            Optional.empty()));
        }
        if (work instanceof WriteFile write && write.secret()) {
            return step.hostId()
                    .flatMap(host -> digest(cluster, host, write))
                    .map(digest -> withBody(step, work, new Command.DigestOnly(digest)));
        }
        return Optional.of(commands.command(cluster, step, work, 1));
    }

    private Optional<String> digest(String cluster, HostId host, WriteFile write) {
        Content content = write.content();
        return material.material(cluster)
                .digests(host, write.slot(), true, content)
                .map(Material.SlotDigests::digest);
    }

    private static Command withBody(Step step, AgentWork work, Command.Body body) {
        return new Command(
                step.id(),
                1,
                step.role(),
                step.reason().toString(),
                step.deadline(),
                work,
                Optional.of(body));
    }
}
