package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.NodeState;
import io.davit.controller.Specs;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.plan.snapshot.SnapshotRestoreTest;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** As {@link PowerLossTest}, while a cluster goes back to a snapshot. */
@Timeout(300)
class RestorePowerLossTest {

    @Test
    void aRestoreSurvivesThePowerCutAtEveryWrite() throws InterruptedException {
        int cuts = 0;
        for (int write = 1; ; write++) {
            var bench = new ExecutorBench(Specs.of(3, 2, 1, 1, false), write);
            assertThat(bench.run(bench.accept(false)).state()).isEqualTo(OperationState.DONE);
            bench.bench.fleet.write("as in the snapshot");
            bench.bench.record = bench.clusters.record;
            bench.bench.restore = Optional.of(SnapshotRestoreTest.taken(bench.bench));
            bench.bench.fleet.write("written later");
            int starts = bench.bench.fleet.totalStarts();
            boolean cut = PowerLossTest.cut(bench, bench.accept(false), write);

            assertThat(bench.bench.fleet.written())
                    .as("cut at write %d", write)
                    .isEqualTo("as in the snapshot");
            assertThat(bench.bench.fleet.totalStarts() - starts)
                    .as("three members, two servers and a worker start once, cut at %d", write)
                    .isEqualTo(6);
            bench.bench.restore = Optional.empty();
            assertThat(bench.plan(false).converged()).as("cut at write %d", write).isTrue();
            if (!cut) {
                break;
            }
            cuts++;
        }
        System.out.printf("executor: power cut at each of %d writes of a restore%n", cuts);
        assertThat(cuts).isGreaterThan(20);
    }

    /** The API is away meanwhile: that is no time to ask anybody for another approval. */
    @Test
    void theWayBackFromAnUpgradeGoesOnByItselfToo() throws InterruptedException {
        var old = Specs.read(Specs.SMALL.replace("v1.34.1", "v1.33.2"));
        boolean cut = true;
        for (int write = 1; cut; write += 5) {
            var bench = new ExecutorBench(old, write);
            bench.blobs = new HeldBlobs();
            bench.restart();
            bench.apply();
            bench.bench.record = bench.clusters.record;
            var snapshot = SnapshotRestoreTest.taken(bench.bench);
            bench.accept(Specs.small().withGeneration(2));
            assertThat(bench.run(bench.accept(true)).state()).isEqualTo(OperationState.DONE);
            bench.accept(old.withGeneration(3));
            bench.bench.restore = Optional.of(snapshot);

            cut = PowerLossTest.cut(bench, bench.accept(false), write);

            assertThat(bench.bench.fleet.nodes())
                    .map(NodeState::kubeletVersion)
                    .containsOnly("v1.33.2+k3s1");
        }
    }
}
