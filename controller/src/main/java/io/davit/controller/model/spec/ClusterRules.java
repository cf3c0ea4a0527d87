package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ClusterSpec.Network;
import java.util.ArrayList;
import java.util.List;

/** The rules that need the whole cluster to look at. */
final class ClusterRules {

    /** Each write waits for more than half of them. */
    private static final int MOST_ETCD_MEMBERS = 7;

    private final ProblemList problems;
    private final Places places;

    ClusterRules(ProblemList problems, Places places) {
        this.problems = problems;
        this.places = places;
    }

    void check(List<HostSpec> hosts, Network network) {
        rangesDoNotOverlap(hosts, network);
        etcdCount(hosts);
        controlPlane(hosts);
        noWorkerBesideAnotherUnit(hosts);
    }

    private void rangesDoNotOverlap(List<HostSpec> hosts, Network network) {
        var ranges = new ArrayList<Range>();
        addRanges(ranges, network.clusterCidrs(), "network.clusterCidrs");
        addRanges(ranges, network.serviceCidrs(), "network.serviceCidrs");
        for (int i = 0; i < ranges.size(); i++) {
            for (int j = 0; j < i; j++) {
                if (ranges.get(i).cidr().overlaps(ranges.get(j).cidr())) {
                    add(
                            ranges.get(i).path(),
                            "cidr-overlap",
                            "%s and %s (%s) overlap"
                                    .formatted(
                                            ranges.get(i).cidr(),
                                            ranges.get(j).cidr(),
                                            ranges.get(j).path()),
                            "use separate ranges for Pods and Services");
                }
            }
        }
        for (HostSpec host : hosts) {
            for (Range range : ranges) {
                if (range.cidr().contains(host.address())) {
                    add(
                            range.path(),
                            "cidr-overlap",
                            "%s contains the address of host %s (%s)"
                                    .formatted(range.cidr(), host.name(), host.address()),
                            "choose a range that contains no host address");
                }
            }
        }
    }

    private void addRanges(List<Range> ranges, List<String> cidrs, String path) {
        for (int i = 0; i < cidrs.size(); i++) {
            String where = path + "[" + i + "]";
            Cidr.parse(cidrs.get(i)).ifPresent(cidr -> ranges.add(new Range(cidr, where)));
        }
    }

    private record Range(Cidr cidr, String path) {}

    private void etcdCount(List<HostSpec> hosts) {
        int members = count(hosts, Role.ETCD);
        if (members == 0 || members > MOST_ETCD_MEMBERS) {
            add(
                    "hosts",
                    "etcd-count",
                    members + " hosts have the role etcd",
                    "give the role to 1, 3, 5 or 7 hosts");
        }
    }

    private void controlPlane(List<HostSpec> hosts) {
        int servers = count(hosts, Role.CONTROL_PLANE);
        if (servers == 0) {
            add(
                    "hosts",
                    "no-control-plane",
                    "no host has the role control-plane",
                    "give the role to at least one host");
        }
    }

    private void noWorkerBesideAnotherUnit(List<HostSpec> hosts) {
        for (HostSpec host : hosts) {
            if (host.has(Role.CONTROL_PLANE) && host.keepsPodsAway() && host.has(Role.WORKER)) {
                add(
                        "hosts",
                        "taint",
                        "host "
                                + host.name()
                                + " is also a worker, but its taint prevents Pods from being"
                                + " scheduled on it",
                        "remove the taint or the role worker");
            }
        }
    }

    private static int count(List<HostSpec> hosts, Role role) {
        return (int) hosts.stream().filter(host -> host.has(role)).count();
    }

    private void add(String path, String code, String message, String remedy) {
        problems.add(places.of(path), path, code, message, remedy);
    }
}
