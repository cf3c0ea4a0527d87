package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.spec.YamlTree.Place;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@code hosts}, with every rule that needs no look at the rest of the spec. */
final class HostReader {

    private final ProblemList problems;
    private final Map<String, Place> names = new HashMap<>();
    private final Map<String, Place> addresses = new HashMap<>();
    private boolean readAllRoles = true;

    HostReader(ProblemList problems) {
        this.problems = problems;
    }

    /** The hosts that could be read at all; a broken one is a problem. */
    List<HostSpec> read(FieldReader spec) {
        var hosts = new ArrayList<HostSpec>();
        for (Found<YamlTree> item : spec.items("hosts")) {
            spec.section(item).flatMap(this::host).ifPresent(hosts::add);
        }
        if (spec.items("hosts").isEmpty()) {
            spec.required("hosts", Optional.empty());
        }
        return hosts;
    }

    private Optional<HostSpec> host(FieldReader fields) {
        var name = fields.required("name", fields.text("name")).filter(this::validName);
        var address = fields.required("address", fields.text("address")).filter(this::validAddress);
        var roles = roles(fields);
        var labels = new LabelsAndTaintsReader(problems).labels(fields.textMap("labels"));
        var taints = new LabelsAndTaintsReader(problems).taints(fields);
        fields.end();
        if (!roles.isEmpty()
                && !roles.contains(Role.CONTROL_PLANE)
                && !roles.contains(Role.WORKER)) {
            hasNoNode(fields, "labels", !labels.isEmpty());
            hasNoNode(fields, "taints", !taints.isEmpty());
        }
        if (name.isEmpty() || address.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                new HostSpec(
                        name.get().value(),
                        address.get().value(),
                        List.copyOf(roles),
                        labels,
                        taints));
    }

    private void hasNoNode(FieldReader fields, String key, boolean given) {
        if (given) {
            problems.add(
                    fields.node(key).map(YamlTree::place).orElse(fields.place()),
                    fields.path(key),
                    "no-node",
                    "only control-plane hosts and workers are nodes and can have " + key,
                    "remove the field, or give the host the role worker");
        }
    }

    private boolean validName(Found<String> name) {
        if (!Names.isLabel(name.value())) {
            problems.add(
                    name,
                    "name-grammar",
                    "host name \"" + Names.printable(name.value()) + "\" is not an RFC 1123 label",
                    name.value().contains(".")
                            ? "write only the part before the first dot; the name can differ from"
                                    + " the machine's hostname"
                            : "use at most 63 of a-z, 0-9 and -, starting and ending with a letter"
                                    + " or digit");
            return false;
        }
        return unique(names, name, "duplicate-name", "host name");
    }

    private boolean validAddress(Found<String> address) {
        if (address.value().contains(":")) {
            problems.unsupported(
                    address, "hosts with IPv6 addresses", "write the host's IPv4 address");
            return false;
        }
        if (!Cidr.isHostAddress(address.value())) {
            problems.add(
                    address,
                    "address",
                    "\"" + Names.printable(address.value()) + "\" is not an IPv4 address of a host",
                    "write the address that its agent connects from, which davit hosts shows; DNS"
                            + " names are not resolved");
            return false;
        }
        return unique(addresses, address, "duplicate-address", "address");
    }

    private boolean unique(Map<String, Place> seen, Found<String> value, String code, String what) {
        var first = seen.putIfAbsent(value.value(), value.place());
        if (first != null) {
            problems.add(
                    value,
                    code,
                    what + " " + value.value() + " is already used in line " + first.line(),
                    "use a different value for each host");
            return false;
        }
        return true;
    }

    private Set<Role> roles(FieldReader fields) {
        var roles = new LinkedHashSet<Role>();
        for (Found<String> text : roleNames(fields)) {
            var role = Role.ofSpec(text.value());
            if (role.isEmpty()) {
                var known = Arrays.stream(Role.values()).map(Role::text).toList();
                problems.add(
                        text,
                        "unknown-role",
                        "unknown role \"%s\"%s"
                                .formatted(
                                        Names.printable(text.value()),
                                        Nearest.hint(text.value(), known)),
                        "one of " + String.join(", ", known));
            } else if (!roles.add(role.get())) {
                problems.add(
                        text,
                        "duplicate-role",
                        "role " + role.get() + " is given twice",
                        "keep one of them");
            }
        }
        boolean none =
                fields.node("roles")
                        .map(node ->
                                node instanceof YamlTree.Items items && items.nodes().isEmpty())
                        .orElse(true);
        if (none) {
            problems.add(
                    fields.place(),
                    fields.path("roles"),
                    "no-roles",
                    "the host has no role",
                    "add a role, or remove the host");
        }
        readAllRoles &= !problems.hasAt(fields.path("roles"));
        return roles;
    }

    /** Splits "etcd, server" and k0sctl's "controller+worker" into their names. */
    private static List<Found<String>> roleNames(FieldReader fields) {
        return fields.texts("roles").stream()
                .flatMap(text ->
                        Arrays.stream(text.value().split("[,+]", -1))
                                .map(name -> new Found<>(name.strip(), text.place(), text.path())))
                .toList();
    }

    /** Returns whether the roles of every host were valid. */
    boolean readAllRoles() {
        return readAllRoles;
    }
}
