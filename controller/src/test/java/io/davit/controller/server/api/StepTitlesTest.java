package io.davit.controller.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.ProbeCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The compiler requires a title for every kind of step. These tests cover the open sets within the
 * kinds: the actions, probes and files that the agent offers.
 */
class StepTitlesTest {

    private static final Path CATALOGUE = Path.of("../node-agent/src/test/resources/catalogue.txt");

    /** Probes that the controller calls directly, never in a step. */
    private static final Set<String> NEVER_AWAITED =
            Set.of(
                    "address-taken",
                    "held-pods",
                    "local-data",
                    "log",
                    "member",
                    "node-page",
                    "node-states",
                    "file-missing",
                    "keepalived-log",
                    "packaged-charts",
                    "persistent-volumes",
                    "requested-apis",
                    "webhooks");

    private static List<String> catalogue(String kind) throws IOException {
        var names =
                Files.readAllLines(CATALOGUE).stream()
                        .map(line -> line.split(" ", -1))
                        .filter(words -> words.length > 2 && words[1].equals(kind))
                        .map(words -> words[2])
                        .toList();
        assertThat(names).isNotEmpty();
        return names;
    }

    /** Returns a value for each argument that the agent accepts for this action or probe. */
    private static Map<String, String> arguments(String call) throws IOException {
        return Files.readAllLines(CATALOGUE).stream()
                .map(line -> line.split(" ", -1))
                .filter(words ->
                        words.length > 3 && words[1].equals("argument") && words[2].equals(call))
                .map(words -> words[3])
                .distinct()
                .collect(Collectors.toMap(name -> name, _ -> "x"));
    }

    @Test
    void everyActionHasATitle() throws IOException {
        for (String action : catalogue("action")) {
            assertThat(CallTitles.action(new RunAction(action, arguments(action)), "w2"))
                    .doesNotContain(action, "null");
        }
    }

    @Test
    void everyProbeThatAStepWaitsForHasATitle() throws IOException {
        for (String probe : catalogue("probe")) {
            if (!NEVER_AWAITED.contains(probe)) {
                assertThat(CallTitles.waitFor(List.of(new ProbeCall(probe, arguments(probe)))))
                        .doesNotContain("probe", "null");
            }
        }
    }

    @Test
    void everyFileAndCertificateHasAPath() throws IOException {
        assertThat(catalogue("slot")).allMatch(slot -> SlotPaths.of(slot).startsWith("/"));
        assertThat(catalogue("certificate")).allMatch(slot -> SlotPaths.of(slot).startsWith("/"));
    }

    @Test
    void pathsAreThoseThatTheAgentWrites() throws IOException {
        String reference = Files.readString(Path.of("../docs/reference/ports-and-paths.md"));
        var row = Pattern.compile("\\| `(/\\S+)` \\| ([a-z-]+\\.[a-z-]+)(, secret)? \\|");

        assertThat(row.matcher(reference).results())
                .hasSizeGreaterThan(30)
                .allSatisfy(it -> assertThat(SlotPaths.of(it.group(2))).isEqualTo(it.group(1)));
    }

    @Test
    void actionsAndProbesUseKubernetesTerms() {
        var node = Map.of("name", "w2");

        assertThat(CallTitles.action(new RunAction("node-evict", node), "w2"))
                .isEqualTo("drain node w2");
        assertThat(
                        CallTitles.waitFor(
                                List.of(ProbeCall.of("readyz"), new ProbeCall("node-ready", node))))
                .isEqualTo("wait for the API server and node w2 to be Ready");
    }
}
