package io.davit.controller.model.observed;

import io.davit.common.HostId;
import io.davit.common.NodeState;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * All enrolled hosts that a plan may look at, by identity: those of the cluster and the free ones.
 *
 * @param nodes of the Kubernetes cluster by name; empty where no server could tell
 * @param nodesAreCut the list of nodes may be incomplete, so an unlisted node may exist
 * @param etcd what it says of its members
 * @param takenAddresses addresses at which a machine answers that is none of the cluster's
 * @param lackingWorkloads names of what lacks Pods in kube-system; empty where nobody was asked, or
 *     could tell
 * @param missingFiles files that the spec refers to and that a host reported as missing
 * @param addons the add-ons whose state a server reported, by name
 */
public record ObservedCluster(
        Map<HostId, ObservedHost> hosts,
        Optional<SortedMap<String, NodeState>> nodes,
        boolean nodesAreCut,
        EtcdVotes etcd,
        Set<String> takenAddresses,
        Optional<Set<String>> lackingWorkloads,
        Map<HostId, Set<String>> missingFiles,
        Map<String, AddonState> addons) {

    public ObservedCluster {
        var sorted =
                new TreeMap<HostId, ObservedHost>(java.util.Comparator.comparing(HostId::toString));
        sorted.putAll(hosts);
        hosts = Collections.unmodifiableSortedMap(sorted);
        missingFiles = Map.copyOf(missingFiles);
        addons = Map.copyOf(addons);
        takenAddresses = Set.copyOf(takenAddresses);
        lackingWorkloads = lackingWorkloads.map(Set::copyOf);
        nodes = nodes.map(map -> Collections.unmodifiableSortedMap(new TreeMap<>(map)));
    }

    public static ObservedCluster of(Collection<ObservedHost> hosts) {
        SortedMap<HostId, ObservedHost> map =
                new TreeMap<>(java.util.Comparator.comparing(HostId::toString));
        hosts.forEach(host -> map.put(host.hostId(), host));
        return new ObservedCluster(
                map,
                Optional.empty(),
                false,
                EtcdVotes.UNKNOWN,
                Set.of(),
                Optional.empty(),
                Map.of(),
                Map.of());
    }

    public ObservedCluster withNodes(Collection<NodeState> found) {
        SortedMap<String, NodeState> map = new TreeMap<>();
        found.forEach(node -> map.put(node.name(), node));
        return new ObservedCluster(
                hosts,
                Optional.of(map),
                false,
                etcd,
                takenAddresses,
                lackingWorkloads,
                missingFiles,
                addons);
    }

    /** Returns a copy whose list of nodes is marked as incomplete. */
    public ObservedCluster withNodesCut() {
        return new ObservedCluster(
                hosts, nodes, true, etcd, takenAddresses, lackingWorkloads, missingFiles, addons);
    }

    public ObservedCluster with(EtcdVotes votes) {
        return new ObservedCluster(
                hosts,
                nodes,
                nodesAreCut,
                votes,
                takenAddresses,
                lackingWorkloads,
                missingFiles,
                addons);
    }

    /** The same with another view of one host. */
    public ObservedCluster with(ObservedHost host) {
        var next = new TreeMap<>(hosts);
        next.put(host.hostId(), host);
        return new ObservedCluster(
                next,
                nodes,
                nodesAreCut,
                etcd,
                takenAddresses,
                lackingWorkloads,
                missingFiles,
                addons);
    }

    /** The same, and a stranger has this address. */
    public ObservedCluster withTakenAddress(String address) {
        return new ObservedCluster(
                hosts,
                nodes,
                nodesAreCut,
                etcd,
                Set.of(address),
                lackingWorkloads,
                missingFiles,
                addons);
    }

    /** The same, and these lack Pods in kube-system. */
    public ObservedCluster withLackingWorkloads(Set<String> names) {
        return new ObservedCluster(
                hosts,
                nodes,
                nodesAreCut,
                etcd,
                takenAddresses,
                Optional.of(names),
                missingFiles,
                addons);
    }

    public ObservedCluster withMissingFiles(Map<HostId, Set<String>> files) {
        return new ObservedCluster(
                hosts, nodes, nodesAreCut, etcd, takenAddresses, lackingWorkloads, files, addons);
    }

    public ObservedCluster withAddons(Map<String, AddonState> states) {
        return new ObservedCluster(
                hosts,
                nodes,
                nodesAreCut,
                etcd,
                takenAddresses,
                lackingWorkloads,
                missingFiles,
                states);
    }

    public Optional<ObservedHost> host(HostId id) {
        return Optional.ofNullable(hosts.get(id));
    }
}
