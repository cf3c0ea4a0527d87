package io.davit.controller.cluster.status;

import io.davit.controller.model.spec.Role;

/**
 * How much of a cluster serves now, and so how much of it may still fail.
 *
 * @param etcdMembers in the spec
 * @param servers in the spec
 */
public record FaultTolerance(
        int etcdMembers, int servingEtcdMembers, int servers, int servingServers) {

    static FaultTolerance of(ClusterReadings readings) {
        var spec = readings.cluster().spec().cluster();
        return new FaultTolerance(
                spec.hosts(Role.ETCD).size(),
                serving(readings, Role.ETCD),
                spec.hosts(Role.CONTROL_PLANE).size(),
                serving(readings, Role.CONTROL_PLANE));
    }

    private static int serving(ClusterReadings readings, Role role) {
        return (int)
                readings.health().values().stream()
                        .flatMap(roles -> roles.stream())
                        .filter(health -> health.role() == role && health.serves())
                        .count();
    }

    /** Too much has failed: the cluster's API does not serve. */
    public boolean isExceeded() {
        return servingServers == 0 || servingEtcdMembers < quorum();
    }

    /** etcd members that may still be lost without losing quorum. */
    public int spareEtcdMembers() {
        return Math.max(0, servingEtcdMembers - quorum());
    }

    /** Servers that may still be lost while one serves. */
    public int spareServers() {
        return Math.max(0, servingServers - 1);
    }

    private int quorum() {
        return etcdMembers / 2 + 1;
    }

    /** As operators read it. */
    public String text() {
        return "can lose %d of %d etcd members and %d of %d servers"
                .formatted(spareEtcdMembers(), etcdMembers, spareServers(), servers);
    }
}
