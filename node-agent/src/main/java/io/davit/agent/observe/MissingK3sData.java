package io.davit.agent.observe;

import io.davit.agent.profile.DataGuard;
import io.davit.agent.profile.Unit;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import java.io.IOException;
import java.util.Optional;

/** Detects that K3s has lost its data directory, usually because a disk is not mounted. */
public final class MissingK3sData {

    private MissingK3sData() {}

    /**
     * Returns an obstacle if Davit started this K3s unit and its data is gone. A unit that is new,
     * or that Davit stopped in order to reinstall it, may start without data.
     */
    public static Optional<Obstacle> of(Unit unit, ReadOnlyHost host) throws IOException {
        var entry = host.ledger().units().get(unit.name());
        boolean missing =
                entry != null
                        && !entry.startedWith().isEmpty()
                        && DataGuard.requiredDirectory(unit.template())
                                .equals(Optional.of(DataGuard.K3S_MARKER))
                        && host.status(DataGuard.K3S_MARKER).isEmpty();
        if (!missing) {
            return Optional.empty();
        }
        return Optional.of(
                Obstacle.newBuilder()
                        .setKind(ObstacleKind.OBSTACLE_KIND_DATA_MISSING)
                        .setWhat(DataGuard.K3S_MARKER)
                        .setWhy(
                                "the K3s data is missing: "
                                        + DataGuard.K3S_MARKER
                                        + " does not exist, although K3s has run on this host")
                        .setRemedy(
                                "mount the disk that has /var/lib/rancher; K3s then starts by"
                                        + " itself")
                        .build());
    }
}
