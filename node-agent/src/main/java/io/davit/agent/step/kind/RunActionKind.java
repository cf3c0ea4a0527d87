package io.davit.agent.step.kind;

import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Action;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.etcd.EtcdMaintenance;
import io.davit.agent.step.etcd.EtcdMembers;
import io.davit.agent.step.kube.BootstrapData;
import io.davit.agent.step.kube.CheckJob;
import io.davit.agent.step.kube.NodeActions;
import io.davit.agent.step.os.SetAsideState;
import io.davit.agent.system.LocalSocket;
import io.davit.agent.system.Printable;
import io.davit.common.Names;
import io.davit.proto.agent.v1.RunAction;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** A command of the profile, its arguments held to their grammars. */
final class RunActionKind implements StepKind {

    private static final Duration POLL = Duration.ofMillis(200);

    @Override
    public boolean always() {
        return true;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, InterruptedException {
        Action action = action(step.getRunAction(), profile);
        if (action instanceof Action.UnixSocketLine line && line.done().isPresent()) {
            return check(line, line.done().get(), step.getRunAction().getArgsMap(), host);
        }
        if (action instanceof Action.NodeTask task) {
            String node = step.getRunAction().getArgsOrDefault("name", "");
            String verb =
                    switch (task.task()) {
                        case CORDON -> "cordon";
                        case UNCORDON -> "uncordon";
                        case DRAIN, EVICT -> "drain";
                        case DELETE -> "delete";
                        case FORGET_PASSWORD -> "delete the K3s password of";
                        case LABEL -> "set the labels and taints of";
                    };
            return Comparison.Different.of("would %s node %s".formatted(verb, node), List.of());
        }
        if (action instanceof Action.SetAside aside) {
            return SetAsideState.check(aside, step.getRunAction().getArgsMap(), host);
        }
        if (action instanceof Action.JobTask) {
            return Comparison.Different.of("would run a Job and wait for it to finish", List.of());
        }
        if (action instanceof Action.BootstrapTask) {
            return Comparison.Different.of(
                    "would update the K3s bootstrap data in etcd", List.of());
        }
        if (action instanceof Action.EtcdTask) {
            return Comparison.Different.of(
                    "would change the etcd membership or downgrade state, using the member on this"
                            + " host",
                    List.of());
        }
        if (action instanceof Action.EtcdMaintenanceTask) {
            return Comparison.Different.of(
                    "would run etcd maintenance: " + action.name(), List.of());
        }
        return new Comparison.Unclear(
                "the effect of action " + action.name() + " cannot be checked in advance");
    }

    private static Action action(RunAction run, Profile profile) throws StepEnded {
        Action action =
                profile.action(run.getAction())
                        .orElseThrow(() ->
                                StepEnded.refused(
                                        "cannot run \"%s\": role %s has no such action"
                                                .formatted(
                                                        Names.printable(run.getAction()),
                                                        profile.role())));
        if (!action.arguments().keySet().equals(run.getArgsMap().keySet())) {
            throw StepEnded.refused(
                    "cannot run %s: expected the arguments %s"
                            .formatted(action.name(), action.arguments().keySet()));
        }
        for (Map.Entry<String, String> argument : run.getArgsMap().entrySet()) {
            Pattern grammar = action.arguments().get(argument.getKey());
            if (grammar == null || !grammar.matcher(argument.getValue()).matches()) {
                throw StepEnded.refused(
                        "cannot run %s: argument %s has the invalid value \"%s\""
                                .formatted(
                                        action.name(),
                                        argument.getKey(),
                                        Names.printable(argument.getValue())));
            }
        }
        return action;
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        Map<String, String> arguments = step.getRunAction().getArgsMap();
        Action action = action(step.getRunAction(), profile);
        return switch (action) {
            case Action.NodeTask node -> new NodeActions(work, arguments).run(node, arguments);
            case Action.SetAside aside -> new SetAsideState(aside, arguments, profile, work).run();
            case Action.JobTask _ -> Optional.of(new CheckJob(work, arguments).run());
            case Action.BootstrapTask it -> new BootstrapData(profile, work).run(it.task());
            case Action.EtcdTask etcd -> new EtcdMembers(work, arguments).run(etcd.task());
            case Action.EtcdMaintenanceTask it ->
                    new EtcdMaintenance(work).run(it.task(), arguments);
            case Action.UnixSocketLine line ->
                    summary(line, told(line, arguments, work.left(line.deadline()), work));
        };
    }

    private static Optional<String> summary(Action action, String answer) {
        String first = answer.strip().lines().findFirst().orElse("");
        return Optional.of(
                "ran "
                        + action.name()
                        + (first.isEmpty() ? "" : ": " + Printable.line(first, 200)));
    }

    private static Comparison check(
            Action.UnixSocketLine action,
            Action.Question question,
            Map<String, String> arguments,
            ReadOnlyHost host)
            throws InterruptedException {
        try {
            String answer = host.ask(action.socket(), question, action.deadline());
            return found(question, arguments, answer)
                    ? new Comparison.Same()
                    : Comparison.Different.of(
                            "would send the command: " + filled(action.line(), arguments),
                            List.of());
        } catch (IOException e) {
            return new Comparison.Unclear(String.valueOf(e.getMessage()));
        }
    }

    private static boolean found(
            Action.Question question, Map<String, String> arguments, String answer) {
        Map<String, String> quoted = new TreeMap<>();
        arguments.forEach((name, value) -> quoted.put(name, Pattern.quote(value)));
        return Pattern.compile(filled(question.answer(), quoted), Pattern.MULTILINE)
                .matcher(answer)
                .find();
    }

    private static String told(
            Action.UnixSocketLine action,
            Map<String, String> arguments,
            Duration deadline,
            StepContext work)
            throws StepEnded, InterruptedException {
        try {
            String answer =
                    LocalSocket.ask(
                            work.system().files().resolve(action.socket()),
                            filled(action.line(), arguments),
                            deadline);
            if (action.done().isPresent() && !answer.isBlank()) {
                throw StepEnded.failed(
                        "cannot run %s: %s"
                                .formatted(action.name(), Printable.line(answer.strip(), 200)));
            }
            return action.settled().isPresent()
                    ? settle(action, action.settled().get(), arguments, deadline, work)
                    : answer;
        } catch (IOException e) {
            throw StepEnded.failed("cannot run " + action.name() + ": " + e.getMessage());
        }
    }

    private static String settle(
            Action.UnixSocketLine action,
            Action.Settled settled,
            Map<String, String> arguments,
            Duration deadline,
            StepContext work)
            throws IOException, InterruptedException {
        Path socket = work.system().files().resolve(action.socket());
        Duration waited = Duration.ZERO;
        while (waited.compareTo(settled.most()) < 0) {
            String answer = LocalSocket.ask(socket, settled.question().line(), deadline);
            if (found(settled.question(), arguments, answer)) {
                return "";
            }
            work.pause(POLL);
            waited = waited.plus(POLL);
        }
        return "still in progress after " + settled.most().toSeconds() + " s";
    }

    private static String filled(String template, Map<String, String> arguments) {
        String text = template;
        for (Map.Entry<String, String> argument : arguments.entrySet()) {
            text = text.replace("{{" + argument.getKey() + "}}", argument.getValue());
        }
        return text;
    }
}
