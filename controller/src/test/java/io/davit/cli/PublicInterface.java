package io.davit.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lists what programs can depend on, one item a line: commands, options, exit codes, spec fields,
 * configuration keys, metrics and alerts. The JSON Schema and the tables in docs/ stand in for the
 * code, since other tests verify them against it.
 */
final class PublicInterface {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z][\\w.-]*)` \\|([^|]*)\\|");
    private static final Pattern QUOTED = Pattern.compile("`(\\w+)`");
    private static final Pattern ALERT = Pattern.compile("alert: (\\w+)");

    private final SortedSet<String> items = new TreeSet<>();

    private PublicInterface() {}

    /** Prints the list for the source tree in the argument; see released/README.md. */
    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0])).forEach(System.out::println);
    }

    static SortedSet<String> of(Path tree) throws IOException {
        var found = new PublicInterface();
        found.addCommand("davit", Davit.commandLine());
        JsonNode schema =
                JsonMapper.shared()
                        .readTree(Files.readString(tree.resolve("docs/davit-v1.schema.json")));
        found.addSpecFields("", schema, schema);
        ROW.matcher(Files.readString(tree.resolve("docs/reference/controller.md")))
                .results()
                .forEach(row -> found.items.add("configuration " + row.group(1)));
        ROW.matcher(Files.readString(tree.resolve("docs/metrics.md")))
                .results()
                .filter(row -> row.group(1).startsWith("davit_"))
                .forEach(row -> found.addMetric(row.group(1), row.group(2)));
        ALERT.matcher(Files.readString(tree.resolve("install/monitoring/davit-alerts.yml")))
                .results()
                .forEach(alert -> found.items.add("alert " + alert.group(1)));
        return found.items;
    }

    private void addCommand(String name, CommandLine command) {
        var spec = command.getCommandSpec();
        items.add("command " + name);
        for (var option : spec.options()) {
            for (String flag : option.names()) {
                items.add(
                        "option " + name + " " + flag + (option.arity().min() > 0 ? " VALUE" : ""));
            }
        }
        spec.positionalParameters()
                .forEach(it -> items.add("argument " + name + " " + it.index().min()));
        spec.usageMessage()
                .exitCodeList()
                .keySet()
                .forEach(code -> items.add("exit-code " + name + " " + code.strip()));
        command.getSubcommands().forEach((word, below) -> addCommand(name + " " + word, below));
    }

    private void addSpecFields(String path, JsonNode node, JsonNode schema) {
        if (node.has("$ref")) {
            addSpecFields(path, schema.at(node.path("$ref").asString().substring(1)), schema);
        }
        node.path("enum").forEach(value -> items.add("spec " + path + " = " + value));
        for (var field : node.path("properties").properties()) {
            items.add("spec " + path + "." + field.getKey());
            addSpecFields(path + "." + field.getKey(), field.getValue(), schema);
        }
        for (String container : List.of("items", "additionalProperties")) {
            if (node.path(container).isObject()) {
                addSpecFields(path + "[]", node.path(container), schema);
            }
        }
        for (String choice : List.of("oneOf", "anyOf", "allOf")) {
            node.path(choice).forEach(form -> addSpecFields(path, form, schema));
        }
    }

    private void addMetric(String name, String labels) {
        items.add("metric " + name);
        QUOTED.matcher(labels)
                .results()
                .forEach(it -> items.add("metric " + name + " " + it.group(1)));
    }
}
