package io.davit.controller.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Format 3 had a pending pause only in the steps of the cluster's last upgrade. */
class PendingPauseMigrationTest {

    private static final String NEW = "v1.34.1+k3s1";

    private final Map<String, String> documents = new TreeMap<>();
    @TempDir Path directory;

    @Test
    void aPauseThatWorkersWaitedForIsPending() throws Exception {
        operation("1", install(), pause("SKIPPED"), step("RunAction", "WAITING", "pause"));
        operation("2", step("StoreBlob", "CHANGED"));

        assertThat(migrate()).isEqualTo("{\"stage\":\"SERVERS\",\"afterVersions\":[]}");
    }

    @Test
    void aPauseAtTheEndOfAVersionNamesThatVersion() throws Exception {
        operation("1", install(), pause("WAITING"));

        assertThat(migrate()).contains(NEW);
    }

    @Test
    void aPauseThatWasReachedIsNotPending() throws Exception {
        operation("1", install(), pause("CHANGED"));

        assertThat(migrate()).isEqualTo("null");
    }

    @Test
    void aLaterUpgradeReplacesThePause() throws Exception {
        operation("1", install(), pause("WAITING"));
        operation("2", install());

        assertThat(migrate()).isEqualTo("null");
    }

    private static ObjectNode step(String kind, String state, String... dependsOn) {
        var row = JsonMapper.shared().createObjectNode().put("state", state);
        var step = row.putObject("step").put("id", kind.toLowerCase(Locale.ROOT));
        step.putObject("work").put("kind", kind);
        Stream.of(dependsOn).forEach(step.putArray("dependsOn")::add);
        return row;
    }

    private static ObjectNode install() {
        var row = step("EnsureArtifact", "CHANGED");
        row.withObject("/step/work").put("version", NEW);
        row.withObject("/step/reason").put("note", "version v1.33.2+k3s1");
        return row;
    }

    private static ObjectNode pause(String state) {
        var row = step("Pause", state, "ensureartifact");
        row.withObject("/step/work").put("after", "SERVERS");
        return row;
    }

    private void operation(String id, ObjectNode... steps) {
        documents.put("operation/" + id, "{\"cluster\":\"prod\"}");
        for (int i = 0; i < steps.length; i++) {
            documents.put("operation-step/%s/%05d".formatted(id, i), steps[i].toString());
        }
    }

    private String migrate() throws Exception {
        documents.put("cluster/prod", "{\"name\":\"prod\",\"record\":{}}");
        Path file = StateFiles.write(directory.resolve("state.db"), 3, documents);
        SqliteStore.open(file).close();
        return JsonMapper.shared()
                .readTree(StateFiles.read(file).get("cluster/prod"))
                .at("/record/pendingPause")
                .toString();
    }
}
