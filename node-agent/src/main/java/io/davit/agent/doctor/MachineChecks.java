package io.davit.agent.doctor;

import io.davit.agent.journal.Ledger;
import io.davit.agent.observe.PodNetworks;
import io.davit.agent.profile.Profile;
import io.davit.agent.system.Printable;
import io.davit.common.DoctorFinding;
import io.davit.common.HostNeeds;
import io.davit.common.Names;
import io.davit.proto.agent.v1.HostFacts;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Is this machine fit to be a host, whatever its roles? */
final class MachineChecks {

    private static final long MEBI = 1L << 20;

    /** Of nft list chains, and of iptables-save where that is not its front. */
    private static final Pattern CLOSED =
            Pattern.compile(
                    "hook input [^\n]*policy drop|(?m:^:INPUT DROP|^-A INPUT -j (DROP|REJECT))");

    private static final Pattern MACHINE_ID = Pattern.compile("[0-9a-f]{32}");

    /** What a machine with a wrong clock needs. */
    static final String TIME_SERVICE =
            "install a time service, such as systemd-timesyncd or chrony";

    /** Places of other installers, and whose they are. What our own roles want is told by them. */
    private static final Map<String, String> LEFTOVERS =
            Map.of(
                    "/etc/rancher/rke2", "rke2",
                    "/var/lib/rancher/rke2", "rke2",
                    "/etc/kubernetes", "kubeadm",
                    "/var/lib/kubelet", "a kubelet",
                    "/run/docker.sock", "docker",
                    "/run/containerd/containerd.sock", "containerd");

    private final MachineReader reader;
    private final Findings found;

    MachineChecks(MachineReader reader, Findings found) {
        this.reader = reader;
        this.found = found;
    }

    /** All but what other installers left. */
    void look(HostFacts seen, List<Profile> wanted) throws InterruptedException {
        found.check(
                HostNeeds.supports(seen.getOsId(), seen.getOsVersion()),
                "OS",
                Printable.line((seen.getOsId() + " " + seen.getOsVersion()).strip(), 100),
                "supported: " + HostNeeds.SYSTEMS_TEXT);
        found.prefer(
                Set.of("amd64", "arm64").contains(seen.getArch()),
                "architecture",
                seen.getArch(),
                "Davit supports only amd64 and arm64");
        found.check(
                reader.systemdRuns() && seen.getSystemdVersion() >= HostNeeds.SYSTEMD,
                "systemd",
                reader.systemdRuns()
                        ? String.valueOf(seen.getSystemdVersion())
                        : "is not the init system",
                "use a machine with systemd %d or newer as its init system"
                        .formatted(HostNeeds.SYSTEMD));
        if (wanted.stream().anyMatch(RoleChecks::runsK3s)) {
            found.prefer(
                    seen.getCgroupVersion() == 2,
                    "cgroups",
                    "version " + seen.getCgroupVersion(),
                    "K3s 1.35 and newer does not start on cgroup v1; boot with"
                            + " systemd.unified_cgroup_hierarchy=1");
        }
        boolean server = wanted.stream().anyMatch(it -> it.role().equals("control-plane"));
        found.prefer(
                !server || seen.getCpus() >= HostNeeds.SERVER_CPUS,
                "CPUs",
                String.valueOf(seen.getCpus()),
                "a K3s server needs 2 CPUs");
        found.prefer(
                !server || seen.getMemoryBytes() >= HostNeeds.SERVER_MEMORY_BYTES,
                "memory",
                seen.getMemoryBytes() / MEBI + " MiB",
                "a K3s server needs 2 GiB of memory");
        clock();
        identity(seen);
        found.prefer(
                seen.getHasDefaultRoute(),
                "default route",
                seen.getHasDefaultRoute() ? "present" : "missing",
                "K3s may need a default route; a dummy route is enough");
        firewall();
        boolean swap = reader.text("/proc/swaps").lines().count() > 1;
        found.prefer(
                !swap,
                "swap",
                swap ? "is in use" : "none",
                "K3s starts with swap, but Pod memory limits do not count swap usage; run `swapoff"
                        + " -a` and remove swap from /etc/fstab");
        boolean enforcing = reader.text("/sys/fs/selinux/enforce").strip().equals("1");
        found.prefer(
                !enforcing,
                "SELinux",
                enforcing ? "enforcing" : "not enforcing",
                "with SELinux, K3s needs the policy k3s-selinux, which Davit does not install");
        found.add(
                DoctorFinding.ok(
                        "AppArmor",
                        reader.text("/sys/module/apparmor/parameters/enabled").startsWith("Y")
                                ? "enabled; K3s uses it"
                                : "disabled"));
    }

    /** Ports that are let in are not enough: nodes are Ready then, and Pods reach nothing. */
    private void firewall() throws InterruptedException {
        String said = activeFirewall();
        if (!said.isEmpty()) {
            found.add(
                    DoctorFinding.warn(
                            "firewall",
                            said,
                            "allow the ports of this host's roles; on nodes, also allow all traffic"
                                + " from the Pod and Service ranges (by default 10.42.0.0/16 and"
                                + " 10.43.0.0/16); see docs/reference/ports-and-paths.md"));
        }
    }

    /** What to say of the one that is active; empty where none is. */
    private String activeFirewall() throws InterruptedException {
        if (reader.run("firewall-cmd", "--state").startsWith("running")) {
            return "firewalld is active";
        }
        if (reader.text("/etc/ufw/ufw.conf").contains("\nENABLED=yes")) {
            return "ufw is active";
        }
        String rules = reader.run("nft", "list", "chains") + reader.run("iptables-save");
        return CLOSED.matcher(rules).find() ? "incoming traffic is dropped by default" : "";
    }

    private void clock() throws InterruptedException {
        String said =
                reader.run("timedatectl", "show", "--property=NTPSynchronized", "--value").strip();
        found.prefer(
                said.equals("yes"),
                "clock",
                switch (said) {
                    case "yes" -> "synchronised";
                    case "no" -> "not synchronized";
                    default -> "timedatectl does not report whether the clock is synchronized";
                },
                "Davit refuses a host whose clock is off by more than 30 s; " + TIME_SERVICE);
    }

    private void identity(HostFacts seen) {
        String id = seen.getMachineId();
        boolean good = MACHINE_ID.matcher(id).matches() && id.chars().distinct().count() > 3;
        found.check(
                good,
                "machine-id",
                id.isEmpty()
                        ? "missing"
                        : good
                                ? id
                                : "\"%s\" is not 32 random hex digits"
                                        .formatted(Names.printable(id)),
                "run `rm -f /etc/machine-id && systemd-machine-id-setup`; in a machine image, leave"
                        + " the file empty");
        String name = seen.getHostname();
        String first = name.replaceFirst("[.].*", "").toLowerCase(Locale.ROOT);
        found.prefer(
                Names.isLabel(first) && !first.equals("localhost"),
                "host name",
                name.isEmpty() ? "missing" : Names.printable(name),
                "run `hostnamectl set-hostname NAME`; Davit shows this name in `davit hosts` and"
                        + " uses it to name pool workers");
    }

    /**
     * What other installers left.
     *
     * @param ledger what of it is ours
     */
    void leftovers(Ledger ledger) {
        boolean k3s = ledger.holds("control-plane") || ledger.holds("worker");
        var left = new TreeMap<>(LEFTOVERS);
        reader.podNetworks().forEach(path -> left.put(path, "a cluster network"));
        if (k3s) { // they are its own
            left.remove("/var/lib/kubelet");
            left.keySet().removeIf(path -> path.startsWith(PodNetworks.DIRECTORY));
        }
        left.keySet().removeIf(path -> !reader.holdsAnything(path));
        left.forEach((path, whose) ->
                found.add(
                        DoctorFinding.warn(
                                "leftovers",
                                "%s exists and belongs to %s".formatted(path, whose),
                                "remove the earlier installation, or use another machine")));
        if (left.isEmpty()) {
            found.add(DoctorFinding.ok("leftovers", "no files of other installers found"));
        }
    }
}
