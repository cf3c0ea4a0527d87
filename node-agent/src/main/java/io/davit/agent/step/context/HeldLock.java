package io.davit.agent.step.context;

import io.davit.agent.system.Finished;
import io.davit.agent.system.Printable;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A program ended at once since another one has a lock that it needs, and said so. In the first
 * minutes of a machine these are apt-daily, unattended-upgrades and cloud-init.
 *
 * <p>The words are those of apt (GetLock in apt-pkg/contrib/fileutl.cc), dpkg (lib/dpkg/file.c),
 * shadow's useradd (lib/commonio.c) and iptables (iptables/xshared.c).
 */
final class HeldLock {

    private static final Pattern WORDS =
            Pattern.compile(
                    """
                    Could not get lock (?<apt>\\S+?)(?:\\. It is held by (?<holder>process \\d+(?: \\([^)\\n]*\\))?)\
                    | - open \\(11: )\
                    |(?<dpkg>dpkg \\w+ lock) was locked by another (?<pid>process with pid \\d+)\
                    |cannot lock (?<shadow>/etc/\\w+); try again later\
                    |holding the (?<filter>xtables lock)\
                    """);

    private HeldLock() {}

    /** Which lock, and who has it as far as that was said; empty if it ended for another reason. */
    static Optional<String> in(Finished finished) {
        Matcher found = WORDS.matcher(finished.stdout() + "\n" + finished.stderr());
        if (finished.ok() || !found.find()) {
            return Optional.empty();
        }
        String lock = first(found, "apt", "dpkg", "shadow", "filter").orElseThrow();
        String holder = first(found, "holder", "pid").orElse("another program");
        return Optional.of(Printable.line(lock + " is held by " + holder, 200));
    }

    private static Optional<String> first(Matcher found, String... groups) {
        for (String group : groups) {
            if (found.group(group) != null) {
                return Optional.of(found.group(group));
            }
        }
        return Optional.empty();
    }
}
