package io.davit.controller.state.migration;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts format 3 to format 4, in which a cluster stores its pending upgrade pause. Before, the
 * pause was only in the steps of the cluster's last upgrade.
 */
final class ToFormat4 implements Migration {

    @Override
    public void apply(Documents state) {
        var upgrades = new TreeMap<String, List<JsonNode>>(); // operation IDs sort by time
        var pauses = new HashMap<String, ObjectNode>();
        state.forEach(
                "operation-step",
                (id, row) -> {
                    String operation = id.split("/", 2)[0];
                    if (!newVersion(row).isEmpty()
                            || isPause(row)
                            || upgrades.containsKey(operation)) {
                        upgrades.computeIfAbsent(operation, _ -> new ArrayList<>()).add(row);
                    }
                });
        upgrades.forEach((operation, steps) ->
                state.find("operation", operation)
                        .ifPresent(it ->
                                pauses.put(it.path("cluster").asString(), pendingPause(steps))));
        state.update(
                "cluster",
                it ->
                        it.withObjectProperty("record")
                                .set("pendingPause", pauses.get(it.path("name").asString())));
        state.update(
                "cluster-ended", it -> it.withObjectProperty("record").putNull("pendingPause"));
    }

    private static @Nullable ObjectNode pendingPause(List<JsonNode> steps) {
        for (JsonNode row : steps) {
            if (isPause(row)
                    && !Set.of("CHANGED", "UNCHANGED").contains(row.path("state").asString())) {
                var pause = JsonNodeFactory.instance.objectNode();
                var versions =
                        pause.set("stage", row.at("/step/work/after")).putArray("afterVersions");
                if (steps.stream()
                        .flatMap(it -> it.at("/step/dependsOn").valueStream())
                        .noneMatch(row.at("/step/id")::equals)) {
                    steps.stream()
                            .map(ToFormat4::newVersion)
                            .filter(it -> !it.isEmpty())
                            .distinct()
                            .forEach(versions::add);
                }
                return pause;
            }
        }
        return null;
    }

    private static boolean isPause(JsonNode row) {
        return row.at("/step/work/kind").asString("").equals("Pause");
    }

    /** Returns the version that the step installs in place of another one, or an empty string. */
    private static String newVersion(JsonNode row) {
        boolean replaces =
                row.at("/step/work/kind").asString("").equals("EnsureArtifact")
                        && row.at("/step/reason/note").asString("").startsWith("version ");
        return replaces ? row.at("/step/work/version").asString() : "";
    }
}
