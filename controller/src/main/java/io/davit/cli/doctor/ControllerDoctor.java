package io.davit.cli.doctor;

import io.davit.cli.doctor.Surroundings.Disk;
import io.davit.common.Diagnosis;
import io.davit.common.DoctorFinding;
import io.davit.common.HostNeeds;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Looks at the controller's host, before or after {@code davit init}. */
public final class ControllerDoctor {

    private static final long MEBI = 1L << 20;
    private static final long LEAST_MEMORY = 900 * MEBI;
    private static final long LEAST_DISK = 1024 * MEBI;
    private static final long GOOD_DISK = 5 * 1024 * MEBI;

    /** What is gone after a reboot. */
    private static final Set<String> FLEETING = Set.of("tmpfs", "ramfs");

    /** SQLite's write-ahead log needs shared memory between processes: one machine. */
    private static final Set<String> REMOTE =
            Set.of("nfs", "nfs4", "cifs", "smb3", "9p", "fuse.sshfs", "ceph", "glusterfs");

    private static final Pattern MEMORY = Pattern.compile("MemTotal:\\s+([0-9]+) kB");
    private static final Pattern SYSTEMD = Pattern.compile("systemd ([0-9]+)");
    private static final Pattern USERS = Pattern.compile("\\(\"([^\"]{1,40})\",pid=([0-9]+)");
    private static final String LISTEN = "0A";

    private final Surroundings machine;
    private final Path configFile;
    private final List<DoctorFinding> found = new ArrayList<>();

    public ControllerDoctor(Surroundings machine, Path configFile) {
        this.machine = machine;
        this.configFile = configFile;
    }

    /** Everything at once. */
    public Diagnosis look() throws InterruptedException {
        root();
        system();
        systemd();
        memory();
        clock();
        Optional<ControllerConfig> config = config();
        disk(config.map(ControllerConfig::state).orElse(ControllerConfig.DEFAULT_STATE));
        names(config);
        ports(config);
        service(config);
        return new Diagnosis(found);
    }

    private void root() {
        String user =
                machine.text("/proc/self/status")
                        .map(text -> text.replaceFirst("(?s).*\nUid:\\s+(\\d+).*", "$1"))
                        .orElse("");
        found.add(
                user.equals("0")
                        ? DoctorFinding.ok("user", "root")
                        : DoctorFinding.warn(
                                "user",
                                "not running as root, so this command may be unable to read the"
                                        + " configuration or to see which processes use the ports",
                                "run sudo davit doctor controller"));
    }

    private void system() {
        String release = machine.text("/etc/os-release").orElse("");
        String id = HostNeeds.osRelease(release, "ID");
        String version = HostNeeds.osRelease(release, "VERSION_ID");
        found.add(
                HostNeeds.supports(id, version)
                        ? DoctorFinding.ok("OS", id + " " + version)
                        : DoctorFinding.warn(
                                "OS",
                                (id + " " + version).strip() + " is not a supported OS",
                                "use one of " + HostNeeds.SYSTEMS_TEXT));
    }

    private void systemd() throws InterruptedException {
        Matcher version = SYSTEMD.matcher(machine.run("systemctl", "--version").orElse(""));
        int number = version.find() ? Integer.parseInt(version.group(1)) : 0;
        if (!machine.exists("/run/systemd/system")) {
            found.add(
                    DoctorFinding.fail(
                            "systemd",
                            "not running on this machine",
                            "use a machine that boots with systemd; install.sh --controller"
                                    + " requires it"));
        } else if (number < HostNeeds.SYSTEMD) {
            found.add(
                    DoctorFinding.fail(
                            "systemd",
                            number + " is too old",
                            HostNeeds.SYSTEMD + " or newer is required; upgrade the OS"));
        } else {
            found.add(DoctorFinding.ok("systemd", String.valueOf(number)));
        }
    }

    private void memory() {
        Matcher total = MEMORY.matcher(machine.text("/proc/meminfo").orElse(""));
        long bytes = total.find() ? Long.parseLong(total.group(1)) * 1024 : 0;
        String said = bytes / MEBI + " MiB";
        found.add(
                bytes >= LEAST_MEMORY
                        ? DoctorFinding.ok("memory", said)
                        : DoctorFinding.warn(
                                "memory",
                                said + "; the controller uses up to 1 GiB",
                                "give the machine at least 1 GiB of memory"));
    }

    private void clock() throws InterruptedException {
        String synchronised =
                machine.run("timedatectl", "show", "--property=NTPSynchronized", "--value")
                        .orElse("")
                        .strip();
        found.add(
                synchronised.equals("yes")
                        ? DoctorFinding.ok("clock", "synchronized")
                        : DoctorFinding.warn(
                                "clock",
                                synchronised.equals("no")
                                        ? "not synchronized"
                                        : "timedatectl does not report whether the clock is"
                                                + " synchronized",
                                "install systemd-timesyncd or chrony; hosts whose clocks differ by"
                                        + " more than 30 s are refused"));
    }

    private Optional<ControllerConfig> config() {
        if (!machine.exists(configFile.toString())) {
            found.add(
                    DoctorFinding.ok(
                            "configuration",
                            "not created yet; next: davit init --name " + hostname()));
            return Optional.empty();
        }
        try {
            ControllerConfig config = ControllerConfigReader.read(configFile);
            found.add(DoctorFinding.ok("configuration", configFile.toString()));
            keyFile(config);
            return Optional.of(config);
        } catch (BadConfigException e) {
            found.add(
                    DoctorFinding.fail(
                            "configuration",
                            String.valueOf(e.getMessage()).replace("\n", "; "),
                            "fix " + configFile + ", then run systemctl restart davit"));
        } catch (IOException e) {
            found.add(
                    DoctorFinding.fail(
                            "configuration",
                            "cannot read " + configFile + ": " + e.getMessage(),
                            "run this as root"));
        }
        return Optional.empty();
    }

    private void keyFile(ControllerConfig config) {
        String file = config.keyFile().toString();
        var mode = machine.mode(file);
        if (mode.isEmpty()) {
            found.add(
                    DoctorFinding.fail(
                            "key file",
                            file + " does not exist",
                            "the controller cannot decrypt its secrets without the key file;"
                                    + " restore a backup with davit restore FILE"));
        } else if ((mode.get() & 077) != 0) {
            found.add(
                    DoctorFinding.fail(
                            "key file",
                            "other users can read " + file + " (mode %o)".formatted(mode.get()),
                            "run chmod 0600 " + file));
        } else {
            found.add(DoctorFinding.ok("key file", file));
        }
    }

    private void disk(Path state) {
        try {
            Disk disk = machine.disk(state.toString());
            String said =
                    "%d MiB free on %s (%s), for %s"
                            .formatted(
                                    disk.freeBytes() / MEBI, disk.directory(), disk.type(), state);
            if (FLEETING.contains(disk.type())) {
                found.add(
                        DoctorFinding.fail(
                                "disk",
                                said + ": this file system is erased at each reboot",
                                "store the state on a persistent disk with davit init --state"
                                        + " DIR"));
            } else if (REMOTE.contains(disk.type())) {
                found.add(
                        DoctorFinding.fail(
                                "disk",
                                "%s: a network file system can corrupt the controller's database"
                                        .formatted(said),
                                "store the state on a local disk with davit init --state DIR"));
            } else if (disk.freeBytes() < LEAST_DISK) {
                found.add(
                        DoctorFinding.fail(
                                "disk",
                                said,
                                "free up space; 5 GiB is enough for several K3s versions"));
            } else if (disk.freeBytes() < GOOD_DISK) {
                found.add(
                        DoctorFinding.warn(
                                "disk",
                                said,
                                "each K3s version uses about 300 MB per architecture; free up space"
                                        + " with davit artifacts remove --unused"));
            } else {
                found.add(DoctorFinding.ok("disk", said));
            }
        } catch (IOException e) {
            found.add(
                    DoctorFinding.fail(
                            "disk", "cannot check " + state + ": " + e.getMessage(), ""));
        }
    }

    private String hostname() {
        return machine.text("/proc/sys/kernel/hostname").orElse("").strip();
    }

    private void names(Optional<ControllerConfig> config) {
        List<String> names = config.map(it -> it.names().all()).orElse(List.of(hostname()));
        List<String> own = machine.addresses();
        for (String name : names) {
            String what = "name " + name;
            List<String> addresses = machine.resolve(name);
            if (addresses.isEmpty()) {
                found.add(
                        DoctorFinding.warn(
                                what,
                                "does not resolve on this machine",
                                "add the name to DNS so that agents and Davit users can resolve it,"
                                        + " or pass an IP address to davit init --name"));
            } else if (addresses.stream().allMatch(address -> address.startsWith("127."))) {
                found.add(
                        DoctorFinding.warn(
                                what,
                                "resolves to " + String.join(", ", addresses),
                                "other machines cannot reach a loopback address; check"
                                        + " /etc/hosts"));
            } else if (addresses.stream().noneMatch(own::contains)) {
                found.add(
                        DoctorFinding.warn(
                                what,
                                "resolves to %s, which is not an address of this machine"
                                        .formatted(String.join(", ", addresses)),
                                "fix the DNS record, unless the controller is behind NAT"));
            } else {
                found.add(DoctorFinding.ok(what, String.join(", ", addresses)));
            }
        }
    }

    private void ports(Optional<ControllerConfig> config) throws InterruptedException {
        var ports = new LinkedHashMap<Integer, String>();
        ports.put(
                config.map(it -> it.agents().getPort()).orElse(ControllerConfig.AGENTS), "agents");
        ports.put(
                config.map(it -> it.enrolment().getPort()).orElse(ControllerConfig.ENROLMENT),
                "enrolment");
        ports.put(
                config.map(it -> it.operators().getPort()).orElse(ControllerConfig.OPERATORS),
                "operators");
        ports.put(
                config.map(it -> it.monitoring().getPort()).orElse(ControllerConfig.MONITORING),
                "monitoring");
        String own = unit("MainPID");
        for (var port : ports.entrySet()) {
            String what = "port " + port.getKey();
            if (!listens(port.getKey())) {
                found.add(DoctorFinding.ok(what, "available for " + port.getValue()));
                continue;
            }
            Matcher users =
                    USERS.matcher(
                            machine.run("ss", "-ltnpH", "sport", "=", ":" + port.getKey())
                                    .orElse(""));
            if (!users.find()) {
                found.add(
                        DoctorFinding.warn(
                                what,
                                "in use by an unknown process",
                                "to find the process, run as root: ss -ltnp sport = :"
                                        + port.getKey()));
            } else if (users.group(2).equals(own)) {
                found.add(
                        DoctorFinding.ok(
                                what, "in use by davit (pid " + own + ") for " + port.getValue()));
            } else {
                found.add(
                        DoctorFinding.fail(
                                what,
                                "in use by %s (pid %s)".formatted(users.group(1), users.group(2)),
                                "stop that program, or choose another port for %s in %s (listen.%s)"
                                        .formatted(port.getValue(), configFile, port.getValue())));
            }
        }
    }

    /** By the kernel's table: state 0A listens. */
    private boolean listens(int port) {
        String suffix = ":%04X".formatted(port);
        return List.of("/proc/net/tcp", "/proc/net/tcp6").stream()
                .flatMap(table -> machine.text(table).orElse("").lines())
                .map(line -> line.strip().split("\\s+"))
                .anyMatch(fields ->
                        fields.length > 3
                                && fields[3].equals(LISTEN)
                                && fields[1].endsWith(suffix));
    }

    private String unit(String property) throws InterruptedException {
        return machine.run(
                        "systemctl", "show", "--property=" + property, "--value", "davit.service")
                .orElse("")
                .strip();
    }

    private void service(Optional<ControllerConfig> config) throws InterruptedException {
        String state = unit("ActiveState");
        if (state.equals("active")) {
            found.add(DoctorFinding.ok("service", "davit is running"));
        } else if (config.isPresent()) {
            found.add(
                    DoctorFinding.warn(
                            "service",
                            "davit is not running (" + (state.isEmpty() ? "unknown" : state) + ")",
                            state.equals("failed")
                                    ? "run journalctl -u davit -n 50"
                                    : "run systemctl enable --now davit"));
        }
    }
}
