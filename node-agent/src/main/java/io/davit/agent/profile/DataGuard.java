package io.davit.agent.profile;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The unit settings that keep etcd and K3s from starting before their data is mounted.
 *
 * <p>systemd does not retry a start that fails on {@code Assert…=}, {@code Requires=} or {@code
 * RequiresMountsFor=}. So a unit only wants its mounts, and checks its data in {@code
 * ExecStartPre=}. {@code Restart=} covers that check, and each retry starts the wanted mounts
 * again.
 *
 * @see <a href="https://github.com/Azure/aks-engine/issues/3807">RequiresMountsFor= and
 *     cloud-init</a>
 */
public final class DataGuard {

    /** Every K3s server and agent has this directory. The k3s command line does not create it. */
    public static final String K3S_MARKER = "/var/lib/rancher/k3s/agent";

    private static final String CHECK = "ExecStartPre=/bin/sh -c 'test -d ";

    private DataGuard() {}

    /**
     * Returns the [Unit] lines that wait for disks at these paths, also with {@code nofail}.
     * systemd ignores a wanted mount unit that does not exist.
     */
    static String mounts(String... paths) {
        String units =
                Stream.of(paths)
                        .map(path -> path.substring(1).replace('/', '-') + ".mount")
                        .collect(Collectors.joining(" "));
        return "Wants=" + units + "\nAfter=" + units + "\n";
    }

    /** Returns the [Service] line that fails the start while a directory is missing. */
    static String directory(String path, String service) {
        return CHECK
                + path
                + orFail("the %s data is missing: %s does not exist".formatted(service, path));
    }

    /** Returns the [Service] line that fails the start on an empty, unmounted fstab entry. */
    static String fstabEntry(String path, String service) {
        return "ExecStartPre=/bin/sh -c '! findmnt --fstab --mountpoint "
                + path
                + " >/dev/null || mountpoint -q %1$s || ls -A %1$s | grep -q .".formatted(path)
                + orFail(
                        "the %s data is missing: %s is in /etc/fstab but is not mounted"
                                .formatted(service, path));
    }

    private static String orFail(String message) {
        return " || { echo \"" + message + "\" >&2; exit 1; }'\n";
    }

    /** Returns the directory without which a unit with this text does not start. */
    public static Optional<String> requiredDirectory(String unitText) {
        return unitText.lines()
                .filter(line -> line.startsWith(CHECK))
                .map(line -> line.substring(CHECK.length(), line.indexOf(' ', CHECK.length())))
                .findFirst();
    }
}
