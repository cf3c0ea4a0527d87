package io.davit.cli.view;

import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.Removal;
import java.util.List;
import java.util.function.Function;

/**
 * Renders the tables of a plan. Each table starts with an empty line and a heading, and is empty if
 * it has no rows.
 *
 * @param complete whether long tables keep all their rows
 */
record PlanTables(Plan plan, boolean complete) {

    private static final int MOST_ROWS = 8;
    private static final int ROWS_IF_SHORTENED = 3;

    String specChanges() {
        return table(
                "Spec changes",
                List.of(),
                plan.getChangesList(),
                it ->
                        List.of(
                                it.getPath(),
                                it.getOldValue()
                                        + " → "
                                        + (it.getNewValue().isEmpty()
                                                ? "(removed)"
                                                : it.getNewValue())));
    }

    String bindings() {
        return table(
                "New hosts (compare each fingerprint with `davit-agent fingerprint` on the host)",
                List.of(),
                plan.getNewBindingsList(),
                it ->
                        List.of(
                                it.getHost(),
                                it.getAddress(),
                                it.getHostId(),
                                it.getFingerprintWords()));
    }

    String removals() {
        return removals(false, "Hosts that will be removed")
                + removals(
                        true,
                        "Nodes that will be drained and deleted; their hosts stay in the cluster");
    }

    private String removals(boolean hostStays, String heading) {
        return table(
                heading,
                List.of(),
                plan.getRemovalsList().stream().filter(it -> it.getStays() == hostStays).toList(),
                it ->
                        List.of(
                                it.getHost(),
                                String.join(", ", it.getRolesList()),
                                "id " + it.getHostId(),
                                (it.getNodeUid().isEmpty() ? "" : "node uid " + it.getNodeUid())
                                        + forced(it)));
    }

    private static String forced(Removal removal) {
        if (!removal.getUnreachable()) {
            return "";
        }
        return removal.getRolesList().equals(List.of("worker"))
                ? "  (offline, force-removed; wiped if it reconnects)"
                : "  (offline, force-removed)";
    }

    String volumes() {
        return volumes("erased", "Volumes that will be ERASED")
                + volumes(
                        "deleted-with-pod",
                        "Ephemeral volumes that Kubernetes deletes with their Pods")
                + volumes(
                        "kept",
                        "Volumes that stay on their hosts' disks (Pods cannot use them while the"
                                + " host is not a node)");
    }

    private String volumes(String fate, String heading) {
        var volumes = plan.getVolumesList().stream().filter(it -> it.getFate().equals(fate));
        return table(heading, VolumesText.COLUMNS, volumes.toList(), VolumesText::cells);
    }

    private <T> String table(
            String heading,
            List<String> columnNames,
            List<T> rows,
            Function<T, List<String>> cells) {
        if (rows.isEmpty()) {
            return "";
        }
        int shown = complete || rows.size() <= MOST_ROWS ? rows.size() : ROWS_IF_SHORTENED;
        var columns = new Columns("  ");
        if (!columnNames.isEmpty()) {
            columns.row(columnNames.toArray(String[]::new));
        }
        rows.subList(0, shown).forEach(row -> columns.row(cells.apply(row).toArray(String[]::new)));
        String more = "  and %d more (--verbose lists all)\n".formatted(rows.size() - shown);
        return "\n" + heading + "\n" + columns + (shown < rows.size() ? more : "");
    }
}
