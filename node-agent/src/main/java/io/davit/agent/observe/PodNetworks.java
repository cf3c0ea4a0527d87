package io.davit.agent.observe;

import io.davit.agent.profile.Leftovers;
import io.davit.agent.profile.Profile;
import io.davit.agent.system.FileView;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Networks of pods that an earlier cluster left: interfaces of the kernel, and configuration for
 * containerd. With the latter a new node is Ready at once, and its pods fail.
 */
public final class PodNetworks {

    /**
     * Where containerd looks unless it is told otherwise. Flannel of K3s has a folder of its own,
     * and is not disturbed by what lies here.
     */
    public static final String DIRECTORY = "/etc/cni/net.d";

    private static final String INTERFACES = "/proc/net/dev";
    private static final int LONGEST = 1 << 20;

    /**
     * What plugins of clusters write of themselves. Podman and others have files of their own
     * there, which stay, also where Cilium has set them aside.
     */
    private static final Pattern OF_CLUSTERS =
            Pattern.compile("cilium|calico|flannel|multus|antrea|weave|kube-router|kube-ovn");

    private PodNetworks() {}

    /** An interface that our K3s would meet; pods then get no network, or none between nodes. */
    static Optional<Obstacle> interfaces(Profile profile, ReadOnlyHost host) throws IOException {
        if (host.ledger().artifacts().containsKey("k3s")) {
            return Optional.empty(); // they are those of our own
        }
        var known = profile.leftovers().map(Leftovers::interfaces).orElse(List.of());
        var left = present(host).stream().filter(known::contains).toList();
        return left.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Obstacle.newBuilder()
                                .setKind(ObstacleKind.OBSTACLE_KIND_LEFTOVER_NETWORK)
                                .setWhat(left.getFirst())
                                .setWhy(
                                        "an earlier cluster left behind the network interface "
                                                + String.join(", ", left))
                                .setRemedy(
                                        "reboot the host, or run: ip link delete "
                                                + String.join("; ip link delete ", left))
                                .build());
    }

    /**
     * Names of this network name space's interfaces. In a container /sys/class/net may be another
     * one's.
     */
    private static List<String> present(FileView host) throws IOException {
        return text(INTERFACES, host)
                .lines()
                .filter(line -> line.contains(":"))
                .map(line -> line.substring(0, line.indexOf(':')).strip())
                .toList();
    }

    /** Only in the way of a cluster that brings its own network. */
    static Optional<Obstacle> configuration(Profile profile, ReadOnlyHost host) throws IOException {
        if (profile.leftovers().isEmpty() || host.ledger().artifacts().containsKey("k3s")) {
            return Optional.empty();
        }
        List<String> left = ofClusters(host);
        return left.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Obstacle.newBuilder()
                                .setKind(ObstacleKind.OBSTACLE_KIND_LEFTOVER_NETWORK)
                                .setWhat(DIRECTORY)
                                .setWhy(
                                        "an earlier cluster left behind the CNI configuration %s, which the new node would use"
                                                .formatted(String.join(", ", left)))
                                .setRemedy("run: rm -r " + String.join(" ", left))
                                .build());
    }

    /** Files and folders below {@link #DIRECTORY} that a cluster's plugin wrote. */
    public static List<String> ofClusters(FileView host) throws IOException {
        var found = new ArrayList<String>();
        for (String name : host.list(DIRECTORY)) {
            String path = DIRECTORY + "/" + name;
            boolean file = host.status(path).filter(status -> status.isFile()).isPresent();
            if (!name.endsWith(".cilium_bak")
                    && OF_CLUSTERS.matcher(name + (file ? text(path, host) : "")).find()) {
                found.add(path);
            }
        }
        return found;
    }

    private static String text(String file, FileView host) throws IOException {
        return host.status(file).isEmpty()
                ? ""
                : new String(host.read(file, LONGEST), StandardCharsets.UTF_8);
    }
}
