package io.davit.cli.view;

import io.davit.proto.operator.v1.BindingView;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlannedStep;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Renders what a plan creates, changes, restarts and removes: one row per action and role. */
final class PlanActions {

    private static final int MOST_CHANGES = 2;
    private static final String CLUSTER = "cluster";
    private static final List<String> ROLE_ORDER =
            List.of(CLUSTER, "etcd", "load-balancer", "control-plane", "worker", "node", "host");

    /** Kinds of steps that leave a lasting change. Other steps wait, check or record. */
    private static final Set<String> CHANGING_KINDS =
            Set.of(
                    "EnsureArtifact",
                    "EnsurePackage",
                    "EnsureHeldPackage",
                    "EnsureCertificate",
                    "WriteFile",
                    "EnsureService",
                    "PrepareRole",
                    "EnsureBlob",
                    "EnsureAddon",
                    "RotateAgentToken",
                    "RotateServerCredentials");

    private static final Set<String> CHANGING_ACTIONS =
            Set.of(
                    "node-label",
                    "downgrade-enable",
                    "downgrade-cancel",
                    "disarm-nospace",
                    "refuse-earlier-tokens");

    private enum Action {
        CREATE("+ Create"),
        START("+ Start"),
        CHANGE("~ Change"),
        RESTART("! Restart"),
        REBUILD("! Rebuild"),
        REBOOT("! Reboot"),
        STOP("! Stop"),
        REMOVE("- Remove");

        private final String label;

        Action(String label) {
            this.label = label;
        }
    }

    private record Row(Set<String> hosts, Set<String> changes) {}

    private final Map<Action, Map<String, Row>> rows = new EnumMap<>(Action.class);

    private PlanActions() {}

    /** Returns the table; empty if the plan only waits and checks. */
    static String of(Plan plan) {
        var actions = new PlanActions();
        Set<String> newHosts =
                plan.getNewBindingsList().stream()
                        .map(BindingView::getHost)
                        .collect(Collectors.toSet());
        for (List<PlannedStep> steps : Steps.byHostAndRole(plan.getStepsList())) {
            actions.classify(steps, newHosts.contains(steps.getFirst().getHost()));
        }
        for (BindingView binding : plan.getNewBindingsList()) {
            // The worker role of a server has no steps of its own.
            if (actions.createsServer(binding.getHost())
                    && roles(binding, plan).contains("worker")) {
                actions.row(Action.CREATE, "worker").hosts().add(binding.getHost());
            }
        }
        for (var removal : plan.getRemovalsList()) {
            for (String role : removal.getRolesList()) {
                actions.row(Action.REMOVE, role).hosts().add(removal.getHost());
            }
        }
        return actions.table(plan.getCluster());
    }

    /** Classifies the steps of one role on one host. */
    private void classify(List<PlannedStep> steps, boolean newHost) {
        String host = steps.getFirst().getHost();
        String role = host.isEmpty() ? CLUSTER : Steps.role(steps.getFirst());
        boolean starts = any(steps, service("start"));
        boolean stops = any(steps, service("stop"));
        boolean isNew = newHost || any(steps, kind("PrepareRole").or(kind("MarkJoined")));
        if (any(steps, kind("RunAction").and(step -> step.getWhat().equals("set-aside")))) {
            row(Action.REBUILD, role).hosts().add(host);
            return;
        }
        if (any(steps, kind("MakeMaterial")) || (starts && isNew)) {
            row(Action.CREATE, role).hosts().add(host);
            return;
        }
        if (any(steps, kind("RemoveRole").or(kind("EndCluster")))) {
            row(Action.REMOVE, role).hosts().add(host);
            return;
        }
        if (any(steps, service("restart")) || (starts && stops)) {
            row(Action.RESTART, role).hosts().add(host);
        } else if (starts || stops) {
            row(starts ? Action.START : Action.STOP, role).hosts().add(host);
        }
        if (any(steps, kind("Reboot"))) {
            row(Action.REBOOT, role).hosts().add(host);
        }
        for (PlannedStep step : steps) {
            // The labels of a new node are part of its creation.
            if (changes(step) && !newHost) {
                var row = row(Action.CHANGE, role);
                row.hosts().add(host);
                row.changes().add(Steps.title(step).replace(" of node " + host, ""));
            }
        }
    }

    /** Returns a new host's roles. Only previews name them; a replacement keeps the old roles. */
    private static List<String> roles(BindingView binding, Plan plan) {
        if (binding.getRolesCount() > 0) {
            return binding.getRolesList();
        }
        return plan.getRemovalsList().stream()
                .filter(removal -> removal.getHost().equals(binding.getHost()))
                .flatMap(removal -> removal.getRolesList().stream())
                .toList();
    }

    private boolean createsServer(String host) {
        Row servers = rows.getOrDefault(Action.CREATE, Map.of()).get("control-plane");
        return servers != null && servers.hosts().contains(host);
    }

    private static boolean changes(PlannedStep step) {
        if (service("start").or(service("restart")).or(service("stop")).test(step)) {
            return false;
        }
        return CHANGING_KINDS.contains(step.getKind())
                || (step.getKind().equals("RunAction")
                        && CHANGING_ACTIONS.contains(step.getWhat()));
    }

    private static boolean any(List<PlannedStep> steps, Predicate<PlannedStep> test) {
        return steps.stream().anyMatch(test);
    }

    private static Predicate<PlannedStep> kind(String kind) {
        return step -> step.getKind().equals(kind);
    }

    private static Predicate<PlannedStep> service(String effect) {
        return kind("EnsureService").and(step -> step.getEffect().equals(effect));
    }

    private Row row(Action action, String role) {
        Comparator<String> order = Comparator.comparingInt(ROLE_ORDER::indexOf);
        return rows.computeIfAbsent(
                        action, _ -> new TreeMap<>(order.thenComparing(Comparator.naturalOrder())))
                .computeIfAbsent(role, _ -> new Row(new LinkedHashSet<>(), new LinkedHashSet<>()));
    }

    private String table(String cluster) {
        var columns = new Columns("");
        rows.forEach((action, byRole) -> {
            String label = action.label;
            for (var entry : byRole.entrySet()) {
                Row row = entry.getValue();
                boolean whole = entry.getKey().equals(CLUSTER);
                String noun = Words.hostWithRole(entry.getKey());
                int more = row.changes().size() - MOST_CHANGES;
                String changes =
                        Words.first(row.changes(), MOST_CHANGES)
                                + (more <= 0 ? "" : more == 1 ? " step" : " steps");
                columns.row(
                        label,
                        whole ? CLUSTER : Words.count(row.hosts().size(), noun),
                        (whole ? cluster : Words.names(row.hosts()))
                                + (changes.isEmpty() ? "" : ": " + changes));
                label = "";
            }
        });
        return columns.toString();
    }
}
