package io.davit.agent.step.os;

import io.davit.agent.system.FileStatus;
import io.davit.agent.system.FileView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the processes of cgroups, with cgroup v2, v1 and the hybrid layout.
 *
 * <p>Descendants count wherever they are. A container is a child of its shim, and the shim is in
 * the cgroup of the K3s unit, so containers are also found when the kubelet has a custom {@code
 * cgroup-root}.
 *
 * @see <a href="https://man7.org/linux/man-pages/man7/cgroups.7.html">cgroups(7)</a>
 */
final class CgroupProcesses {

    private static final String ROOT = "/sys/fs/cgroup";

    /** Enough for the 4,194,304 process IDs that Linux can have. */
    private static final int PROCS_BYTES = 32 << 20;

    private static final int STAT_BYTES = 4096;
    private static final Pattern PID = Pattern.compile("[1-9][0-9]{0,9}");

    /** "811 (name) S 1 ...", where the name may contain any character. */
    private static final Pattern PARENT = Pattern.compile("(?s).*\\) \\S (\\d+) .*");

    private final FileView host;

    CgroupProcesses(FileView host) {
        this.host = host;
    }

    /**
     * Returns the IDs of the processes in or below these cgroups, and of their descendants.
     *
     * @param cgroups paths relative to the root of a hierarchy
     */
    NavigableSet<String> in(List<String> cgroups) throws IOException {
        var pids = new TreeSet<String>();
        for (String hierarchy : hierarchies()) {
            for (String cgroup : cgroups) {
                collect(hierarchy + "/" + cgroup, pids);
            }
        }
        if (!pids.isEmpty()) {
            addDescendants(pids);
        }
        return pids;
    }

    /** With v2 the root is the only hierarchy. Otherwise each directory in the root is one. */
    private List<String> hierarchies() throws IOException {
        return exists(ROOT + "/cgroup.controllers") ? List.of(ROOT) : directories(ROOT);
    }

    private void collect(String cgroup, NavigableSet<String> pids) throws IOException {
        String procs = cgroup + "/cgroup.procs";
        List<String> children;
        try {
            if (!exists(procs) || isThreaded(cgroup)) {
                return;
            }
            text(procs, PROCS_BYTES).lines().filter(PID.asMatchPredicate()).forEach(pids::add);
            children = directories(cgroup);
        } catch (IOException | UncheckedIOException e) {
            if (exists(procs)) {
                throw e;
            }
            return; // systemd removes a scope as soon as its last process exits
        }
        for (String child : children) {
            collect(child, pids);
        }
    }

    /** The kernel refuses to list a threaded cgroup. Its processes are listed by an ancestor. */
    private boolean isThreaded(String cgroup) throws IOException {
        String type = cgroup + "/cgroup.type";
        return exists(type) && text(type, STAT_BYTES).strip().equals("threaded");
    }

    private void addDescendants(NavigableSet<String> pids) throws IOException {
        Map<String, List<String>> children = new HashMap<>();
        for (String pid : host.list("/proc").stream().filter(PID.asMatchPredicate()).toList()) {
            try {
                var stat = PARENT.matcher(text("/proc/" + pid + "/stat", STAT_BYTES));
                if (stat.matches()) {
                    children.computeIfAbsent(stat.group(1), _ -> new ArrayList<>()).add(pid);
                }
            } catch (IOException _) {
                // The process has exited since /proc was listed.
            }
        }
        var pending = new ArrayDeque<>(pids);
        while (!pending.isEmpty()) {
            for (String child : children.getOrDefault(pending.remove(), List.of())) {
                if (pids.add(child)) {
                    pending.add(child);
                }
            }
        }
    }

    private List<String> directories(String parent) throws IOException {
        var found = new ArrayList<String>();
        for (String name : host.list(parent)) {
            if (host.status(parent + "/" + name).filter(FileStatus::isDirectory).isPresent()) {
                found.add(parent + "/" + name);
            }
        }
        return found;
    }

    private boolean exists(String path) throws IOException {
        return host.status(path).isPresent();
    }

    private String text(String path, int limitBytes) throws IOException {
        return new String(host.read(path, limitBytes), StandardCharsets.ISO_8859_1);
    }
}
