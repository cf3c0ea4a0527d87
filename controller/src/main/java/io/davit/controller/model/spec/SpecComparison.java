package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ClusterSpec.PoolSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares a new spec with the accepted one. A field is <em>live</em> (changed by an apply) or
 * <em>fixed</em> at creation; changes of the latter are problems that name old and new value.
 *
 * <table>
 *   <caption>fields</caption>
 *   <tr><td>live</td><td>k3s.version and etcd.version (the planner knows from what runs which may come next), k3s.server, k3s.agent (but cluster-domain), etcd's settings (a quota only grows), endpoint, the load balancers' port, registries, pools, spares, labels and taints of a host,
 *       new and removed hosts, a host's roles, the address of a host whose machine is replaced or has moved</td></tr>
 *   <tr><td>fixed</td><td>network, cluster-domain, service-node-port-range</td></tr>
 * </table>
 *
 * @param changes all fields that differ, by path
 * @param problems why the change cannot be accepted; empty when it can
 */
public record SpecComparison(List<FieldChange> changes, List<Problem> problems) {

    private static final Set<String> FIXED_PASSTHROUGH =
            Set.of("k3s.server.cluster-domain", "k3s.server.service-node-port-range");

    public SpecComparison {
        changes = List.copyOf(changes);
        problems = List.copyOf(problems);
    }

    /**
     * @param read the reading of the new spec, which must be valid
     * @param movable names of the hosts whose address may change
     */
    public static SpecComparison of(ValidSpec accepted, ReadSpec read, Set<String> movable) {
        var next = read.spec().orElseThrow();
        var before = flat(accepted.cluster());
        var after = flat(next.cluster());
        var changes = new ArrayList<FieldChange>();
        var problems = new ProblemList();
        var paths = new TreeSet<>(before.keySet());
        paths.addAll(after.keySet());
        for (String path : paths) {
            String old = before.getOrDefault(path, "");
            String now = after.getOrDefault(path, "");
            if (!old.equals(now)) {
                changes.add(new FieldChange(path, old, now));
                if (!isMovable(path, movable)) {
                    judge(path, old, now, read, problems);
                }
            }
        }
        return new SpecComparison(changes, problems.sorted());
    }

    /** All fields of a spec, as they are new in one that is the first of its cluster. */
    public static List<FieldChange> fields(ClusterSpec spec) {
        return flat(spec).entrySet().stream()
                .map(field -> new FieldChange(field.getKey(), "", field.getValue()))
                .toList();
    }

    private static boolean isMovable(String path, Set<String> movable) {
        return path.endsWith("].address")
                && movable.contains(path.substring("hosts[".length(), path.indexOf(']')));
    }

    private static void judge(
            String path, String old, String now, ReadSpec read, ProblemList problems) {
        var place = read.places().of(placeOf(path, read));
        if (path.startsWith("network.") || FIXED_PASSTHROUGH.contains(path)) {
            problems.add(
                    place,
                    path,
                    "fixed",
                    "%s cannot change after the cluster is created: it is %s, and would become %s"
                            .formatted(path, shown(old), shown(now)),
                    "keep " + shown(old));
            return;
        }
        if (path.endsWith("].address") && !old.isEmpty() && !now.isEmpty()) {
            problems.add(
                    place,
                    path,
                    "address",
                    "%s would change from %s to %s, but the host's machine is offline, does not connect from the new address, or does not have it"
                            .formatted(path, old, now),
                    "keep %s, or change the address on the host first and wait until `davit hosts` shows it; if another machine replaces this one, apply with --replace %s"
                            .formatted(old, path.substring("hosts[".length(), path.indexOf(']'))));
            return;
        }
        if (path.equals("etcd." + EtcdSettings.QUOTA) && quota(now) < quota(old)) {
            problems.add(
                    place,
                    path,
                    "quota",
                    "%s cannot shrink from %d to %d: etcd stops all writes when its data is larger than this limit"
                            .formatted(path, quota(old), quota(now)),
                    "keep " + quota(old));
            return;
        }
        if (path.equals("loadBalancer.port")
                && !old.isEmpty()
                && !now.isEmpty()
                && read.spec().orElseThrow().cluster().loadBalancerPort().isEmpty()) {
            problems.add(
                    place,
                    path,
                    "port-moves",
                    "the default load balancer port would change from %s to %s, because it depends on whether a load balancer shares a host with a server"
                            .formatted(old, now),
                    ("keep these roles on the same hosts as before, or set loadBalancer.port: %s;"
                         + " changing the port restarts K3s on the workers and requires new"
                         + " kubeconfigs")
                            .formatted(now));
        }
    }

    private static long quota(String value) {
        return value.isEmpty() ? EtcdSettings.DEFAULT_QUOTA : Long.parseLong(value);
    }

    private static String shown(String value) {
        return value.isEmpty() ? "absent" : value;
    }

    /** Hosts are compared by name and stand in the file by number. */
    private static String placeOf(String path, ReadSpec read) {
        if (!path.startsWith("hosts[")) {
            return path;
        }
        String name = path.substring("hosts[".length(), path.indexOf(']'));
        List<HostSpec> hosts = read.spec().orElseThrow().cluster().hosts();
        for (int i = 0; i < hosts.size(); i++) {
            if (hosts.get(i).name().equals(name)) {
                return "hosts[" + i + "]" + path.substring(path.indexOf(']') + 1);
            }
        }
        return "hosts";
    }

    private static Map<String, String> flat(ClusterSpec spec) {
        var flat = new TreeMap<String, String>();
        flat.put("k3s.version", spec.k3sVersion().toString());
        flat.put("etcd.version", spec.etcdVersion().toString());
        spec.etcdSettings().forEach((key, value) -> flat.put("etcd." + key, value.toString()));
        if (!spec.etcdAutoDefrag()) {
            flat.put("etcd.autoDefrag", "false");
        }
        spec.snapshots()
                .every()
                .ifPresent(it -> flat.put("etcd.snapshots.every", DurationText.of(it)));
        spec.snapshots().keep().ifPresent(it -> flat.put("etcd.snapshots.keep", "" + it));
        flat.putAll(spec.upgrade().fields());
        spec.server().forEach((key, value) -> flat.put("k3s.server." + key, value.toString()));
        spec.agent().forEach((key, value) -> flat.put("k3s.agent." + key, value.toString()));
        flat.put("network.cni", spec.network().cni());
        if (spec.network().cni().equals("flannel")) {
            flat.put("network.flannelBackend", spec.network().flannelBackend());
        }
        flat.put("network.clusterCidrs", spec.network().clusterCidrs().toString());
        flat.put("network.serviceCidrs", spec.network().serviceCidrs().toString());
        if (!spec.endpoint().names().isEmpty()) {
            flat.put("endpoint.names", spec.endpoint().names().toString());
        }
        spec.endpoint().virtualIp().ifPresent(ip -> flat.put("endpoint.virtualIp", ip));
        if (!spec.hosts(Role.LOAD_BALANCER).isEmpty()) {
            // the effective one: a new host must not move it
            flat.put("loadBalancer.port", "" + spec.balancerPort());
        }
        spec.registries()
                .mirrors()
                .forEach((name, mirror) ->
                        flat.put("registries.mirrors." + name, mirror.toString()));
        spec.registries()
                .tls()
                .forEach((name, tls) -> flat.put("registries.configs." + name, tls.toString()));
        spec.registries()
                .auth()
                .forEach((name, auth) ->
                        auth.forEach((key, value) ->
                                flat.put(
                                        "registries.configs.%s.auth.%s".formatted(name, key),
                                        value.toString())));
        for (PoolSpec pool : spec.pools()) {
            String path = "pools[" + pool.name() + "]";
            flat.put(path + ".max", "" + pool.max());
            labelsAndTaints(flat, path, pool.labels(), pool.taints());
        }
        spec.addons().forEach(addon -> flat.putAll(addon.fields()));
        if (spec.selfHealing()) {
            flat.put("selfHealing", "true");
        }
        spec.spareAfter().ifPresent(it -> flat.put("spares.after", DurationText.of(it)));
        for (HostSpec host : spec.hosts()) {
            if (host.pool().isPresent()) {
                continue; // it stands in no file
            }
            String path = "hosts[" + host.name() + "]";
            flat.put(path + ".address", host.address());
            flat.put(path + ".roles", host.roles().toString());
            labelsAndTaints(flat, path, host.labels(), host.taints());
        }
        return flat;
    }

    private static void labelsAndTaints(
            Map<String, String> flat,
            String path,
            Map<String, String> labels,
            List<String> taints) {
        if (!labels.isEmpty()) {
            flat.put(path + ".labels", labels.toString());
        }
        if (!taints.isEmpty()) {
            flat.put(path + ".taints", taints.toString());
        }
    }
}
