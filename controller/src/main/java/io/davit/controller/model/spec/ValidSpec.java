package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.version.Versions;
import java.util.List;

/**
 * A spec that was read without any problem, now or when it was accepted. Only {@link SpecReader}
 * makes one.
 *
 * @param generation counts from 1; the one that it would become when it is accepted
 * @param next the same cluster with the versions that it goes on to, one after another, once it is
 *     as this says; empty where the file's versions are reached in one step
 */
public record ValidSpec(ClusterSpec cluster, long generation, List<ClusterSpec> next) {

    public ValidSpec {
        next = List.copyOf(next);
    }

    /** One that nothing follows. */
    public ValidSpec(ClusterSpec cluster, long generation) {
        this(cluster, generation, List.of());
    }

    /** With the members of its pools beside the hosts of the file. */
    public ValidSpec withMembers(List<HostSpec> members) {
        return new ValidSpec(
                PoolMembers.join(cluster, members),
                generation,
                next.stream().map(it -> PoolMembers.join(it, members)).toList());
    }

    public ValidSpec withGeneration(long other) {
        return new ValidSpec(cluster, other, next);
    }

    /** The cluster as it is to be in the end. */
    public ClusterSpec goal() {
        return next.isEmpty() ? cluster : next.getLast();
    }

    public static Versions versions(ClusterSpec cluster) {
        return new Versions(cluster.k3sVersion(), cluster.etcdVersion());
    }
}
