package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.common.Names;
import io.davit.controller.model.spec.ClusterSpec.Endpoint;
import io.davit.controller.model.spec.FieldReader.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads {@code endpoint}: names and the virtual IP that stand for the control plane. */
final class EndpointReader {

    private final ProblemList problems;

    EndpointReader(ProblemList problems) {
        this.problems = problems;
    }

    Endpoint read(FieldReader spec) {
        if (spec.node("endpoint").filter(EndpointReader::isName).isPresent()) {
            return new Endpoint(names(spec.text("endpoint").stream().toList()), Optional.empty());
        }
        var section = spec.section("endpoint");
        if (section.isEmpty()) {
            return new Endpoint(List.of(), Optional.empty());
        }
        var fields = section.get();
        var names = names(fields.texts("names"));
        var virtualIp = fields.text("virtualIp").filter(this::usable);
        fields.end();
        return new Endpoint(names, virtualIp.map(Found::value));
    }

    /** "false" and "6443" are valid DNS names, but here they are never meant as one. */
    private static boolean isName(YamlTree node) {
        return node instanceof YamlTree.Scalar scalar
                && Scalars.truth(scalar.text()).isEmpty()
                && Scalars.wholeNumber(scalar.text()).isEmpty();
    }

    private List<String> names(List<Found<String>> found) {
        var names = new ArrayList<String>();
        for (Found<String> written : found) {
            String canonical = written.value().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
            var name = new Found<>(canonical, written.place(), written.path());
            if (!Names.isDnsName(name.value()) || Cidr.isIpv4(name.value())) {
                problems.add(
                        name,
                        "endpoint-name",
                        "\"" + Names.printable(name.value()) + "\" is not a DNS name",
                        "write a name such as api.example.test, without scheme or port; for an"
                                + " address, write endpoint: {virtualIp: ADDRESS}");
            } else if (names.contains(name.value())) {
                problems.add(
                        name,
                        "duplicate-name",
                        "endpoint name \"" + name.value() + "\" is given twice",
                        "keep one of them");
            } else {
                names.add(name.value());
            }
        }
        return names;
    }

    private boolean usable(Found<String> address) {
        if (address.value().contains(":")) {
            problems.unsupported(address, "IPv6 virtual IPs", "write an IPv4 address");
            return false;
        }
        if (Cidr.isHostAddress(address.value())) {
            return true;
        }
        problems.add(
                address,
                "virtual-ip",
                "\"" + Names.printable(address.value()) + "\" is not an IPv4 address of a host",
                "write an unused address in the load balancers' subnet, such as 198.18.0.100");
        return false;
    }
}
