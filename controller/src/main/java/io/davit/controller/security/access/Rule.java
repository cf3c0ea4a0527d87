package io.davit.controller.security.access;

import java.time.Duration;
import java.util.Optional;

/**
 * One row of the table.
 *
 * @param method full name, {@code davit.operator.v1.Hosts/List}
 * @param peers the only class of peers that may call it
 * @param needed the least access level; empty where the class has none
 * @param deadline no call lasts longer, whatever it brings; empty: an endless stream
 * @param whileAdopting is answered by a controller in adopt mode, too
 * @param withinClusters is open to who has to do with some clusters only, and holds to these
 */
public record Rule(
        String method,
        PeerClass peers,
        Optional<AccessLevel> needed,
        Optional<Duration> deadline,
        boolean whileAdopting,
        boolean withinClusters) {

    /** The same, answered in adopt mode, too. */
    Rule answeredWhileAdopting() {
        return new Rule(method, peers, needed, deadline, true, withinClusters);
    }

    /** The same, open to who has to do with some clusters only. */
    Rule openWithinClusters() {
        return new Rule(method, peers, needed, deadline, whileAdopting, true);
    }
}
