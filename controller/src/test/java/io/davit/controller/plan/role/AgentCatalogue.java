package io.davit.controller.plan.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.Desired;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.FleetWork;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the agents' profiles accept, from the file that the agent's own test holds them to. It
 * remembers which facts were looked up.
 */
final class AgentCatalogue {

    private static final Path FILE = Path.of("../node-agent/src/test/resources/catalogue.txt");

    /** They belong to a unit, an action or a probe, which is named before them. */
    private static final Set<String> PARTS = Set.of("input", "parameter", "argument");

    /** Before the name of a parameter that restarts its unit. */
    private static final String PARAMETER = "parameter:";

    /** "etcd slot etcd.config" → what is said of it: "0640", "root:etcd", … */
    private final Map<String, List<String>> facts = new TreeMap<>();

    private final Set<String> seen = new TreeSet<>();
    private final Set<Class<?>> kinds = new HashSet<>();

    AgentCatalogue() throws IOException {
        for (String line : Files.readAllLines(FILE)) {
            if (!line.startsWith("#")) {
                var words = List.of(line.split(" "));
                int name = Math.min(words.size(), PARTS.contains(kind(words)) ? 4 : 3);
                facts.put(
                        String.join(" ", words.subList(0, name)),
                        words.subList(name, words.size()));
            }
        }
    }

    private static String kind(List<String> words) {
        return words.size() > 1 ? words.get(1) : "";
    }

    /**
     * What is said of it.
     *
     * @param fact "etcd slot etcd.config"
     * @throws AssertionError if the agent does not know it
     */
    List<String> find(String fact) {
        seen.add(fact);
        var found = facts.get(fact);
        if (found == null) {
            throw new AssertionError("the agent has no " + fact);
        }
        return found;
    }

    /**
     * The names of the parts of a unit, an action or a probe.
     *
     * @param of "etcd parameter etcd"
     */
    private Set<String> parts(String of) {
        var names = new TreeSet<String>();
        for (String fact : facts.keySet()) {
            if (fact.startsWith(of + " ")) {
                seen.add(fact);
                names.add(fact.substring(of.length() + 1));
            }
        }
        return names;
    }

    /** Facts that nobody looked up. */
    List<String> unseen() {
        var left = new ArrayList<>(facts.keySet());
        left.removeAll(seen);
        return left;
    }

    /** Kinds of steps that were held to it. */
    Set<Class<?>> kinds() {
        return kinds;
    }

    /** Refuses a step that the agent would refuse, or do in another way. */
    void hold(Step step) {
        kinds.add(step.work().getClass());
        String role = step.role();
        switch (step.work()) {
            case AgentWork.PrepareRole _ -> find(role);
            case AgentWork.RemoveRole _ -> find(role);
            case AgentWork.EnsureAddon _ -> assertThat(role).isEqualTo("control-plane");
            case AgentWork.Reboot _ -> find(role);
            case AgentWork.EnsureArtifact it -> find(role + " artifact " + it.artifact());
            case AgentWork.FetchArtifact it -> find(role + " artifact " + it.file().artifact());
            case AgentWork.EnsurePackage it -> find(role + " package " + it.packageName());
            case AgentWork.EnsureHeldPackage it -> find(role + " package " + it.packageName());
            case AgentWork.EnsureCertificate it -> find(role + " certificate " + it.slot());
            case AgentWork.WriteFile it -> holdWrite(role, it);
            case AgentWork.EnsureService it -> holdService(step, it);
            case AgentWork.RunAction it -> {
                find(role + " action " + it.action());
                holdValues(role + " argument " + it.action(), it.args());
            }
            case AgentWork.AwaitHealthy it -> it.probes().forEach(call -> holdProbe(role, call));
            case AgentWork.EnsureBlob it -> {
                find(role + " blob " + it.blob());
                holdValues(role + " argument " + it.blob(), it.parameters());
            }
            case AgentWork.StoreBlob it -> find(role + " blob " + it.blob());
            case ControllerWork.AwaitProbe it -> holdProbe(it.role(), it.probe());
            case ControllerWork _, FleetWork _ -> {}
        }
    }

    private void holdWrite(String role, AgentWork.WriteFile write) {
        var place = find(role + " slot " + write.slot());
        assertThat(write.secret()).as(write.slot()).isEqualTo(place.contains("secret"));
        assertThat(place.contains("once") && !write.previousDigest().isEmpty())
                .as("%s is written again", write.slot())
                .isFalse();
    }

    private void holdService(Step step, AgentWork.EnsureService service) {
        String unit = service.unit();
        find(step.role() + " unit " + unit);
        if (service.desired() == Desired.RUNNING) {
            holdValues(step.role() + " parameter " + unit, service.parameters());
        }
        String input = step.role() + " input " + unit;
        var because = service.restartBecause();
        boolean reloads = !because.isEmpty();
        for (String it : because) {
            String fact =
                    it.startsWith(PARAMETER)
                            ? step.role()
                                    + " parameter "
                                    + unit
                                    + " "
                                    + it.substring(PARAMETER.length())
                            : input + " " + it;
            assertThat(find(fact)).as(step.id()).containsAnyOf("restarts", "reloads");
            reloads &= find(fact).contains("reloads");
        }
        assertThat(step.effect() == Effect.RELOAD)
                .as("%s is a reload", step.id())
                .isEqualTo(reloads);
    }

    private void holdProbe(String role, ProbeCall call) {
        find(role);
        find(role + " probe " + call.probe());
        holdValues(role + " argument " + call.probe(), call.args());
    }

    /** All of them but those that may be empty, no others, and each within its grammar. */
    private void holdValues(String of, Map<String, String> values) {
        var needed = parts(of);
        needed.removeIf(
                name -> !values.containsKey(name) && "".matches(find(of + " " + name).getFirst()));
        assertThat(values.keySet()).as(of).isEqualTo(needed);
        values.forEach((name, value) -> {
            String part = of + " " + name;
            assertThat(value).as(part).matches(find(part).getFirst());
        });
    }

    /** Refuses a file of a simulated host that is not as the agent would have written it. */
    void holdFile(RoleInventory role, String slot, int length) {
        var place = find(role.role() + " slot " + slot);
        var there = role.slot(slot).orElseThrow();
        assertThat(List.of(there.mode(), there.owner() + ":" + there.group()))
                .as("%s of a simulated host", slot)
                .isEqualTo(place.subList(0, 2));
        assertThat(length).as(slot).isLessThanOrEqualTo(Integer.parseInt(place.get(2)));
    }

    /** Refuses a simulated unit that was started with more or less than the agent's reads. */
    void holdInputs(RoleInventory role, String unit) {
        var inputs = parts(role.role() + " input " + unit);
        var started = new ArrayList<>(role.unit(unit).orElseThrow().startedWith().keySet());
        started.removeIf(it -> it.equals("template") || it.startsWith(PARAMETER));
        assertThat(inputs).as("inputs of %s", unit).containsAll(started);
        inputs.removeAll(started);
        assertThat(inputs)
                .as("%s was started without", unit)
                .allMatch(it -> find(role.role() + " slot " + it).contains("optional"));
    }
}
