package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.proto.agent.v1.EnsureAddon;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Renders the objects of an add-on for a diff, in the style of YAML and without Secret data. */
public final class AddonText {
    private AddonText() {}

    public static String of(EnsureAddon addon) {
        var text = new StringBuilder();
        for (JsonNode object : Json.read(addon.getObjects())) {
            // The Secret with a chart's values contains only references to secrets.
            if (object.path("kind").asString("").equals("Secret") && !isValues(object, addon)) {
                for (String key : List.of("data", "stringData")) {
                    if (object.path(key) instanceof ObjectNode data) {
                        List.copyOf(data.propertyNames()).forEach(name -> data.put(name, "***"));
                    }
                }
            }
            text.append("---");
            write(object, "", text);
        }
        return text.toString();
    }

    static boolean isValues(JsonNode object, EnsureAddon addon) {
        return object.at("/metadata/name").asString("").equals("davit-values-" + addon.getName());
    }

    private static void write(JsonNode node, String indent, StringBuilder text) {
        if (node.isString() && node.asString().contains("\n")) {
            text.append(" |\n");
            node.asString().lines().forEach(line -> text.append(indent).append(line).append('\n'));
        } else if (node.isEmpty()) { // a scalar, [] or {}
            text.append(' ').append(Json.write(node)).append('\n');
        } else if (node.isArray()) {
            text.append('\n');
            node.forEach(item -> write(item, indent + "  ", text.append(indent).append('-')));
        } else {
            text.append('\n');
            node.forEachEntry((key, value) ->
                    write(value, indent + "  ", text.append(indent).append(key).append(':')));
        }
    }
}
