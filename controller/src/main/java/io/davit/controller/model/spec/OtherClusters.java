package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import java.util.List;
import java.util.function.Predicate;

/**
 * The rules between clusters: a host is in one of them, and an address stands for one thing. Two
 * load balancers of different clusters with the same virtual IP would not hear each other, and both
 * would hold it.
 */
public final class OtherClusters {

    private OtherClusters() {}

    /**
     * What a valid spec has in common with others and must not.
     *
     * @param others the accepted clusters; one of the same name is passed over
     * @param seen clusters that may be named
     */
    public static List<Problem> problems(
            ReadSpec read, List<ClusterSpec> others, Predicate<String> seen) {
        var problems = new ProblemList();
        var spec = read.spec().orElseThrow().cluster();
        for (ClusterSpec other : others) {
            if (!other.name().equals(spec.name())) {
                compare(spec, other, seen.test(other.name()), read.places(), problems);
            }
        }
        return problems.sorted();
    }

    private static String named(String thing, ClusterSpec other, boolean seen) {
        return seen ? "%s of cluster %s".formatted(thing, other.name()) : "used by another cluster";
    }

    private static void compare(
            ClusterSpec spec,
            ClusterSpec other,
            boolean seen,
            Places places,
            ProblemList problems) {
        for (int i = 0; i < spec.hosts().size(); i++) {
            HostSpec host = spec.hosts().get(i);
            String path = "hosts[" + i + "].address";
            for (HostSpec theirs : other.hosts()) {
                if (theirs.address().equals(host.address())) {
                    problems.add(
                            places.of(path),
                            path,
                            "other-cluster",
                            host.address() + " is " + named("host " + theirs.name(), other, seen),
                            "a host can belong to only one cluster; use another machine");
                }
            }
            if (other.endpoint().virtualIp().equals(java.util.Optional.of(host.address()))) {
                problems.add(
                        places.of(path),
                        path,
                        "other-cluster",
                        host.address() + " is " + named("the virtual IP", other, seen),
                        "give the machine a different address");
            }
        }
        spec.endpoint()
                .virtualIp()
                .ifPresent(address -> virtualIp(address, other, seen, places, problems));
    }

    private static void virtualIp(
            String address, ClusterSpec other, boolean seen, Places places, ProblemList problems) {
        String path = "endpoint.virtualIp";
        boolean theirs = other.endpoint().virtualIp().filter(address::equals).isPresent();
        var host = other.hosts().stream().filter(h -> h.address().equals(address)).findFirst();
        if (theirs || host.isPresent()) {
            problems.add(
                    places.of(path),
                    path,
                    "other-cluster",
                    address
                            + " is "
                            + named(
                                    host.map(h -> "host " + h.name()).orElse("the virtual IP"),
                                    other,
                                    seen),
                    "choose an unused address in the load balancers' subnet");
        }
    }
}
