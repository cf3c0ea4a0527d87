package io.davit.agent.doctor;

import io.davit.agent.observe.LiveHost;
import io.davit.agent.observe.Obstacles;
import io.davit.agent.profile.OsPackage;
import io.davit.agent.profile.Profile;
import io.davit.agent.system.Printable;
import io.davit.common.DoctorFinding;
import io.davit.common.HostNeeds;
import io.davit.proto.agent.v1.FileSystem;
import io.davit.proto.agent.v1.HostFacts;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** What is in the way of roles on this machine: obstacles, ports, room, packages. */
final class RoleChecks {

    private static final long MEBI = 1L << 20;
    private static final int VXLAN = 8472;
    private static final int BALANCER = 6443;
    private static final Pattern CANDIDATE = Pattern.compile("(?m)^ *Candidate: (\\S+)");

    private final MachineReader reader;
    private final LiveHost host;
    private final Findings found;

    RoleChecks(MachineReader reader, LiveHost host, Findings found) {
        this.reader = reader;
        this.host = host;
        this.found = found;
    }

    static boolean runsK3s(Profile profile) {
        return Set.of("control-plane", "worker").contains(profile.role());
    }

    /** What is in the way of one role. */
    void role(Profile profile) throws InterruptedException {
        String what = "role " + profile.role();
        if (host.ledger().holds(profile.role())) {
            found.add(DoctorFinding.ok(what, "installed by Davit"));
            return;
        }
        if (!reader.systemdRuns()) {
            found.add(
                    DoctorFinding.warn(
                            what,
                            "not checked, because systemd does not list its units",
                            "fix systemd first"));
            return;
        }
        try {
            var obstacles =
                    Obstacles.of(profile, host).stream()
                            .filter(it ->
                                    it.getKind() != ObstacleKind.OBSTACLE_KIND_UNSUPPORTED_SYSTEM)
                            .toList();
            for (Obstacle obstacle : obstacles) {
                found.add(DoctorFinding.fail(what, obstacle.getWhy(), obstacle.getRemedy()));
            }
            boolean taken = profile.role().equals("load-balancer") && taken(BALANCER);
            if (taken) {
                found.add(
                        DoctorFinding.warn(
                                what,
                                "port %d is taken by %s".formatted(BALANCER, host.holder(BALANCER)),
                                "stop that program, or set another port in loadBalancer.port"));
            } else if (obstacles.isEmpty()) {
                found.add(DoctorFinding.ok(what, "no conflicts found"));
            }
        } catch (IOException e) {
            found.add(
                    DoctorFinding.warn(
                            what,
                            "cannot check everything: %s"
                                    .formatted(Printable.line(String.valueOf(e.getMessage()), 200)),
                            "run this as root"));
        }
    }

    private boolean taken(int port) throws IOException {
        return host.listeners().stream().anyMatch(listener -> listener.port() == port);
    }

    /** Room for the data of these roles. */
    void room(HostFacts seen, List<Profile> wanted) {
        var needs = new LinkedHashSet<String>();
        if (wanted.stream().anyMatch(it -> it.role().equals("etcd"))) {
            needs.add("/var/lib/etcd");
        }
        if (wanted.stream().anyMatch(RoleChecks::runsK3s)) {
            needs.add("/var/lib/rancher");
        }
        for (FileSystem fileSystem : seen.getFileSystemsList()) {
            if (needs.contains(fileSystem.getDirectory()) && fileSystem.getSizeBytes() > 0) {
                long needed =
                        fileSystem.getDirectory().equals("/var/lib/etcd")
                                ? HostNeeds.ETCD_ROOM_BYTES
                                : HostNeeds.K3S_ROOM_BYTES;
                found.check(
                        fileSystem.getFreeBytes() >= needed,
                        "disk " + fileSystem.getDirectory(),
                        fileSystem.getFreeBytes() / MEBI + " MiB free",
                        "at least %d MiB are needed; free up space, or mount a larger disk there"
                                .formatted(needed / MEBI));
            }
        }
    }

    /** Whether apt can install what these roles need. */
    void packages(List<Profile> wanted) throws InterruptedException {
        var names = new LinkedHashSet<String>();
        wanted.forEach(
                profile -> profile.packages().stream().map(OsPackage::name).forEach(names::add));
        for (String name : names) {
            String shown =
                    reader.run(
                            "apt-cache",
                            "-o",
                            "Dir::Cache::pkgcache=",
                            "-o",
                            "Dir::Cache::srcpkgcache=",
                            "policy",
                            name);
            var candidate = CANDIDATE.matcher(shown);
            String version = candidate.find() ? candidate.group(1) : "(none)";
            found.check(
                    !version.equals("(none)"),
                    "package " + name,
                    version.equals("(none)") ? "no apt source offers it" : version,
                    "run `apt-get update`, and check /etc/apt/sources.list");
        }
    }

    /** What keepalived's unit needs to hand a virtual IP over. */
    void nft() throws InterruptedException {
        boolean there = reader.run("nft", "--version").startsWith("nftables");
        found.prefer(
                there,
                "nft",
                there ? "installed" : "not installed",
                "run `apt-get install nftables`; without nftables, API requests that are in"
                        + " progress fail when the virtual IP moves to another load balancer");
    }

    /** The port of the pods' network. */
    void vxlan() {
        String suffix = ":%04X".formatted(VXLAN);
        boolean taken =
                List.of("/proc/net/udp", "/proc/net/udp6").stream()
                        .flatMap(table -> reader.text(table).lines())
                        .map(line -> line.strip().split("\\s+"))
                        .anyMatch(fields -> fields.length > 1 && fields[1].endsWith(suffix));
        found.prefer(
                !taken,
                "port 8472/udp",
                taken ? "in use" : "free, for flannel",
                "run `ss -lunp sport = :8472` to find the program; Flannel's VXLAN needs this port"
                        + " on all nodes");
    }
}
