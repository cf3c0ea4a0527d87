package io.davit.controller.model.observed;

import java.util.List;
import java.util.Set;

/**
 * What a host says about itself. Facts inform a plan; they never carry rights.
 *
 * @param hostname as the kernel has it
 * @param machineId /etc/machine-id, 32 hex digits
 * @param productUuid DMI product UUID, empty where there is none
 * @param osId ID of /etc/os-release, "debian"
 * @param osVersion VERSION_ID of /etc/os-release, "12"
 * @param arch one of {@link #ARCHITECTURES}, or whatever else the host says
 * @param cgroupVersion 1 or 2; hybrid counts as 1
 * @param addresses of all interfaces that are up, without loopback
 * @param interfaces the same with their names
 * @param fileSystems below the directories that the profiles declare
 * @param listeningPorts TCP ports that somebody listens on
 * @param kernelDefaults settings that the kubelet wants and the kernel has otherwise,
 *     "kernel.panic=10"
 * @param rebootBecause why it should boot anew, "libc6"; empty: it need not, or cannot tell
 */
public record HostFacts(
        String hostname,
        String machineId,
        String productUuid,
        String osId,
        String osVersion,
        String arch,
        int cpus,
        long memoryBytes,
        int cgroupVersion,
        List<String> addresses,
        List<NetworkInterface> interfaces,
        boolean hasDefaultRoute,
        List<FileSystem> fileSystems,
        String bootId,
        String agentVersion,
        List<Integer> listeningPorts,
        List<String> kernelDefaults,
        List<String> rebootBecause) {

    /** Those that k3s, etcd and agents are there for. */
    public static final Set<String> ARCHITECTURES = Set.of("amd64", "arm64");

    /** The remedy for a host whose connection comes from an address that it does not have. */
    public static final String NAT_REMEDY =
            "Davit does not support hosts behind NAT, with either address; connect the host and the"
                + " controller without address translation, for example in one network or through a"
                + " VPN";

    public HostFacts {
        addresses = List.copyOf(addresses);
        interfaces = List.copyOf(interfaces);
        fileSystems = List.copyOf(fileSystems);
        listeningPorts = List.copyOf(listeningPorts);
        kernelDefaults = List.copyOf(kernelDefaults);
        rebootBecause = List.copyOf(rebootBecause);
    }

    /** Returns true if the host reported its addresses and this is not one of them. */
    public boolean lacksAddress(String address) {
        return !addresses.isEmpty() && !addresses.contains(address);
    }

    /** Nothing is published for what it says that it is. */
    public boolean isOfUnknownArchitecture() {
        return !ARCHITECTURES.contains(arch);
    }

    /**
     * An address on an interface that is up.
     *
     * @param name "eth0"
     * @param prefix of its network, in bits
     * @param place among the interface's IPv4 addresses, from 1, in the kernel's order; 0: not told
     */
    public record NetworkInterface(String name, String address, int prefix, int place) {}

    /**
     * The file system below a directory; of the nearest existing parent where it is not there yet.
     */
    public record FileSystem(String directory, long sizeBytes, long freeBytes) {}
}
