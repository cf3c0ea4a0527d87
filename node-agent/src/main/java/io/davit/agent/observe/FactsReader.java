package io.davit.agent.observe;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.profile.Directory;
import io.davit.agent.system.Command;
import io.davit.agent.system.FileView;
import io.davit.agent.system.HostSystem;
import io.davit.agent.system.Network;
import io.davit.agent.system.Printable;
import io.davit.common.HostNeeds;
import io.davit.proto.agent.v1.FileSystem;
import io.davit.proto.agent.v1.HostFacts;
import io.davit.proto.agent.v1.NetworkInterface;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads what a host says about itself. A fact that cannot be read is left empty. */
public final class FactsReader {

    private static final Pattern MEMORY = Pattern.compile("MemTotal:\\s+([0-9]+) kB");
    private static final Pattern VERSION = Pattern.compile("systemd ([0-9]+)");

    /** "2: eth0 inet 198.18.0.11/24 brd …". */
    private static final Pattern ADDRESS =
            Pattern.compile("^\\d+: (\\S+)\\s+inet ([0-9.]+)\\S*(?:.*( dynamic ))?");

    private final HostSystem system;
    private final FileView files;
    private final Catalogue catalogue;
    private final String agentVersion;
    private volatile int systemd;

    public FactsReader(HostSystem system, Catalogue catalogue, String agentVersion) {
        this.system = system;
        this.files = system.files();
        this.catalogue = catalogue;
        this.agentVersion = agentVersion;
    }

    public HostFacts read() throws InterruptedException {
        Map<String, String> os = osRelease();
        var facts =
                HostFacts.newBuilder()
                        .setHostname(line("/proc/sys/kernel/hostname"))
                        .setMachineId(line("/etc/machine-id"))
                        .setProductUuid(line("/sys/class/dmi/id/product_uuid"))
                        .setOsId(os.getOrDefault("ID", ""))
                        .setOsVersion(os.getOrDefault("VERSION_ID", ""))
                        .setKernel(line("/proc/sys/kernel/osrelease"))
                        .setArch(HostNeeds.arch())
                        .setCpus((int) text("/proc/cpuinfo").lines().filter(this::isCpu).count())
                        .setMemoryBytes(memory())
                        .setCgroupVersion(exists("/sys/fs/cgroup/cgroup.controllers") ? 2 : 1)
                        .setHasDefaultRoute(hasDefaultRoute())
                        .setBootId(line("/proc/sys/kernel/random/boot_id"))
                        .setAgentVersion(agentVersion)
                        .setSystemdVersion(systemdVersion())
                        .addAllFileSystems(fileSystems())
                        .addAllListeningPorts(listeningPorts())
                        .addAllKernelDefaults(kernelDefaults())
                        .addAllRebootBecause(
                                new PendingReboot(files)
                                        .causes(line("/proc/sys/kernel/osrelease")));
        try {
            List<Network.Address> all = system.network().addresses();
            List<String> ordered = hasChoice(all) ? orderedAddresses() : List.of();
            for (Network.Address held : all) {
                facts.addAddresses(held.address())
                        .addInterfaces(
                                NetworkInterface.newBuilder()
                                        .setName(held.name())
                                        .setAddress(held.address())
                                        .setPrefix(held.prefix())
                                        .setPlace(place(held, ordered)));
            }
        } catch (IOException e) {
            facts.clearAddresses().clearInterfaces();
        }
        return facts.build();
    }

    /** Some interface has more than one IPv4 address; else their order says nothing. */
    private static boolean hasChoice(List<Network.Address> all) {
        var names =
                all.stream()
                        .filter(held -> !held.address().contains(":"))
                        .map(Network.Address::name)
                        .toList();
        return Set.copyOf(names).size() < names.size();
    }

    /**
     * IPv4, "eth0 198.18.0.11", in the kernel's order; Java has another. Without interfaces that
     * have an address by DHCP: newer versions of flannel take static ones first. Empty: not known.
     */
    private List<String> orderedAddresses() throws InterruptedException {
        try {
            List<Matcher> lines =
                    system.processes()
                            .run(
                                    Command.of(
                                            Duration.ofSeconds(5),
                                            "ip",
                                            "-oneline",
                                            "-4",
                                            "address"))
                            .stdout()
                            .lines()
                            .map(ADDRESS::matcher)
                            .filter(Matcher::find)
                            .toList();
            Set<String> leased =
                    lines.stream()
                            .filter(line -> line.group(3) != null)
                            .map(line -> line.group(1))
                            .collect(Collectors.toSet());
            return lines.stream()
                    .filter(line -> !leased.contains(line.group(1)))
                    .map(line -> line.group(1) + " " + line.group(2))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** From 1 within its interface; 0 where it is not among them. */
    private static int place(Network.Address held, List<String> ordered) {
        return 1
                + ordered.stream()
                        .filter(it -> it.startsWith(held.name() + " "))
                        .toList()
                        .indexOf(held.name() + " " + held.address());
    }

    private boolean isCpu(String line) {
        return line.startsWith("processor") && line.contains(":");
    }

    private long memory() {
        Matcher total = MEMORY.matcher(text("/proc/meminfo"));
        return total.find() ? Long.parseLong(total.group(1)) * 1024 : 0;
    }

    /** IPv4: destination and mask 0 in /proc/net/route; IPv6: a /0 that is not on loopback. */
    private boolean hasDefaultRoute() {
        boolean v4 =
                text("/proc/net/route")
                        .lines()
                        .skip(1)
                        .map(line -> line.split("\\s+"))
                        .anyMatch(fields ->
                                fields.length > 7
                                        && fields[1].equals("00000000")
                                        && fields[7].equals("00000000"));
        return v4
                || text("/proc/net/ipv6_route")
                        .lines()
                        .map(line -> line.split("\\s+"))
                        .anyMatch(fields ->
                                fields.length > 9
                                        && fields[0].equals("0".repeat(32))
                                        && fields[1].equals("00")
                                        && !fields[9].equals("lo"));
    }

    /** Read once: it changes with an upgrade of the machine's packages only. */
    private int systemdVersion() throws InterruptedException {
        if (systemd == 0) {
            systemd = readSystemdVersion();
        }
        return systemd;
    }

    private int readSystemdVersion() throws InterruptedException {
        try {
            var shown =
                    system.processes()
                            .run(Command.of(Duration.ofSeconds(5), "systemctl", "--version"));
            Matcher version = VERSION.matcher(shown.stdout());
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    private List<Integer> listeningPorts() {
        try {
            return system.network().listeners().stream()
                    .map(Network.Listener::port)
                    .distinct()
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** One that this kernel does not have is none that it has otherwise. */
    private List<String> kernelDefaults() {
        return new TreeMap<>(HostNeeds.KERNEL_DEFAULTS)
                .entrySet().stream()
                        .filter(wanted -> {
                            String value = line("/proc/sys/" + wanted.getKey().replace('.', '/'));
                            return !value.isEmpty() && !value.equals(wanted.getValue());
                        })
                        .map(wanted -> wanted.getKey() + "=" + wanted.getValue())
                        .toList();
    }

    private List<FileSystem> fileSystems() {
        var directories = new TreeSet<String>();
        directories.add(PlacedArtifact.DIRECTORY);
        catalogue
                .profiles()
                .forEach(profile ->
                        profile.directories().stream()
                                .filter(Directory::data)
                                .map(Directory::path)
                                .filter(path -> path.split("/", -1).length <= 4)
                                .forEach(directories::add));
        return directories.stream().map(this::fileSystem).toList();
    }

    private FileSystem fileSystem(String directory) {
        var fileSystem = FileSystem.newBuilder().setDirectory(directory);
        try {
            fileSystem.setSizeBytes(files.sizeBytes(directory));
            fileSystem.setFreeBytes(files.freeBytes(directory));
        } catch (IOException e) {
            fileSystem.setSizeBytes(0);
        }
        return fileSystem.build();
    }

    private Map<String, String> osRelease() {
        var values = new TreeMap<String, String>();
        text("/etc/os-release")
                .lines()
                .forEach(line -> {
                    int equals = line.indexOf('=');
                    if (equals > 0) {
                        values.put(
                                line.substring(0, equals),
                                line.substring(equals + 1).replace("\"", ""));
                    }
                });
        return values;
    }

    private boolean exists(String path) {
        try {
            return files.status(path).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    private String line(String path) {
        return Printable.line(text(path).strip(), 128);
    }

    /** Follows links (/etc/os-release is one), unlike everything that is about our own files. */
    private String text(String path) {
        try {
            String real = path;
            var target = files.linkTarget(path);
            if (target.isPresent()) {
                real =
                        java.nio.file.Path.of(path)
                                .resolveSibling(target.get())
                                .normalize()
                                .toString();
            }
            return new String(files.read(real, 4 * 1024 * 1024), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
