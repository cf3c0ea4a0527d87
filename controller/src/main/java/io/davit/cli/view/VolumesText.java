package io.davit.cli.view;

import static io.davit.cli.view.Words.orDash;

import io.davit.proto.operator.v1.LocalVolume;
import java.util.List;
import java.util.Locale;

/** Renders a local volume as a table row. */
final class VolumesText {

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    static final List<String> COLUMNS =
            List.of("HOST", "VOLUME", "CLAIM", "RECLAIM", "CAPACITY", "USED", "PATH");

    private VolumesText() {}

    static List<String> cells(LocalVolume volume) {
        return List.of(
                volume.getHost(),
                orDash(volume.getName()),
                orDash(volume.getClaim()),
                orDash(volume.getReclaimPolicy()),
                orDash(volume.getCapacity()),
                used(volume),
                volume.getPath());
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
