package io.davit.agent.step.os;

import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Finished;
import io.davit.agent.system.Printable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * apt-get for one package, on machines as they are.
 *
 * <ol>
 *   <li>The index is read. A source that cannot be read (a vendor's that is gone, one whose key has
 *       ended) is told and passed over: the package may be in the others, or in the lists that are
 *       there.
 *   <li>The package is installed. What an earlier installation left half-way, since power was lost,
 *       is brought to its end first, in the way that apt itself asks for.
 * </ol>
 *
 * <p>Locks of other programs are waited for ({@link StepContext#patiently}).
 */
public final class AptGet {

    private static final Pattern ERROR =
            Pattern.compile(
                    "(?m)^(?:E: |Error: |dpkg: error |dpkg \\(subprocess\\): )(?!Sub-process).*$");
    private static final Pattern UNREAD =
            Pattern.compile(
                    "(?m)^(?:E: (?!Some index files)|W: (?=Failed to fetch|GPG error|An error"
                            + " occurred)).*$");

    /** The prompt about a changed configuration file: what people wrote stays. */
    private static final List<String> KEEP = List.of("--force-confdef", "--force-confold");

    /** What apt asks for in its refusal, and what is then run. */
    private record Repair(Pattern asked, String what, List<String> argv) {}

    private final StepContext work;
    private final List<String> options;
    private final boolean ownSource;

    private AptGet(StepContext work, List<String> options, boolean ownSource) {
        this.work = work;
        this.options = options;
        this.ownSource = ownSource;
    }

    /** With the sources of the host. */
    public static AptGet ofHost(StepContext work) {
        return new AptGet(work, List.of(), false);
    }

    /**
     * With one source that Davit made, and that must be whole.
     *
     * @param options that point apt at it
     */
    public static AptGet of(List<String> options, StepContext work) {
        return new AptGet(work, options, true);
    }

    /**
     * Reads the index and installs.
     *
     * @param name with {@code =version} if it is to be that one
     * @return which source was passed over; empty if all could be read
     */
    public Optional<String> install(String name)
            throws StepEnded, IOException, InterruptedException {
        work.progress("reading the package index");
        Optional<String> unread = update();
        unread.ifPresent(it -> work.progress("skipping an apt source: " + it));
        work.progress("installing " + name);
        Finished finished = tryInstall(name);
        for (Repair repair : repairs()) {
            if (!finished.ok() && repair.asked().matcher(finished.stdout()).find()) {
                work.progress(
                        "finishing an interrupted package installation: "
                                + String.join(" ", repair.argv()));
                // what it cannot mend, apt says once more
                work.patiently("finish the interrupted installation", repair.what(), repair.argv());
                finished = tryInstall(name);
            }
        }
        if (!finished.ok()) {
            throw StepEnded.failed(
                    "cannot install %s: %s%s"
                            .formatted(
                                    name,
                                    said(ERROR, finished).orElse(finished.cause()),
                                    unread.map(it -> "; apt skipped a source: " + it).orElse("")),
                    lastLines(finished));
        }
        return unread;
    }

    private Optional<String> update() throws StepEnded, IOException, InterruptedException {
        String doing = "read the package index";
        Finished finished = work.patiently(doing, "apt-update", aptGet(List.of("update")));
        if (ownSource && !finished.ok()) {
            throw StepEnded.failed(
                    "cannot %s: %s"
                            .formatted(doing, said(ERROR, finished).orElse(finished.cause())));
        }
        return said(UNREAD, finished)
                .or(() -> finished.ok() ? Optional.empty() : Optional.of(finished.cause()));
    }

    private Finished tryInstall(String name) throws StepEnded, IOException, InterruptedException {
        var arguments = new ArrayList<String>();
        if (!ownSource) {
            arguments.add("--allow-downgrades");
        }
        arguments.addAll(List.of("install", "--", name));
        return work.patiently("install " + name, "apt-install", aptGet(changing(arguments)));
    }

    /** In the order in which apt asks for them. */
    private List<Repair> repairs() {
        var configure = new ArrayList<>(List.of("dpkg"));
        configure.addAll(KEEP);
        configure.addAll(List.of("--configure", "-a"));
        return List.of(
                new Repair(Pattern.compile("dpkg --configure -a"), "dpkg-configure", configure),
                new Repair(
                        Pattern.compile("--fix-broken install|apt-get -f install"),
                        "apt-fix-broken",
                        // nothing of a host's owner goes for the sake of ours
                        aptGet(changing(List.of("--no-remove", "--fix-broken", "install")))));
    }

    private static List<String> changing(List<String> arguments) {
        var all = new ArrayList<>(List.of("--yes", "--no-install-recommends"));
        KEEP.forEach(it -> all.add("--option=Dpkg::Options::=" + it));
        all.addAll(arguments);
        return all;
    }

    private List<String> aptGet(List<String> arguments) {
        var argv = new ArrayList<>(List.of("apt-get", "--quiet"));
        argv.addAll(options);
        argv.addAll(arguments);
        return argv;
    }

    private static Optional<String> said(Pattern words, Finished finished) {
        Matcher found = words.matcher(finished.stdout());
        return found.find()
                ? Optional.of(Printable.line(found.group().strip(), 300))
                : Optional.empty();
    }

    private static List<String> lastLines(Finished finished) {
        List<String> lines =
                finished.stdout().lines().map(line -> Printable.line(line, 300)).toList();
        return lines.subList(Math.max(0, lines.size() - 20), lines.size());
    }
}
