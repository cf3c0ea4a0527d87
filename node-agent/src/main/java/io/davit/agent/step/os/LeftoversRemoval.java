package io.davit.agent.step.os;

import io.davit.agent.observe.PodNetworks;
import io.davit.agent.profile.Leftovers;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Finished;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clears away what a stopped service left.
 *
 * <ol>
 *   <li>Processes are killed until their cgroups are empty, so that nothing mounts or writes anew.
 *   <li>Mounts go, the deepest first.
 *   <li>Network interfaces and packet filter rules go.
 *   <li>Directories are emptied, after a last look that nothing is mounted below them: a bind mount
 *       of the same file system would not stop {@code find -xdev}. What a network plugin wrote for
 *       containerd goes too.
 * </ol>
 *
 * After each it looks whether what it removed is gone.
 */
public final class LeftoversRemoval {

    private static final int ROUNDS = 50;
    private static final Duration POLL = Duration.ofMillis(200);

    /** "7: veth1@if2: &lt;BROADCAST,UP&gt; mtu 1450 … master cni0 state UP …" */
    private static final Pattern INTERFACE =
            Pattern.compile(
                    "^\\d+: (?<name>[A-Za-z0-9._-]{1,15})[@:](?:.* master (?<master>\\S+) )?");

    private static final Pattern TABLE =
            Pattern.compile("table \\w+ (kube-proxy|flannel-ipv[46]|calico)");

    private final Leftovers leftovers;
    private final boolean destroy;
    private final StepContext work;

    public LeftoversRemoval(Leftovers leftovers, boolean destroy, StepContext work) {
        this.leftovers = leftovers;
        this.destroy = destroy;
        this.work = work;
    }

    /** Directories that are going to be emptied. */
    public List<String> directories() {
        var all = new ArrayList<String>(leftovers.directories());
        if (destroy) {
            all.addAll(leftovers.dataDirectories());
        }
        return all;
    }

    /** Whether this mount is one that the service made, and that goes. */
    public boolean isOwn(String mount) {
        return leftovers.mounts().stream().anyMatch(mount::startsWith);
    }

    /** Stops the Pods, and removes their runtime state and the CNI configuration. */
    public void clear() throws StepEnded, IOException, InterruptedException {
        clearRuntimeState();
        for (String path : PodNetworks.ofClusters(work.host())) {
            work.mustDo(
                    "remove " + path,
                    "network-" + path.substring(path.lastIndexOf('/') + 1),
                    List.of("find", path, "-xdev", "-delete"));
        }
        needNone("", PodNetworks.ofClusters(work.host()));
    }

    /** Stops the Pods, and removes their mounts, network interfaces and firewall rules. */
    void clearRuntimeState() throws StepEnded, IOException, InterruptedException {
        work.progress("stopping the containers of Pods");
        endProcesses();
        work.progress("unmounting the volumes of Pods");
        unmount();
        removeInterfaces();
        for (String family : List.of("iptables", "ip6tables")) {
            removeRules(family);
        }
        removeTables();
        MountPoints.needNoneBelow(directories(), mount -> false, work);
        for (String directory : directories()) {
            if (work.host().status(directory).filter(it -> it.isDirectory()).isPresent()) {
                MountPoints.empty(directory, work);
                needNone(directory + "/", work.host().list(directory));
            }
        }
    }

    private void endProcesses() throws StepEnded, IOException, InterruptedException {
        var processes = new CgroupProcesses(work.host());
        String cause = "they are still running after SIGKILL";
        for (int round = 0; round < ROUNDS; round++) {
            var pids = processes.in(leftovers.cgroups());
            if (pids.isEmpty()) {
                return;
            }
            var argv = new ArrayList<>(List.of("kill", "-KILL", "--"));
            argv.addAll(pids);
            Finished killed = work.outside("kill", argv); // also fails if a process has just exited
            cause = killed.ok() ? "they are still running after SIGKILL" : killed.cause();
            work.pause(POLL);
        }
        throw StepEnded.retry(
                Duration.ofSeconds(10),
                "cannot remove role %s: the processes in %s do not exit: %s"
                        .formatted(
                                work.step().getRole(),
                                String.join(", ", leftovers.cgroups()),
                                cause));
    }

    private void unmount() throws StepEnded, IOException, InterruptedException {
        List<String> own = ownMounts();
        if (!own.isEmpty()) {
            var argv = new ArrayList<>(List.of("umount", "--"));
            argv.addAll(own);
            Finished finished = work.outside("umount", argv);
            List<String> left = ownMounts();
            if (!left.isEmpty()) {
                throw StepEnded.retry(
                        Duration.ofSeconds(10),
                        "cannot unmount %s: %s".formatted(left.getFirst(), finished.cause()));
            }
        }
        for (String prefix : leftovers.mounts()) {
            String directory = prefix.substring(0, prefix.lastIndexOf('/'));
            for (String name : work.host().list(directory)) {
                String path = directory + "/" + name;
                if (!prefix.endsWith("/") && path.startsWith(prefix)) {
                    work.system().files().delete(path); // a network namespace's empty file
                }
            }
        }
    }

    /** The deepest first; twice if it is mounted over twice. */
    private List<String> ownMounts() throws StepEnded, IOException, InterruptedException {
        return MountPoints.all(work).stream()
                .filter(this::isOwn)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    private void removeInterfaces() throws StepEnded, IOException, InterruptedException {
        for (String name : interfaces()) {
            // one that went with its peer, or with its bridge, is gone already
            if (interfaces().contains(name)) {
                work.mustDo(
                        "remove interface " + name,
                        "link-" + name,
                        List.of("ip", "link", "delete", "dev", name));
            }
        }
        needNone("network interface ", interfaces());
    }

    /**
     * Those that are to go, members of bridges first. The kernel is asked: /sys/class/net may show
     * those of another network name space.
     */
    private List<String> interfaces() throws StepEnded, IOException, InterruptedException {
        var members = new ArrayList<String>();
        var there = new ArrayList<String>();
        work.mustDo("read the network interfaces", "links", List.of("ip", "-oneline", "link"))
                .stdout()
                .lines()
                .map(INTERFACE::matcher)
                .filter(Matcher::find)
                .forEach(line -> {
                    there.add(line.group("name"));
                    if (leftovers.bridges().contains(String.valueOf(line.group("master")))) {
                        members.add(line.group("name"));
                    }
                });
        leftovers.interfaces().stream().filter(there::contains).forEach(members::add);
        return members;
    }

    /** What was removed and is there all the same: somebody makes it anew. */
    private void needNone(String what, List<String> left) throws StepEnded {
        if (!left.isEmpty()) {
            throw StepEnded.retry(
                    Duration.ofSeconds(10),
                    "cannot remove role %s: %s%s reappeared after it was deleted"
                            .formatted(work.step().getRole(), what, left.getFirst()));
        }
    }

    private void removeRules(String family) throws StepEnded, IOException, InterruptedException {
        for (String directory : leftovers.programDirectories()) {
            if (work.host().status(directory + "/" + family + "-save").isPresent()) {
                new PacketFilterRemoval(leftovers.chains(), work).run(directory, family);
                return;
            }
        }
    }

    /** kube-proxy and plugins may have tables of nftables, which iptables does not show. */
    private void removeTables() throws StepEnded, IOException, InterruptedException {
        for (String directory : leftovers.programDirectories()) {
            String nft = directory + "/nft";
            if (work.host().status(nft).isPresent()) {
                for (String table : tables(nft)) {
                    var argv = new ArrayList<>(List.of(nft, "delete"));
                    argv.addAll(List.of(table.split(" ", -1)));
                    work.mustDo("remove " + table, table.replace(' ', '-'), argv);
                }
                needNone("", tables(nft));
                return;
            }
        }
    }

    /** "table ip kube-proxy", …; none where the kernel knows no nftables. */
    private List<String> tables(String nft) throws StepEnded, IOException, InterruptedException {
        var listed =
                work.patiently("list the nftables tables", "nft", List.of(nft, "list", "tables"));
        return (listed.ok() ? listed.stdout() : "")
                .lines()
                .filter(line -> TABLE.matcher(line).matches())
                .toList();
    }
}
