package io.davit.controller.cluster.accepted;

import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Table;
import java.time.Instant;
import java.util.List;

/**
 * A spare machine that has taken a host's place by itself. It is remembered until the cluster's
 * file names it: a file that still has the address of before is read as if it had this one.
 *
 * @param host its name in the cluster
 * @param address it has
 * @param formerly the address that the place had
 */
public record StandIn(String host, String address, String formerly, Instant since) {

    /** By cluster and host. */
    static final Table<StandIn> TABLE = new Table<>("stand-in", StandIn.class);

    static List<StandIn> of(Reads reads, String cluster) {
        return reads.below(TABLE, cluster).stream().map(Reads.Row::value).toList();
    }

    /** What a person is to do, in one line. */
    public String request() {
        return "in your spec, set address: %s for host %s (the old address is %s)"
                .formatted(address, host, formerly);
    }

    /** What has happened, in one line. */
    public String text() {
        return "the spare machine at %s replaced host %s (time of the replacement: %s)"
                .formatted(address, host, since);
    }
}
