package io.davit.agent.step.os;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Removes the iptables rules of Kubernetes and its network plugins, and keeps all others.
 *
 * <p>kube-proxy writes the rules of every Service on every node, so a rule set can be larger than
 * the agent's memory. It is therefore filtered line by line, from file to file. ISO 8859-1
 * preserves every byte of the remaining rules.
 */
final class PacketFilterRemoval {

    private final List<String> markers;
    private final StepContext work;

    /**
     * Creates the removal.
     *
     * @param markers lower-case text that identifies a chain or rule to remove
     */
    PacketFilterRemoval(List<String> markers, StepContext work) {
        this.markers = markers;
        this.work = work;
    }

    /**
     * Removes the rules of one address family.
     *
     * @param directory the directory that contains the family's programs
     * @param family "iptables" or "ip6tables"
     */
    void run(String directory, String family) throws StepEnded, IOException, InterruptedException {
        Path saved = work.stateDirectory().resolve(family + ".saved");
        Path kept = work.stateDirectory().resolve(family + ".rules");
        try {
            if (saveAndFindMarked(directory, family, saved).isEmpty()) {
                return;
            }
            filter(family, saved, kept);
            work.mustDo(
                    "remove the Pod network rules from " + family,
                    family + "-restore",
                    List.of(directory + "/" + family + "-restore", kept.toString()));
            var left = saveAndFindMarked(directory, family, saved);
            if (left.isPresent()) {
                throw StepEnded.retry(
                        Duration.ofSeconds(10),
                        "cannot remove role %s: %s rule %s reappeared after it was deleted"
                                .formatted(
                                        work.step().getRole(),
                                        family,
                                        Printable.line(left.get(), 300)));
            }
        } finally {
            Files.deleteIfExists(saved);
            Files.deleteIfExists(kept);
        }
    }

    /** Saves all rules to the file and returns the first one that must be removed. */
    private Optional<String> saveAndFindMarked(String directory, String family, Path file)
            throws StepEnded, IOException, InterruptedException {
        Files.write(file, new byte[0]);
        work.mustDo(
                "read the rules of " + family,
                family,
                List.of(directory + "/" + family + "-save", "--file", file.toString()));
        try (var lines = Files.lines(file, ISO_8859_1)) {
            return lines.filter(this::isMarked).findFirst();
        }
    }

    /** A restore replaces whole tables, so an incomplete rule set must never be restored. */
    private void filter(String family, Path from, Path to) throws StepEnded, IOException {
        int tables = 0;
        int commits = 0;
        try (var in = Files.newBufferedReader(from, ISO_8859_1);
                var out = Files.newBufferedWriter(to, ISO_8859_1)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                tables += line.startsWith("*") ? 1 : 0;
                commits += line.equals("COMMIT") ? 1 : 0;
                if (!isMarked(line)) {
                    out.write(line + "\n");
                }
            }
        }
        if (tables == 0 || tables != commits) {
            throw StepEnded.blocked(
                    "cannot remove role %s: %s-save wrote an incomplete rule set to %s"
                            .formatted(work.step().getRole(), family, from),
                    "check the free space of that file system, then apply again");
        }
    }

    private boolean isMarked(String line) {
        String lower = line.toLowerCase(Locale.ROOT);
        return !line.startsWith("#")
                && !line.startsWith("*")
                && markers.stream().anyMatch(lower::contains);
    }
}
