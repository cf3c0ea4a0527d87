package io.davit.controller.cluster.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.controller.cluster.snapshot.SnapshotSource.Answer;
import io.davit.controller.cluster.snapshot.SnapshotSource.Chosen;
import io.davit.controller.cluster.snapshot.SnapshotSource.Nobody;
import io.davit.controller.cluster.snapshot.SnapshotSource.Silent;
import io.davit.controller.cluster.snapshot.SnapshotSource.Told;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.plan.step.Blocker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SnapshotSourceTest {

    private static Answer member(String id, long index) {
        return member(id, index, false, true);
    }

    private static Answer member(String id, long index, boolean learner, boolean served) {
        return new Told(new EtcdMember(id, "1", learner, index, 20480, served, List.of(), ""));
    }

    private static SnapshotSource.Choice of(Answer e1, Answer e2, Answer e3) {
        return SnapshotSource.of(new TreeMap<>(Map.of("e1", e1, "e2", e2, "e3", e3)));
    }

    @Test
    void aFollowerGoesBeforeTheLeader() {
        assertThat(of(member("1", 100), member("2", 100), member("3", 100)))
                .isEqualTo(new Chosen("e2", 20480));
    }

    @Test
    void theLeaderGivesItWhereNobodyElseCan() {
        assertThat(
                        of(
                                member("1", 100),
                                new Silent("the host is offline"),
                                member("3", 100, false, false)))
                .isEqualTo(new Chosen("e1", 20480));
    }

    @Test
    void neitherALearnerNorOneThatLagsGivesIt() {
        assertThat(of(member("1", 5000), member("2", 5000, true, true), member("3", 3999)))
                .isEqualTo(new Chosen("e1", 20480));
    }

    @Test
    void oneMembersMistakeMakesNobodyElseLook() {
        assertThat(of(member("1", 100), member("2", 99), member("3", 1_000_000_000)))
                .isEqualTo(new Chosen("e2", 20480));
    }

    @Test
    void whereNobodyCanEachSaysWhy() {
        var choice =
                of(
                        new Silent("the host is offline"),
                        SnapshotSource.answer(
                                new ProbeReading(
                                        "etcd",
                                        "member",
                                        false,
                                        "connection refused",
                                        ProbeDetails.NONE)),
                        member("3", 1, false, false));

        assertThat(((Nobody) choice).why())
                .extracting(Blocker::host, Blocker::cause)
                .containsExactly(
                        org.assertj.core.api.Assertions.tuple("e1", "the host is offline"),
                        org.assertj.core.api.Assertions.tuple(
                                "e2", "the etcd member does not respond: connection refused"),
                        org.assertj.core.api.Assertions.tuple(
                                "e3", "the etcd member cannot serve a linearizable read"));
    }
}
