package io.davit.agent.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class CatalogueTest {

    /**
     * What a controller may count on, a fact a line; its own tests hold whatever it plans to the
     * same file.
     */
    private static SortedSet<String> facts(Catalogue catalogue) {
        var facts = new TreeSet<String>();
        for (Profile profile : catalogue.profiles()) {
            String role = profile.role();
            facts.add(role);
            profile.artifacts().forEach(it -> facts.add(role + " artifact " + it.name()));
            profile.packages().forEach(it -> facts.add(role + " package " + it.name()));
            profile.slots().forEach(it -> facts.add(role + " " + fact(it)));
            profile.certificates().forEach(it -> facts.add(role + " certificate " + it.name()));
            for (Blob blob : profile.blobs()) {
                facts.add(role + " blob " + blob.name());
                addArguments(facts, role, blob.name(), blob.arguments());
            }
            profile.watched().forEach(it -> facts.add(role + " watched " + it.name()));
            for (Action action : profile.actions()) {
                facts.add(role + " action " + action.name());
                addArguments(facts, role, action.name(), action.arguments());
            }
            for (Probe probe : profile.probes()) {
                facts.add(role + " probe " + probe.name());
                addArguments(facts, role, probe.name(), probe.arguments());
            }
            for (Unit unit : profile.units()) {
                String of = " " + unit.name() + " ";
                facts.add(role + " unit " + unit.name());
                for (String input : unit.inputs()) {
                    String how = unit.reloaded().contains(input) ? " reloads" : " restarts";
                    facts.add(role + " input" + of + input + how);
                }
                for (UnitParameter it : unit.parameters()) {
                    String how = it.restarts() ? " restarts" : "";
                    facts.add(role + " parameter" + of + it.name() + " " + it.grammar() + how);
                }
            }
        }
        return facts;
    }

    private static String fact(Slot slot) {
        return "slot %s %04o %s:%s %d%s%s%s"
                .formatted(
                        slot.name(),
                        slot.mode(),
                        slot.owner(),
                        slot.group(),
                        slot.limitBytes(),
                        slot.secret() ? " secret" : "",
                        slot.writtenOnce() ? " once" : "",
                        slot.optional() ? " optional" : "");
    }

    private static void addArguments(
            Set<String> facts, String role, String of, Map<String, Pattern> arguments) {
        arguments.forEach((name, grammar) ->
                facts.add(role + " argument " + of + " " + name + " " + grammar));
    }

    @Test
    void theFactsAreThoseOfTheContract() throws IOException {
        try (var in = CatalogueTest.class.getResourceAsStream("/catalogue.txt")) {
            assertThat(in).isNotNull();
            var lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines();
            assertThat(lines.filter(line -> !line.startsWith("#")))
                    .containsExactlyElementsOf(facts(Catalogue.compiledIn()));
        }
    }

    @Test
    void everyPathBelongsToOneSlotOfARoleAndEveryInputExists() {
        for (Profile profile : Catalogue.compiledIn().profiles()) {
            var paths = profile.slots().stream().map(Slot::path).toList();
            assertThat(paths).doesNotHaveDuplicates();
            for (Unit unit : profile.units()) {
                assertThat(unit.inputs())
                        .allMatch(name ->
                                profile.slot(name).isPresent()
                                        || profile.artifact(name).isPresent()
                                        || profile.certificate(name).isPresent());
            }
        }
    }

    @Test
    void whatIsWatchedNeedsNoArguments() {
        for (Profile profile : Catalogue.compiledIn().profiles()) {
            assertThat(profile.watched()).allMatch(probe -> probe.arguments().isEmpty());
        }
    }

    @Test
    void theServersUnitIsTheOneThatK3sInstallsItself() {
        Unit unit = Catalogue.compiledIn().profile("control-plane").orElseThrow().units().get(0);
        assertThat(unit.render(Map.of("users-anew", "true")))
                .contains("Type=notify\n")
                .contains("EnvironmentFile=-/etc/default/%N\n")
                .contains("KillMode=process\n")
                .contains("TimeoutStartSec=0\n")
                .contains("ExecStart=/usr/local/bin/k3s server\n")
                .doesNotContain("{{")
                .doesNotContain("PartOf=");
    }

    @Test
    void aServerTakesItsUsersAnewAtEachStartAndAnAgentHasNone() {
        String before = "ExecStartPre=-/bin/rm -f /var/lib/rancher/k3s/server/cred/passwd\n";
        Unit server = Catalogue.compiledIn().profile("control-plane").orElseThrow().units().get(0);
        assertThat(server.render(Map.of("users-anew", "true")))
                .contains(before + "ExecStart=/usr/local/bin/k3s server\n");
        assertThat(server.render(Map.of("users-anew", "false"))).doesNotContain("cred/passwd");
        Unit agent = Catalogue.compiledIn().profile("worker").orElseThrow().units().get(0);
        assertThat(agent.render(Map.of()))
                .contains("ExecStart=/usr/local/bin/k3s agent\n")
                .doesNotContain("cred/passwd")
                .doesNotContain("{{");
    }

    @Test
    void etcdsUnitAssertsItsDataOnlyOnceItHasJoined() {
        Unit unit = Catalogue.compiledIn().profile("etcd").orElseThrow().unit("etcd").orElseThrow();
        String dir = "abcd1234-" + "0".repeat(32);
        assertThat(unit.render(Map.of("data-dir", dir, "joined", "false")))
                .doesNotContain("Assert", "ExecStartPre")
                .contains("StartLimitIntervalSec=0\n");
        assertThat(unit.render(Map.of("data-dir", dir, "joined", "true")))
                .contains("test -d /var/lib/etcd/" + dir + "/member ||");
        for (var bad :
                List.of(
                        Map.of("data-dir", dir),
                        Map.of("data-dir", "../x", "joined", "true"),
                        Map.of("data-dir", dir, "joined", "true", "user", "root"))) {
            assertThatThrownBy(() -> unit.render(bad)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void howAUnitStopsRestartsNothing() {
        String starts = "[Service]\nRestart=always\n";

        assertThat(
                        Unit.dropIn("a", starts + Unit.AT_STOP + "ExecStop=/bin/true\n", List.of())
                                .templateDigest())
                .isEqualTo(Unit.dropIn("a", starts, List.of()).templateDigest())
                .isNotEqualTo(Unit.dropIn("a", starts + "Nice=1\n", List.of()).templateDigest());
    }
}
