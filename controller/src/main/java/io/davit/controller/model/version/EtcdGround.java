package io.davit.controller.model.version;

import java.util.Map;
import java.util.Optional;

/**
 * From which patch of its minor version etcd goes safely to the next one.
 *
 * @param least an older patch brings back members that were removed, or does not start
 * @param taken what to go to first, without known holes
 * @see <a href="https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/">etcd's guide to its upgrades</a>
 */
public record EtcdGround(EtcdVersion least, EtcdVersion taken) {

    /** By minor version of etcd 3: 3.5.32 before 3.6, 3.6.11 before 3.7 (the guide, July 2026). */
    private static final Map<Integer, EtcdGround> GROUNDS =
            Map.of(
                    4, new EtcdGround(new EtcdVersion(3, 4, 0), new EtcdVersion(3, 4, 37)),
                    5, new EtcdGround(new EtcdVersion(3, 5, 32), new EtcdVersion(3, 5, 33)),
                    6, new EtcdGround(new EtcdVersion(3, 6, 11), new EtcdVersion(3, 6, 14)));

    /** Of a minor version of etcd 3; empty where nothing follows that is known here. */
    public static Optional<EtcdGround> of(int minor) {
        return Optional.ofNullable(GROUNDS.get(minor));
    }

    /** It has to be another patch first. */
    public boolean isAbove(EtcdVersion version) {
        return version.compareTo(least) < 0;
    }
}
