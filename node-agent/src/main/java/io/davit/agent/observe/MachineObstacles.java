package io.davit.agent.observe;

import io.davit.agent.profile.Profile;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What of the machine itself would end a role's programs at their start: file systems on which
 * nothing can be run, and controllers of cgroups that the kernel was booted without.
 */
final class MachineObstacles {

    private static final String MOUNTS = "/proc/self/mounts";
    private static final String CGROUPS = "/sys/fs/cgroup/";

    /** K3s asks for these three of cgroup v2, and for memory alone of v1 (pkg/cgroups). */
    private static final List<String> CONTROLLERS = List.of("cpuset", "cpu", "memory");

    private static final Pattern SPACE = Pattern.compile("\\s+");

    private MachineObstacles() {}

    static List<Obstacle> of(Profile profile, ReadOnlyHost host) throws IOException {
        var found = new ArrayList<Obstacle>();
        boolean k3s = profile.artifact("k3s").isPresent();
        if (!profile.artifacts().isEmpty()) {
            noexec(PlacedArtifact.DIRECTORY, host).ifPresent(found::add);
        }
        if (k3s) {
            // k3s unpacks its own programs there, and containers run from there
            noexec("/var/lib/rancher", host).ifPresent(found::add);
            cgroups(host).ifPresent(found::add);
        }
        return found;
    }

    private static Optional<Obstacle> noexec(String directory, ReadOnlyHost host)
            throws IOException {
        String nearest = "";
        boolean closed = false;
        for (String line : text(MOUNTS, host).lines().toList()) {
            String[] fields = SPACE.split(line, -1);
            if (fields.length > 3 && holds(fields[1], directory) && holds(nearest, fields[1])) {
                nearest = fields[1]; // of two on one place the later one is seen
                closed = List.of(fields[3].split(",", -1)).contains("noexec");
            }
        }
        return closed
                ? Optional.of(
                        obstacle(
                                ObstacleKind.OBSTACLE_KIND_NOEXEC,
                                directory,
                                "%s is mounted noexec, but programs must run from %s"
                                        .formatted(nearest, directory),
                                "run `mount -o remount,exec %1$s` and remove noexec from /etc/fstab, or mount a separate file system at %2$s"
                                        .formatted(nearest, directory)))
                : Optional.empty();
    }

    private static boolean holds(String top, String path) {
        return top.isEmpty() || top.equals("/") || path.equals(top) || path.startsWith(top + "/");
    }

    private static Optional<Obstacle> cgroups(ReadOnlyHost host) throws IOException {
        List<String> missing;
        if (host.status(CGROUPS + "cgroup.controllers").isPresent()) {
            var there =
                    List.of(SPACE.split(text(CGROUPS + "cgroup.controllers", host).strip(), -1));
            missing = CONTROLLERS.stream().filter(name -> !there.contains(name)).toList();
        } else {
            boolean off =
                    host.status(CGROUPS + "cpu").isPresent()
                            && host.status(CGROUPS + "memory/cgroup.procs").isEmpty();
            missing = off ? List.of("memory") : List.of();
        }
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        var words = new ArrayList<String>();
        missing.forEach(name -> words.add("cgroup_enable=" + name));
        if (missing.contains("memory")) {
            words.add("cgroup_memory=1");
        }
        return Optional.of(
                obstacle(
                        ObstacleKind.OBSTACLE_KIND_CGROUPS,
                        String.join(" ", missing),
                        "the kernel runs without the cgroup controller %s, so K3s cannot start"
                                .formatted(String.join(", ", missing)),
                        "add \"%s\" to %s, and reboot"
                                .formatted(String.join(" ", words), commandLine(host))));
    }

    /** Where the kernel's command line is written; Raspberry Pis are told apart by that file. */
    private static String commandLine(ReadOnlyHost host) throws IOException {
        for (String file : List.of("/boot/firmware/cmdline.txt", "/boot/cmdline.txt")) {
            if (host.status(file).isPresent()) {
                return "the kernel command line in " + file;
            }
        }
        return "GRUB_CMDLINE_LINUX in /etc/default/grub, run update-grub";
    }

    private static String text(String file, ReadOnlyHost host) throws IOException {
        return host.status(file).isEmpty()
                ? ""
                : new String(host.read(file, 4 << 20), StandardCharsets.UTF_8);
    }

    private static Obstacle obstacle(ObstacleKind kind, String what, String why, String remedy) {
        return Obstacle.newBuilder()
                .setKind(kind)
                .setWhat(what)
                .setWhy(why)
                .setRemedy(remedy)
                .build();
    }
}
