package io.davit.cli.view;

import io.davit.proto.operator.v1.LocalVolume;
import java.util.List;
import java.util.Locale;

/** Renders the local volumes of a plan: one table for each thing that can happen to them. */
final class VolumesText {

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private VolumesText() {}

    /** Returns the tables, each after an empty line; empty if there are no volumes. */
    static String of(List<LocalVolume> volumes) {
        return table(volumes, "erased", "Volumes that will be ERASED")
                + table(
                        volumes,
                        "deleted-with-pod",
                        "Ephemeral volumes that Kubernetes deletes with their Pods")
                + table(
                        volumes,
                        "kept",
                        "Volumes that stay on their hosts' disks (Pods cannot use them while the"
                                + " host is not a node)");
    }

    private static String table(List<LocalVolume> volumes, String fate, String heading) {
        var rows = volumes.stream().filter(it -> it.getFate().equals(fate)).toList();
        if (rows.isEmpty()) {
            return "";
        }
        var columns = new Columns("  ");
        columns.row("HOST", "VOLUME", "CLAIM", "RECLAIM", "CAPACITY", "USED", "PATH");
        for (LocalVolume volume : rows) {
            columns.row(
                    volume.getHost(),
                    orDash(volume.getName()),
                    orDash(volume.getClaim()),
                    orDash(volume.getReclaimPolicy()),
                    orDash(volume.getCapacity()),
                    used(volume),
                    volume.getPath());
        }
        return "\n" + heading + "\n" + columns;
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private static String used(LocalVolume volume) {
        if (!volume.hasUsedBytes()) {
            return "-";
        }
        return (volume.getUsedIsPartial() ? "at least " : "") + size(volume.getUsedBytes());
    }

    private static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        double amount = bytes / 1024.0;
        int unit = 0;
        while (amount >= 1024 && unit < UNITS.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %s", amount, UNITS.get(unit));
    }
}
