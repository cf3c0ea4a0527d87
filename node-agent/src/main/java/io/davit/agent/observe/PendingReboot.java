package io.davit.agent.observe;

import io.davit.agent.system.FileView;
import io.davit.agent.system.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * What was installed on a host and counts only once it has booted anew.
 *
 * <ul>
 *   <li>Packages of Debian and Ubuntu say so in a file below /run, which goes with the boot (Debian
 *       policy, section 9.12).
 *   <li>A kernel whose modules are gone loads none any more: an upgrade has taken its package away.
 *       A host without any kernel of its own, a container, never has this.
 * </ul>
 */
final class PendingReboot {

    private static final String REQUIRED = "/run/reboot-required";
    private static final String MODULES = "/usr/lib/modules";
    private static final int MOST_PACKAGES = 8;
    private static final int LIMIT = 64 * 1024;

    private final FileView files;

    PendingReboot(FileView files) {
        this.files = files;
    }

    /**
     * The causes, a few words each; none if no boot is owed, or nobody can tell.
     *
     * @param kernel that runs: "6.1.0-28-amd64"
     */
    List<String> causes(String kernel) {
        var causes = new ArrayList<String>();
        try {
            if (files.status(REQUIRED).isPresent()) {
                var packages = packages();
                causes.addAll(packages.isEmpty() ? List.of(REQUIRED + " exists") : few(packages));
            }
            var modules = files.list(MODULES);
            if (!kernel.isEmpty() && !modules.isEmpty() && !modules.contains(kernel)) {
                causes.add(
                        "the modules of the running kernel %s have been removed".formatted(kernel));
            }
        } catch (IOException e) {
            // what was found counts
        }
        return causes;
    }

    private static List<String> few(List<String> packages) {
        if (packages.size() <= MOST_PACKAGES) {
            return packages;
        }
        var shown = new ArrayList<>(packages.subList(0, MOST_PACKAGES - 1));
        shown.add("%d more packages".formatted(packages.size() - shown.size()));
        return shown;
    }

    private List<String> packages() throws IOException {
        String file = REQUIRED + ".pkgs";
        return files.status(file).isEmpty()
                ? List.of()
                : new String(files.read(file, LIMIT), StandardCharsets.UTF_8)
                        .lines()
                        .map(line -> Printable.line(line.strip(), 100))
                        .filter(line -> !line.isEmpty())
                        .distinct()
                        .toList();
    }
}
