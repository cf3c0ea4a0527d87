package io.davit.controller.lifetime;

import java.util.Random;
import java.util.stream.Stream;

/**
 * Something that happens in the life of a cluster. What exactly follows from the seed and from how
 * things are by then, so that an event can be left out and the others still mean something.
 */
record Event(Kind kind, long seed) {

    enum Kind {
        /** Somebody edits the file and applies it. */
        HOST_COMES(5),
        HOST_LEAVES(5),
        HOST_MOVES(3),
        ETCD_MEMBERS(6),
        SETTING(2),
        LABEL(1),
        ENDPOINT(2),
        UPGRADE(2),
        /** Somebody asks for it. */
        ROTATION(2),
        SNAPSHOT(2),
        RESTORE(2),
        PATCH_DAY(2),
        MEMBER_LEAVES(2),
        /** The controller sees to it by itself, as far as it can. */
        MEMBER_BOOTS(3),
        MEMBER_BURNS(2),
        SPARE_IS_NEEDED(3),
        /** Now, and then somebody applies. */
        MACHINE_BURNS(5),
        EVICTION(2),
        SERVICE_DIES(2),
        FILE_CHANGED(2),
        ADDRESS_CHANGES(3),
        ETCD_DISK_LOST(1),
        DATA_DAMAGED(3),
        NODE_DELETED(2),
        VRRP_BLOCKED(1),
        MOST_MEMBERS_BURN(1),
        /** While one of the next steps is done. */
        CONTROLLER_DIES(6),
        SESSION_ENDS(4),
        AGENT_RESTARTS(3),
        REBOOT(4),
        SLOW_HOST(2),
        MEMBER_BOOTS_AT_WORK(1),
        BURNS_AT_WORK(4),
        SERVICE_DIES_AT_WORK(2),
        CANCELLED(4);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    /**
     * One of some kinds.
     *
     * @param kinds all where it is none
     */
    static Event random(Random random, Kind... kinds) {
        var among = kinds.length == 0 ? Kind.values() : kinds;
        int left = random.nextInt(Stream.of(among).mapToInt(kind -> kind.weight).sum());
        for (Kind kind : among) {
            left -= kind.weight;
            if (left < 0) {
                return new Event(kind, random.nextInt(1_000_000));
            }
        }
        throw new IllegalStateException();
    }

    @Override
    public String toString() {
        return kind + "/" + seed;
    }
}
