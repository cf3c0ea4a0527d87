package io.davit.controller.cluster.agentupgrade;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Hosts and clusters, as an upgrade of agents asks for them. */
public final class UpgradeFleet implements Fleet {

    private final Hosts hosts;
    private final AcceptedClusters clusters;
    private final ClusterObserver observer;

    public UpgradeFleet(Hosts hosts, AcceptedClusters clusters, ClusterObserver observer) {
        this.hosts = hosts;
        this.clusters = clusters;
        this.observer = observer;
    }

    @Override
    public List<Member> members() {
        Map<String, AcceptedCluster> byName =
                clusters.all().stream()
                        .collect(
                                Collectors.toMap(
                                        cluster -> cluster.spec().cluster().name(),
                                        Function.identity()));
        return hosts.all().stream()
                .filter(host -> host.state() == HostState.ACTIVE)
                .map(host -> member(host, byName))
                .toList();
    }

    private Member member(HostRecord host, Map<String, AcceptedCluster> byName) {
        var id = new HostId(host.id());
        var place = hosts.binding(id);
        return new Member(
                id,
                host.description().hostname(),
                place.map(HostBinding::cluster).orElse(""),
                place.map(HostBinding::name).orElse(""),
                place.flatMap(it ->
                                Optional.ofNullable(byName.get(it.cluster()))
                                        .map(cluster -> roles(cluster, it.name())))
                        .orElse(Set.of()));
    }

    private static Set<Role> roles(AcceptedCluster cluster, String name) {
        return cluster.spec().cluster().hosts().stream()
                .filter(host -> host.name().equals(name))
                .map(HostSpec::roles)
                .flatMap(roles -> roles.stream())
                .collect(Collectors.toSet());
    }

    @Override
    public Optional<ClusterCondition> condition(String cluster) throws InterruptedException {
        var accepted = clusters.find(cluster);
        return accepted.isEmpty()
                ? Optional.empty()
                : Optional.of(ClusterCondition.of(observer.of(List.of(accepted.get())).getFirst()));
    }

    @Override
    public Optional<String> runningOperation(String cluster) {
        return clusters.running(cluster);
    }
}
