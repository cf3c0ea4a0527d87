package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.model.spec.ClusterSpec.Network;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.version.K3sVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads {@code network}; the defaults are k3s' own. */
final class NetworkReader {

    static final Network DEFAULT =
            new Network("flannel", "vxlan", List.of("10.42.0.0/16"), List.of("10.43.0.0/16"));

    private static final List<String> CNIS = List.of("flannel", "cilium", "none");
    private static final List<String> BACKENDS = List.of("vxlan", "host-gw", "wireguard-native");

    private final ProblemList problems;

    NetworkReader(ProblemList problems) {
        this.problems = problems;
    }

    Network read(Optional<FieldReader> section, Optional<K3sVersion> k3s) {
        if (section.isEmpty()) {
            return DEFAULT;
        }
        var fields = section.get();
        String cni = oneOf(fields.text("cni"), CNIS).orElse(DEFAULT.cni());
        var backend = fields.text("flannelBackend");
        String flannelBackend = oneOf(backend, BACKENDS).orElse(DEFAULT.flannelBackend());
        if (!cni.equals("flannel") && backend.isPresent()) {
            problems.add(
                    backend.get(),
                    "wrong-value",
                    "flannelBackend is given, but cni is " + cni,
                    "remove flannelBackend, or write \"cni: flannel\"");
        }
        var clusterCidrs = cidrs(fields.texts("clusterCidrs"), 8, DEFAULT.clusterCidrs());
        // Before 1.34 the API server refuses more than 2^20 Service addresses
        // (feature gate DisableAllocatorDualWrite).
        int largest = k3s.filter(it -> !it.atLeast(1, 34)).isPresent() ? 12 : 8;
        var serviceCidrs = cidrs(fields.texts("serviceCidrs"), largest, DEFAULT.serviceCidrs());
        fields.end();
        return new Network(cni, flannelBackend, clusterCidrs, serviceCidrs);
    }

    private Optional<String> oneOf(Optional<Found<String>> found, List<String> known) {
        return found.flatMap(text -> {
            if (known.contains(text.value())) {
                return Optional.of(text.value());
            }
            problems.add(
                    text,
                    "wrong-value",
                    "unknown value \"%s\"%s"
                            .formatted(
                                    Names.printable(text.value()),
                                    Nearest.hint(text.value(), known)),
                    "one of " + String.join(", ", known));
            return Optional.empty();
        });
    }

    /**
     * @param largest prefix; the API server ends at a larger range for services
     */
    private List<String> cidrs(List<Found<String>> found, int largest, List<String> otherwise) {
        if (found.isEmpty()) {
            return otherwise;
        }
        var cidrs = new ArrayList<String>();
        for (Found<String> text : found) {
            if (text.value().contains(":")) {
                problems.unsupported(text, "IPv6 networks", "write an IPv4 range");
                continue;
            }
            if (!cidrs.isEmpty()) {
                problems.unsupported(text, "more than one range", "keep one of them");
                continue;
            }
            var range = Cidr.parse(text.value()).filter(c -> !c.hasHostBits());
            if (range.filter(c -> c.prefix() >= largest && c.prefix() <= 28).isEmpty()) {
                problems.add(
                        text,
                        "cidr",
                        "\"%s\" is %s"
                                .formatted(
                                        Names.printable(text.value()),
                                        range.isPresent()
                                                ? "too large or too small"
                                                : "not a range of IPv4 addresses"),
                        "write the network address and a prefix length from %d to 28, such as 198.19.0.0/17"
                                .formatted(largest));
            } else {
                cidrs.add(text.value());
            }
        }
        return cidrs.isEmpty() ? otherwise : cidrs;
    }
}
