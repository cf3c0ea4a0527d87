package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ClusterSpec.Network;
import io.davit.controller.model.spec.ClusterSpec.PoolSpec;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Kubernetes cuts the range of Pods into one of 256 addresses for each node, or as {@code
 * node-cidr-mask-size} says. A node beyond the last one never gets Ready, and the range cannot be
 * changed later (k3s-io/k3s#5556).
 */
final class PodRanges {

    private static final Pattern SIZE = Pattern.compile("[0-9]{1,2}");
    private static final int DEFAULT_MASK = 24;

    private final ProblemList problems;
    private final Places places;

    PodRanges(ProblemList problems, Places places) {
        this.problems = problems;
        this.places = places;
    }

    /**
     * @param server k3s' keys for servers
     */
    void check(
            Map<String, Object> server,
            Network network,
            List<HostSpec> hosts,
            List<PoolSpec> pools) {
        var range = Cidr.parse(network.clusterCidrs().getFirst()).orElseThrow();
        int mask = mask(server);
        long room = range.prefix() > mask ? 0 : 1L << mask - range.prefix();
        long nodes =
                hosts.stream().filter(HostSpec::isNode).count()
                        + pools.stream().mapToLong(PoolSpec::max).sum();
        if (room == 0 || nodes > room && network.cni().equals("flannel")) {
            String path = "network.clusterCidrs";
            problems.add(
                    places.of(path),
                    path,
                    "pod-range",
                    "%s is large enough for %d nodes with a /%d each, but the spec allows up to %d nodes"
                            .formatted(range, room, mask, nodes),
                    "use a range of /%d or larger (it cannot be changed later), or reduce the field max of the pools"
                            .formatted(mask - (64 - Long.numberOfLeadingZeros(nodes - 1))));
        }
    }

    private static int mask(Map<String, Object> server) {
        return Stream.of("node-cidr-mask-size-ipv4", "node-cidr-mask-size")
                .flatMap(flag ->
                        PassedFlags.value(server, "kube-controller-manager-arg", flag).stream())
                .filter(size -> SIZE.matcher(size).matches())
                .findFirst()
                .map(Integer::parseInt)
                .orElse(DEFAULT_MASK);
    }
}
