package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a cluster still does when machines are lost, counted from its spec alone.
 *
 * <ol>
 *   <li>etcd answers while more than half of its members do.
 *   <li>The API answers while etcd and one control-plane host do.
 *   <li>The address that workers and kubeconfigs use leads there while one load balancer is left;
 *       where there are none it is the only server's.
 *   <li>Pods run on whatever stops; without the API nobody starts those of lost workers elsewhere.
 * </ol>
 *
 * @param lost these hosts, by name
 * @param parts in this order
 */
public record Survival(SortedSet<String> lost, List<Part> parts) {

    /**
     * One part of a cluster.
     *
     * @param name "etcd", "API", "endpoint", "workers"
     * @param why "2 of 3 members are left, 2 are needed"
     */
    public record Part(String name, boolean serves, String why) {}

    public Survival {
        lost = Collections.unmodifiableSortedSet(new TreeSet<>(lost));
        parts = List.copyOf(parts);
    }

    /** Without these hosts of the spec, by name. */
    public static Survival without(ClusterSpec spec, Set<String> lost) {
        var hosts = spec.hosts().stream().filter(host -> lost.contains(host.name())).toList();
        return without(spec, count(spec.hosts()), hosts);
    }

    /** Returns the outcome of losing each host alone, in the order of the spec. */
    public static List<Survival> withoutEach(ClusterSpec spec) {
        Counts all = count(spec.hosts());
        return spec.hosts().stream().map(host -> without(spec, all, List.of(host))).toList();
    }

    private record Counts(Map<Role, Integer> hosts) {
        int of(Role role) {
            return hosts.getOrDefault(role, 0);
        }
    }

    private static Counts count(List<HostSpec> hosts) {
        var counts = new EnumMap<Role, Integer>(Role.class);
        hosts.forEach(host -> host.roles().forEach(role -> counts.merge(role, 1, Integer::sum)));
        return new Counts(counts);
    }

    private static Survival without(ClusterSpec spec, Counts all, List<HostSpec> hosts) {
        Counts lost = count(hosts);
        int members = all.of(Role.ETCD);
        int quorum = members / 2 + 1;
        int votes = members - lost.of(Role.ETCD);
        int servers = all.of(Role.CONTROL_PLANE) - lost.of(Role.CONTROL_PLANE);
        boolean etcd = votes >= quorum;
        var parts = new ArrayList<Part>();
        parts.add(
                new Part(
                        "etcd",
                        etcd,
                        "%d of %d members, %d required".formatted(votes, members, quorum)));
        parts.add(
                new Part(
                        "API",
                        etcd && servers > 0,
                        "%d of %d control-plane hosts%s"
                                .formatted(
                                        servers,
                                        all.of(Role.CONTROL_PLANE),
                                        etcd ? "" : ", but no etcd")));
        parts.add(endpoint(spec, all, lost, etcd && servers > 0));
        int workers = all.of(Role.WORKER);
        int left = workers - lost.of(Role.WORKER);
        parts.add(
                new Part("workers", workers == 0 || left > 0, "%d of %d".formatted(left, workers)));
        return new Survival(new TreeSet<>(hosts.stream().map(HostSpec::name).toList()), parts);
    }

    private static Part endpoint(ClusterSpec spec, Counts all, Counts lost, boolean api) {
        int balancers = all.of(Role.LOAD_BALANCER);
        if (balancers == 0) {
            return new Part(
                    "endpoint", api, "no load balancer; clients connect directly to the servers");
        }
        int left = balancers - lost.of(Role.LOAD_BALANCER);
        String of = "%d of %d load balancers".formatted(left, balancers);
        if (left == 0) {
            return new Part("endpoint", false, of);
        }
        boolean byName = spec.endpoint().virtualIp().isEmpty() && balancers > 1;
        return new Part(
                "endpoint",
                api,
                of
                        + (byName && left < balancers
                                ? "; the endpoint's DNS name must not resolve to the addresses of"
                                        + " the lost hosts"
                                : ""));
    }

    /** Those that stop. */
    public List<Part> stopped() {
        return parts.stream().filter(part -> !part.serves()).toList();
    }
}
