package io.davit.controller.model.spec;

import io.davit.common.LabelsAndTaints;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A cluster as wanted, with every default filled in.
 *
 * @param name of the cluster
 * @param server allowed k3s keys passed through to the servers: String, Long, Boolean, List of
 *     String wherever k3s takes several; see {@link #serverKeys}
 * @param agent the same for every node
 * @param etcdSettings by etcd's own names; empty ones are etcd's defaults
 * @param etcdAutoDefrag the controller defragments etcd members on its own
 * @param snapshots of etcd, taken by the controller
 * @param upgrade how k3s gets another version
 * @param loadBalancerPort as the spec has it; see {@link #balancerPort}
 * @param pools workers that join by booting; their members are hosts, too
 * @param spareAfter how long a worker is away until a spare machine takes its place by itself;
 *     empty: none ever does
 * @param selfHealing the controller repairs drift and single unhealthy hosts on its own
 * @param hosts those that the file names, and the members of its pools
 */
public record ClusterSpec(
        String name,
        K3sVersion k3sVersion,
        Map<String, Object> server,
        Map<String, Object> agent,
        EtcdVersion etcdVersion,
        Map<String, Long> etcdSettings,
        boolean etcdAutoDefrag,
        Snapshots snapshots,
        UpgradeSettings upgrade,
        Network network,
        Endpoint endpoint,
        Optional<Integer> loadBalancerPort,
        Registries registries,
        List<PoolSpec> pools,
        Optional<Duration> spareAfter,
        boolean selfHealing,
        List<Addon> addons,
        List<HostSpec> hosts) {

    /** Where k3s servers and the balancers before them listen. */
    public static final int API_PORT = 6443;

    /** A load balancer beside a server on one host cannot have the server's port. */
    private static final int BESIDE_SERVER = 8443;

    public ClusterSpec {
        server = Collections.unmodifiableSortedMap(new TreeMap<>(server));
        agent = Collections.unmodifiableSortedMap(new TreeMap<>(agent));
        etcdSettings = Collections.unmodifiableSortedMap(new TreeMap<>(etcdSettings));
        pools = List.copyOf(pools);
        addons = List.copyOf(addons);
        hosts = List.copyOf(hosts);
    }

    /** Returns the database size at which etcd rejects writes. */
    public long etcdQuotaBytes() {
        return etcdSettings.getOrDefault(EtcdSettings.QUOTA, EtcdSettings.DEFAULT_QUOTA);
    }

    /** The same with other hosts. */
    public ClusterSpec withHosts(List<HostSpec> other) {
        return with(upgrade, other);
    }

    /** Returns a copy with other versions of K3s and etcd. */
    public ClusterSpec withVersions(K3sVersion k3s, EtcdVersion etcd) {
        return new ClusterSpec(
                name,
                k3s,
                server,
                agent,
                etcd,
                etcdSettings,
                etcdAutoDefrag,
                snapshots,
                upgrade,
                network,
                endpoint,
                loadBalancerPort,
                registries,
                pools,
                spareAfter,
                selfHealing,
                addons,
                hosts);
    }

    /** The same where nothing of the file's holds up a host's turn. */
    public ClusterSpec unhindered() {
        return with(upgrade.unhindered(), hosts);
    }

    private ClusterSpec with(UpgradeSettings turns, List<HostSpec> other) {
        return new ClusterSpec(
                name,
                k3sVersion,
                server,
                agent,
                etcdVersion,
                etcdSettings,
                etcdAutoDefrag,
                snapshots,
                turns,
                network,
                endpoint,
                loadBalancerPort,
                registries,
                pools,
                spareAfter,
                selfHealing,
                addons,
                other);
    }

    /**
     * What servers get of k3s' keys: those of every node, and then their own. Of a list they get
     * both parts, as k3s itself joins them for {@code kubelet-arg+}; of a flag that is in both the
     * later one counts, the servers'.
     */
    public Map<String, Object> serverKeys() {
        var keys = new TreeMap<>(agent);
        server.forEach((key, value) -> keys.merge(key, value, ClusterSpec::joined));
        return keys;
    }

    private static Object joined(Object all, Object own) {
        if (!(all instanceof List<?> first) || !(own instanceof List<?> second)) {
            return own;
        }
        var items = new LinkedHashSet<Object>(first);
        items.removeAll(second); // what stands last counts
        items.addAll(second);
        return List.copyOf(items);
    }

    /** The k3s of hosts that are no servers: never a newer one than theirs. */
    public K3sVersion workerVersion() {
        return upgrade.holdWorkersAt()
                .filter(it -> it.compareTo(k3sVersion) < 0)
                .orElse(k3sVersion);
    }

    /** They are to run an older k3s than the servers. */
    public boolean holdsWorkers() {
        return !workerVersion().equals(k3sVersion);
    }

    /** The k3s that this host is to run. */
    public K3sVersion k3sVersion(HostSpec host) {
        return host.has(Role.CONTROL_PLANE) ? k3sVersion : workerVersion();
    }

    /** Returns whether the user installs the CNI, so that Davit cannot wait for Ready nodes. */
    public boolean leavesCniToUser() {
        return network.cni().equals("none") && addons.stream().noneMatch(Addon::network);
    }

    /** Returns the names of the secrets that the spec refers to. */
    public SortedSet<String> secretNames() {
        var names = new TreeSet<String>();
        addons.forEach(addon -> names.addAll(addon.secretNames()));
        for (var credentials : registries.auth().values()) {
            for (SpecValue value : credentials.values()) {
                if (value instanceof SpecValue.SecretReference(var secret)) {
                    names.add(secret);
                }
            }
        }
        return names;
    }

    public Optional<PoolSpec> pool(String wanted) {
        return pools.stream().filter(pool -> pool.name().equals(wanted)).findFirst();
    }

    /** The hosts with a role, by name. */
    public List<HostSpec> hosts(Role role) {
        return hosts.stream()
                .filter(host -> host.roles().contains(role))
                .sorted(java.util.Comparator.comparing(HostSpec::name))
                .toList();
    }

    /**
     * The port of every load balancer: the spec's, else 6443, or 8443 where one is beside a server.
     */
    public int balancerPort() {
        boolean together =
                hosts(Role.LOAD_BALANCER).stream().anyMatch(host -> host.has(Role.CONTROL_PLANE));
        return loadBalancerPort.orElse(together ? BESIDE_SERVER : API_PORT);
    }

    public Optional<HostSpec> host(String name) {
        return hosts.stream().filter(host -> host.name().equals(name)).findFirst();
    }

    /**
     * Of etcd's data.
     *
     * @param every how often one is taken; empty: when somebody asks for it
     * @param keep how many are kept; empty: as the controller's configuration says
     */
    public record Snapshots(Optional<Duration> every, Optional<Integer> keep) {

        /** Nothing is said of them. */
        public static final Snapshots NONE = new Snapshots(Optional.empty(), Optional.empty());
    }

    /**
     * @param cni "flannel", "cilium" or "none"
     * @param flannelBackend "vxlan", "host-gw", "wireguard-native"
     */
    public record Network(
            String cni,
            String flannelBackend,
            List<String> clusterCidrs,
            List<String> serviceCidrs) {

        public Network {
            clusterCidrs = List.copyOf(clusterCidrs);
            serviceCidrs = List.copyOf(serviceCidrs);
        }
    }

    /** Names and the address that stand for the control plane; both may be missing. */
    public record Endpoint(List<String> names, Optional<String> virtualIp) {

        public Endpoint {
            names = List.copyOf(names);
        }
    }

    /**
     * Where nodes pull images from, in the terms of k3s' registries.yaml.
     *
     * @param mirrors by registry host name, or "*"
     * @param tls by registry host name
     * @param auth the credentials of the registries that have any; each is also in {@code tls}
     * @see <a href="https://docs.k3s.io/installation/private-registry">private registry</a>
     */
    public record Registries(
            Map<String, Mirror> mirrors,
            Map<String, RegistryTls> tls,
            Map<String, Map<String, SpecValue>> auth) {

        /** Images come from where their names say. */
        public static final Registries NONE = new Registries(Map.of(), Map.of(), Map.of());

        public Registries {
            mirrors = Collections.unmodifiableSortedMap(new TreeMap<>(mirrors));
            tls = Collections.unmodifiableSortedMap(new TreeMap<>(tls));
            auth = Collections.unmodifiableSortedMap(new TreeMap<>(auth));
        }

        public boolean isEmpty() {
            return mirrors.isEmpty() && tls.isEmpty();
        }
    }

    /**
     * What stands in for a registry.
     *
     * @param endpoints URLs, tried in this order
     * @param rewrites regular expression of a repository's name to its replacement
     */
    public record Mirror(List<String> endpoints, Map<String, String> rewrites) {

        public Mirror {
            endpoints = List.copyOf(endpoints);
            rewrites = Collections.unmodifiableSortedMap(new TreeMap<>(rewrites));
        }
    }

    /**
     * How a registry's certificate is judged.
     *
     * @param caFile path on every node
     * @param client with which nodes prove who they are
     */
    public record RegistryTls(
            Optional<String> caFile, Optional<ClientFiles> client, boolean insecureSkipVerify) {

        /** As for a registry of which nothing is said. */
        public static final RegistryTls DEFAULT =
                new RegistryTls(Optional.empty(), Optional.empty(), false);
    }

    /** Paths on every node. */
    public record ClientFiles(String certificate, String key) {}

    /**
     * Workers that nobody names: a host that enrols with a token of the pool is one.
     *
     * @param name a host's name is NAME-XXXXXXXX
     * @param max how many hosts it may have
     * @param taints as those of a host
     */
    public record PoolSpec(String name, int max, Map<String, String> labels, List<String> taints) {

        public PoolSpec {
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
            taints = List.copyOf(taints);
        }

        /** A member as it is wanted. */
        public HostSpec member(String host, String address) {
            return new HostSpec(
                    host, address, List.of(Role.WORKER), labels, taints, Optional.of(name));
        }
    }

    /**
     * A host of the cluster.
     *
     * @param name RFC 1123 label, also the k3s node name
     * @param roles in the order of {@link Role}
     * @param taints "key=value:Effect" or "key:Effect"
     * @param pool that it is a member of; empty for a host that the file names
     */
    public record HostSpec(
            String name,
            String address,
            List<Role> roles,
            Map<String, String> labels,
            List<String> taints,
            Optional<String> pool) {

        /** Keeps Pods off a server that is no worker. */
        private static final String DEDICATED = "CriticalAddonsOnly=true:NoExecute";

        public HostSpec {
            roles = roles.stream().sorted().toList();
            labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
            taints = List.copyOf(taints);
        }

        /** One that the file names. */
        public HostSpec(
                String name,
                String address,
                List<Role> roles,
                Map<String, String> labels,
                List<String> taints) {
            this(name, address, roles, labels, taints, Optional.empty());
        }

        public boolean has(Role role) {
            return roles.contains(role);
        }

        /** k3s runs there; a server is a node, too. */
        public boolean isNode() {
            return has(Role.WORKER) || has(Role.CONTROL_PLANE);
        }

        /** It has no other role, and so knows nothing but the agent token. */
        public boolean isOnlyWorker() {
            return roles.equals(List.of(Role.WORKER));
        }

        /**
         * Whether a taint of its own does what Davit's does on servers, with whatever value: a node
         * cannot have both.
         */
        boolean keepsPodsAway() {
            return LabelsAndTaints.of(Map.of(), taints).parts().stream()
                    .anyMatch(taint ->
                            taint.key().equals("CriticalAddonsOnly")
                                    && taint.effect().equals("NoExecute"));
        }

        /** What its node is to have: a server that is no worker runs none of the users' Pods. */
        public LabelsAndTaints labelsAndTaints() {
            var all = new ArrayList<>(taints);
            if (has(Role.CONTROL_PLANE) && !has(Role.WORKER) && !keepsPodsAway()) {
                all.add(DEDICATED);
            }
            return LabelsAndTaints.of(labels, all);
        }
    }
}
