package io.davit.common;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** What Davit asks of a machine: for the plan, which refuses, and for the doctors, which tell. */
public final class HostNeeds {

    /** The supported OS releases: ID and VERSION_ID of os-release, joined by a hyphen. */
    public static final Set<String> SYSTEMS =
            Set.of("debian-12", "debian-13", "ubuntu-22.04", "ubuntu-24.04", "ubuntu-26.04");

    /** The same, for people. */
    public static final String SYSTEMS_TEXT = "Debian 12 and 13, Ubuntu 22.04, 24.04 and 26.04";

    /** Older versions refuse to start the agent's unit if a {@code LoadCredential=} is missing. */
    public static final int SYSTEMD = 249;

    /** An offset that somebody should know of. */
    public static final Duration CLOCK_WARNING = Duration.ofMillis(500);

    /** From here on nothing is done: certificates and leases would not hold. */
    public static final Duration CLOCK_LIMIT = Duration.ofSeconds(30);

    /** CPUs that K3s wants for a server. */
    public static final int SERVER_CPUS = 2;

    /** What a machine of 2 GiB, which K3s wants for a server, tells that it has. */
    public static final long SERVER_MEMORY_BYTES = 1900L << 20;

    /** Free room that etcd's data needs to begin with. */
    public static final long ETCD_ROOM_BYTES = 256L << 20;

    /** Free room that k3s' data needs to begin with. */
    public static final long K3S_ROOM_BYTES = 512L << 20;

    /**
     * What the kubelet sets the kernel to, or wants to find if it is told to leave that alone
     * (Kubernetes, setupKernelTunables in pkg/kubelet/cm/container_manager_linux.go).
     */
    public static final Map<String, String> KERNEL_DEFAULTS =
            Map.of(
                    "vm.overcommit_memory", "1",
                    "vm.panic_on_oom", "0",
                    "kernel.panic", "10",
                    "kernel.panic_on_oops", "1",
                    "kernel.keys.root_maxkeys", "1000000",
                    "kernel.keys.root_maxbytes", "25000000");

    private HostNeeds() {}

    /**
     * Whether roles are set up on this OS.
     *
     * @param id as in os-release: "debian"
     */
    public static boolean supports(String id, String version) {
        return SYSTEMS.contains(id + "-" + version);
    }

    /** Returns this machine's architecture as Go and Debian name it, such as "amd64". */
    public static String arch() {
        return switch (System.getProperty("os.arch", "")) {
            case "amd64", "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            case String other -> other;
        };
    }

    /**
     * A value out of the text of an os-release file; "" without one.
     *
     * @param name as there: "VERSION_ID"
     * @see <a href="https://www.freedesktop.org/software/systemd/man/latest/os-release.html">its
     *     format</a>
     */
    public static String osRelease(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1).replace("\"", ""))
                .findFirst()
                .orElse("");
    }
}
