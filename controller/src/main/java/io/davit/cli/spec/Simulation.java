package io.davit.cli.spec;

import com.google.protobuf.ListValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.view.PlanText;
import io.davit.common.K3sKeys;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.OfflineVersions;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.spec.Survival;
import io.davit.controller.server.api.PlanMessages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Loses hosts of a spec, and tells what is left. */
final class Simulation {

    private Simulation() {}

    /**
     * @param lost by name, all at once; empty: each host alone
     */
    static int run(SpecFile file, List<String> lost, Output out) {
        var spec = spec(file);
        var unknown = lost.stream().filter(name -> spec.host(name).isEmpty()).findFirst();
        if (unknown.isPresent()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot simulate the loss of "
                            + unknown.get()
                            + ": the spec has no host with this name",
                    "use one of "
                            + spec.hosts().stream()
                                    .map(HostSpec::name)
                                    .collect(Collectors.joining(", ")));
        }
        var losses =
                lost.isEmpty()
                        ? Survival.withoutEach(spec)
                        : List.of(Survival.without(spec, Set.copyOf(lost)));
        out.show(
                json(losses),
                () -> {
                    if (lost.isEmpty()) {
                        eachAlone(spec, losses, out);
                    } else {
                        together(losses.getFirst(), out);
                    }
                });
        return losses.stream().allMatch(it -> it.stopped().isEmpty())
                ? ExitCode.OK
                : ExitCode.FAILED;
    }

    private static ClusterSpec spec(SpecFile file) {
        var read =
                new SpecReader(K3sKeys.standard()).read(file.readComplete(), new OfflineVersions());
        if (!read.problems().isEmpty() || read.spec().isEmpty()) {
            var problems = PlanMessages.problems(file.shown(), read.problems());
            throw new CliException(
                    ExitCode.FAILED,
                    PlanText.problems(problems).stripTrailing(),
                    "fix the spec, then check it with davit spec validate -f " + file.name());
        }
        return read.spec().get().cluster();
    }

    private static void eachAlone(ClusterSpec spec, List<Survival> losses, Output out) {
        var rows = new ArrayList<List<String>>();
        for (int i = 0; i < losses.size(); i++) {
            HostSpec host = spec.hosts().get(i);
            String roles = host.roles().stream().map(Role::text).collect(Collectors.joining(", "));
            rows.add(List.of(host.name(), roles, said(losses.get(i))));
        }
        out.table(List.of("HOST", "ROLES", "IF IT FAILS"), rows);
    }

    private static String said(Survival survival) {
        return survival.stopped().isEmpty()
                ? "everything keeps working"
                : survival.stopped().stream()
                        .map(part -> "no %s (%s)".formatted(part.name(), part.why()))
                        .collect(Collectors.joining("; "));
    }

    private static void together(Survival survival, Output out) {
        out.table(
                List.of("PART", "WITHOUT " + String.join(",", survival.lost()), "REASON"),
                survival.parts().stream()
                        .map(part ->
                                List.of(part.name(), part.serves() ? "works" : "stops", part.why()))
                        .toList());
        if (!survival.stopped().isEmpty()) {
            out.line(
                    "Running Pods keep running. While the API is unavailable, Kubernetes does not"
                            + " reschedule the Pods of failed nodes.");
        }
    }

    /** {"lost": [{"hosts": ["e1"], "parts": [{"name": "etcd", "serves": true, "why": "…"}]}]} */
    private static Struct json(List<Survival> losses) {
        var all =
                losses.stream()
                        .sorted(Comparator.comparing(it -> it.lost().first()))
                        .map(it ->
                                Map.of(
                                        "hosts",
                                        it.lost(),
                                        "parts",
                                        it.parts().stream()
                                                .map(part ->
                                                        Map.of(
                                                                "name",
                                                                part.name(),
                                                                "serves",
                                                                part.serves(),
                                                                "why",
                                                                part.why()))
                                                .toList()))
                        .toList();
        return value(Map.of("lost", all)).getStructValue();
    }

    private static Value value(Object it) {
        var value = Value.newBuilder();
        switch (it) {
            case Map<?, ?> fields -> {
                var struct = Struct.newBuilder();
                fields.forEach((name, field) -> struct.putFields(name.toString(), value(field)));
                value.setStructValue(struct);
            }
            case Collection<?> items -> {
                var list = ListValue.newBuilder();
                items.forEach(item -> list.addValues(value(item)));
                value.setListValue(list);
            }
            case Boolean yes -> value.setBoolValue(yes);
            default -> value.setStringValue(it.toString());
        }
        return value.build();
    }
}
