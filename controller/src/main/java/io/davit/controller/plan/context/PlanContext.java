package io.davit.controller.plan.context;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import io.davit.controller.model.observed.EtcdVotes;
import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.UpgradeSettings;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What roles look at while they plan: the wanted cluster on the machines that it is bound to.
 *
 * @param hosts by spec name
 * @param leaving bound hosts that are in the spec no more, by name
 * @param losing what hosts that stay are to be no more, by name: each with those roles alone
 * @param nodes of the Kubernetes cluster by name; empty where no server could tell
 * @param etcd what it says of its members
 */
public record PlanContext(
        ClusterSpec spec,
        SortedMap<String, BoundHost> hosts,
        SortedMap<String, BoundHost> leaving,
        SortedMap<String, BoundHost> losing,
        Optional<SortedMap<String, NodeState>> nodes,
        EtcdVotes etcd,
        ClusterRecord record,
        Catalog catalog,
        Material material,
        Instant now,
        Approval approval) {

    public PlanContext {
        hosts = Collections.unmodifiableSortedMap(new TreeMap<>(hosts));
        leaving = Collections.unmodifiableSortedMap(new TreeMap<>(leaving));
        losing = Collections.unmodifiableSortedMap(new TreeMap<>(losing));
    }

    /** The same with other material. */
    public PlanContext with(Material next) {
        return changed(spec, hosts, losing, nodes, next, approval);
    }

    /** The same with other hosts, of which some lose these roles. */
    public PlanContext with(Map<String, BoundHost> others, Map<String, BoundHost> lost) {
        return changed(spec, new TreeMap<>(others), new TreeMap<>(lost), nodes, material, approval);
    }

    /** The same where these nodes are gone. */
    public PlanContext withoutNodes(Set<String> names) {
        return changed(
                spec,
                hosts,
                losing,
                nodes.map(all -> {
                    var left = new TreeMap<>(all);
                    left.keySet().removeAll(names);
                    return left;
                }),
                material,
                approval);
    }

    /** Returns a copy in which no server reports the nodes. */
    public PlanContext withoutApi() {
        return changed(spec, hosts, losing, Optional.empty(), material, approval);
    }

    /** The same where work may be planned for these hosts alone. */
    public PlanContext only(Set<String> names) {
        return changed(spec, hosts, losing, nodes, material, approval.only(names));
    }

    /** The same where the cluster is to be as this says, on the same hosts. */
    public PlanContext with(ClusterSpec wanted) {
        return changed(wanted, hosts, losing, nodes, material, approval);
    }

    private PlanContext changed(
            ClusterSpec wanted,
            SortedMap<String, BoundHost> staying,
            SortedMap<String, BoundHost> lost,
            Optional<SortedMap<String, NodeState>> known,
            Material made,
            Approval approved) {
        return new PlanContext(
                wanted, staying, leaving, lost, known, etcd, record, catalog, made, now, approved);
    }

    /** It has the spec's virtual IP on an interface. */
    public boolean holdsVirtualIp(BoundHost host) {
        return spec.endpoint()
                .virtualIp()
                .flatMap(ip ->
                        host.observed()
                                .observation()
                                .filter(it -> it.facts().addresses().contains(ip)))
                .isPresent();
    }

    /** Its member of etcd leads the others. */
    public boolean leadsEtcd(BoundHost host) {
        return etcd.leader().filter(host.id()::equals).isPresent();
    }

    /** Its member of etcd has a vote, as etcd itself says, whoever has heard of it. */
    public boolean hasEtcdVote(HostId host) {
        return etcd.voters().contains(host);
    }

    /** How hosts take their turns. Nothing of the file's holds up a cluster that is restored. */
    public UpgradeSettings upgrade() {
        return isRestoring() ? UpgradeSettings.USUAL : spec.upgrade();
    }

    /** This plan begins a restore, or no server has come up yet with the data of one. */
    public boolean isRestoring() {
        return approval.restoresSnapshot() || record.restoreIsUnderWay();
    }

    /** Davit has cordoned its node, for work that has not come to its end. */
    public boolean isCordonedByUs(BoundHost host) {
        return node(host.name()).filter(it -> it.cordonedBy().equals(spec.name())).isPresent();
    }

    /**
     * Who can ask the API about this host: the other servers that serve; else itself, or one that
     * is only about to.
     */
    public List<BoundHost> serversFor(BoundHost host) {
        var here = here(Role.CONTROL_PLANE);
        var serving =
                here.stream().filter(it -> it.k3s().filter(UnitState::active).isPresent()).toList();
        var others = serving.stream().filter(it -> !it.name().equals(host.name())).toList();
        return others.isEmpty()
                ? Stream.concat(serving.stream(), here.stream()).limit(1).toList()
                : others;
    }

    /** Returns true for an offline host that was evicted, or named with {@code --unreachable}. */
    public boolean isForceRemoved(BoundHost host) {
        return !host.here()
                && (host.isEvicted() || approval.unreachableHosts().contains(host.name()));
    }

    public boolean allowDowntime() {
        return approval.allowDowntime();
    }

    /** The hosts that are to have this role no more, whether they stay or not. */
    public List<BoundHost> leaving(Role role) {
        return departing().filter(host -> host.has(role)).toList();
    }

    /**
     * Hosts that leave, with all their roles, and those that stay with the roles that they lose.
     */
    public Stream<BoundHost> departing() {
        return Stream.concat(leaving.values().stream(), losing.values().stream());
    }

    /**
     * Its Node object goes with the roles that it is to have no more.
     *
     * @param departing one that leaves, or loses these roles
     */
    public boolean isNodeToGo(BoundHost departing) {
        var staying = Optional.ofNullable(hosts.get(departing.name()));
        return departing.isNode() && staying.filter(BoundHost::isNode).isEmpty();
    }

    /**
     * Its k3s was removed and its node, which Davit had cordoned for that, was not: it is wanted
     * again before it had left. K3s keeps the password that went with the files, and lets no other
     * one in. Where no server can tell, whoever has joined once may have such a node, or that of
     * the machine whose place it takes.
     */
    public boolean hasNodeOfBefore(BoundHost host) {
        boolean replaces = record.wasAnothers(host.k3sRole(), host.name(), host.id());
        // If only a leaving server runs, the plan does not delete a replaced worker's node.
        boolean listed = replaces && host.k3sRole() == Role.WORKER && node(host.name()).isPresent();
        boolean mayHave =
                nodes.isPresent()
                        ? isCordonedByUs(host) || listed
                        : replaces
                                || record.hasJoined(host.k3sRole().text(), host.name(), host.id());
        return mayHave
                && host.k3s()
                        .filter(unit -> unit.running() || !unit.startedWith().isEmpty())
                        .isEmpty();
    }

    /** The node of this name, where a server could tell. */
    public Optional<NodeState> node(String name) {
        return nodes.flatMap(all -> Optional.ofNullable(all.get(name)));
    }

    /** Returns whether nodes cannot become Ready until the user or an add-on installs a CNI. */
    public boolean awaitsNetwork() {
        return spec.leavesCniToUser()
                || (!spec.network().cni().equals("flannel")
                        && nodes.stream()
                                .flatMap(all -> all.values().stream())
                                .noneMatch(node -> node.ready().equals("True")));
    }

    /** What a server is asked until its node is Ready; without a CNI, until it is registered. */
    public ProbeCall nodeIsUp(BoundHost host) {
        boolean none = awaitsNetwork();
        return new ProbeCall(none ? "node-registered" : "node-ready", Map.of("name", host.name()));
    }

    /** The hosts that work may be planned for. */
    public List<BoundHost> touched() {
        return hosts.values().stream().filter(host -> approval.touches(host.name())).toList();
    }

    /** Every host of the cluster has a machine. */
    public boolean complete() {
        return hosts.size() == spec.hosts().size();
    }

    /** The host of this name, which must be in the spec. */
    public BoundHost host(String name) {
        return Optional.ofNullable(hosts.get(name)).orElseThrow();
    }

    /** The hosts with a role, by name, here or away. */
    public List<BoundHost> hosts(Role role) {
        return hosts.values().stream().filter(host -> host.has(role)).toList();
    }

    /** The hosts with a role that can be worked on. */
    public List<BoundHost> here(Role role) {
        return hosts(role).stream().filter(BoundHost::here).toList();
    }

    /** A control-plane host is here whose k3s does not run yet: this plan starts it. */
    public boolean isServerComing() {
        return here(Role.CONTROL_PLANE).stream()
                .anyMatch(host -> host.k3s().filter(UnitState::running).isEmpty());
    }

    /** A server that has come up once is here. */
    public boolean hasServer() {
        return here(Role.CONTROL_PLANE).stream()
                .anyMatch(host ->
                        record.hasJoined(Role.CONTROL_PLANE.text(), host.name(), host.id()));
    }

    /** A reference to a piece of material, in the version that counts now. */
    public Content.SecretRef secret(String name) {
        return new Content.SecretRef(name, material.version(name));
    }

    /** For each host of a role that is away: that it is missed for this cause, and what to do. */
    public List<Blocker> missed(Role role, String cause) {
        return hosts(role).stream()
                .filter(host -> !host.here())
                .map(host -> host.missed(role, cause))
                .toList();
    }
}
