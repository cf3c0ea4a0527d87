package io.davit.controller.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Whatever happens to clusters, they are as their files say in the end. */
class LifetimesTest {

    private static final int LIFETIMES = Integer.getInteger("davit.test.lifetimes", 40);

    /** The first of them; another one where those before are known. */
    private static final long SEED = Long.getLong("davit.test.seed", 0);

    @Test
    void whateverHappensClustersAreAsTheirFilesSayInTheEnd() {
        long events = 0;
        for (long seed = SEED; seed < SEED + LIFETIMES; seed++) {
            var lifetime = Lifetime.of(seed);
            events += lifetime.events().size();
            assertThat(lifetime.live(Build.GOOD).map(it -> Lifetime.shrink(it, Build.GOOD)))
                    .isEqualTo(Optional.empty());
        }
        System.out.printf("lifetimes: %d from seed %d, %d events%n", LIFETIMES, SEED, events);
    }

    /** The answer to the removal of the second of two members is lost. */
    @Test
    void aMemberThatEtcdHasAlreadyRemovedDoesNotCountTowardsQuorum() {
        var events =
                List.of(
                        new Event(Event.Kind.ETCD_MEMBERS, 911488),
                        new Event(Event.Kind.MACHINE_BURNS, 675502),
                        new Event(Event.Kind.SESSION_ENDS, 26495),
                        new Event(Event.Kind.ETCD_MEMBERS, 982284));

        assertThat(new Lifetime(6002, events).live(Build.GOOD)).isEmpty();
    }

    @Test
    void anApplyThatFinishesACancelledRepairUsesANewDataDirectory() {
        var events =
                List.of(
                        new Event(Event.Kind.ETCD_MEMBERS, 590212),
                        new Event(Event.Kind.CANCELLED, 25447),
                        new Event(Event.Kind.ETCD_DISK_LOST, 128464));

        assertThat(new Lifetime(6533, events).live(Build.GOOD)).isEmpty();
    }

    /** Most go through a version that no file names. */
    @Test
    void upgradesGoOnWhateverHappensToThem() {
        for (long seed = SEED; seed < SEED + Math.min(LIFETIMES, 1_000); seed++) {
            var lifetime =
                    Lifetime.of(
                            seed,
                            Event.Kind.UPGRADE,
                            Event.Kind.CONTROLLER_DIES,
                            Event.Kind.SESSION_ENDS,
                            Event.Kind.AGENT_RESTARTS,
                            Event.Kind.REBOOT,
                            Event.Kind.CANCELLED);
            assertThat(lifetime.live(Build.GOOD).map(it -> Lifetime.shrink(it, Build.GOOD)))
                    .isEqualTo(Optional.empty());
        }
    }

    /** An event that never comes to anything would show nothing. */
    @Test
    void sparesPoolsAndWindowsTakePart() {
        assertThat(
                        LongStream.range(0, 6)
                                .mapToObj(seed ->
                                        Lifetime.of(
                                                        seed,
                                                        Event.Kind.SPARE_IS_NEEDED,
                                                        Event.Kind.MEMBER_BOOTS,
                                                        Event.Kind.MEMBER_BURNS,
                                                        Event.Kind.PATCH_DAY)
                                                .said())
                                .toList()
                                .toString())
                .contains("a spare machine has the place", "--unreachable [web-", "upgrade.window");
    }

    /** What is found can be looked into. */
    @Test
    void aSeedIsLivedTheSameEachTime() {
        LongStream.of(3, 7)
                .forEach(seed ->
                        assertThat(Lifetime.of(seed).said()).isEqualTo(Lifetime.of(seed).said()));
    }
}
