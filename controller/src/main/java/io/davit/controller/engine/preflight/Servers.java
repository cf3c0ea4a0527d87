package io.davit.controller.engine.preflight;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** The servers of a cluster that run, by name, and how they are asked. */
final class Servers {

    private static final String ROLE = Role.CONTROL_PLANE.text();
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** How much one is asked at once; its agent takes some questions more. */
    private static final int AT_ONCE = 2;

    private final Agents agents;
    private final SortedMap<String, ObservedHost> byName;

    /** They did not answer, and are asked no more. */
    private final Set<String> silent = ConcurrentHashMap.newKeySet();

    private Servers(Agents agents, SortedMap<String, ObservedHost> byName) {
        this.agents = agents;
        this.byName = byName;
    }

    /** Those that the controller made servers; who only says so is not asked. */
    static Servers of(Agents agents, ClusterSpec spec, Bindings bindings) {
        var hosts = new TreeMap<String, ObservedHost>();
        for (ObservedHost host : agents.hosts()) {
            hosts.put(host.hostId().value(), host);
        }
        var made = Set.copyOf(bindings.hosts(spec, Role.CONTROL_PLANE));
        var servers = new TreeMap<String, ObservedHost>();
        for (Map.Entry<String, HostId> bound : bindings.byName().entrySet()) {
            var host = hosts.get(bound.getValue().value());
            if (host != null && made.contains(bound.getValue()) && runs(host)) {
                servers.put(bound.getKey(), host);
            }
        }
        return new Servers(agents, servers);
    }

    static boolean runs(ObservedHost host) {
        return host.connected()
                && host.role(ROLE).unit("k3s").filter(UnitState::running).isPresent();
    }

    /** The versions of K3s that they start with. */
    TreeSet<K3sVersion> versions() {
        var versions = new TreeSet<K3sVersion>();
        byName.values().stream()
                .flatMap(host -> host.role(ROLE).artifact("k3s").stream())
                .flatMap(placed -> K3sVersion.parse(placed.version()).stream())
                .forEach(versions::add);
        return versions;
    }

    /**
     * What came of a question.
     *
     * @param server that was asked; "no server" where there is none
     * @param details {@link ProbeDetails#NONE} with an error
     * @param error why it did not tell; empty: it did
     */
    record Answer(String server, ProbeDetails details, String error) {}

    private Answer ask(String server, ProbeCall question) throws InterruptedException {
        var host = byName.get(server);
        if (host != null && !silent.contains(server)) {
            try {
                var reading = agents.probe(host.hostId(), ROLE, question, PATIENCE);
                return reading.ok()
                        ? new Answer(server, reading.details(), "")
                        : new Answer(server, ProbeDetails.NONE, reading.error());
            } catch (HostAwayException e) {
                silent.add(server);
            }
        }
        return new Answer(server, ProbeDetails.NONE, "no response");
    }

    /** Asks each of them for itself. */
    List<Answer> askAll(ProbeCall question) throws InterruptedException {
        var work = new ArrayList<Callable<Answer>>();
        byName.keySet().forEach(server -> work.add(() -> ask(server, question)));
        return together(work);
    }

    /** The first that tells; else what the last one said. */
    Answer askAny(ProbeCall question) throws InterruptedException {
        return askAny(question, 0);
    }

    private Answer askAny(ProbeCall question, int first) throws InterruptedException {
        var turn = new ArrayList<>(byName.keySet());
        Collections.rotate(turn, first);
        var answer = new Answer("control plane", ProbeDetails.NONE, "no server is running");
        for (String server : turn) {
            answer = ask(server, question);
            if (answer.error().isEmpty()) {
                return answer;
            }
        }
        return answer;
    }

    /** Any of them about each of these, in their order; the servers share that. */
    List<Answer> askAbout(List<String> subjects, Function<String, ProbeCall> question)
            throws InterruptedException {
        int lanes = Math.min(subjects.size(), AT_ONCE * Math.max(1, byName.size()));
        var answers = new TreeMap<Integer, Answer>();
        var work = new ArrayList<Callable<Map<Integer, Answer>>>();
        for (int i = 0; i < lanes; i++) {
            int lane = i;
            work.add(() -> {
                var own = new TreeMap<Integer, Answer>();
                for (int at = lane; at < subjects.size(); at += lanes) {
                    own.put(at, askAny(question.apply(subjects.get(at)), lane));
                }
                return own;
            });
        }
        together(work).forEach(answers::putAll);
        return List.copyOf(answers.values());
    }

    static <T> List<T> together(List<Callable<T>> work) throws InterruptedException {
        var results = new ArrayList<T>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var begun = new ArrayList<Future<T>>();
            work.forEach(it -> begun.add(threads.submit(it)));
            for (Future<T> it : begun) {
                results.add(it.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("cannot query the servers: " + e.getCause(), e);
        }
        return results;
    }
}
