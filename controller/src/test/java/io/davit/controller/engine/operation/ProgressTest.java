package io.davit.controller.engine.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressTest {

    @Test
    void itSaysWhatIsLeftWhoIsNextAndWhatIsWaitedFor() {
        var bench = new Bench(Specs.withVersions(Specs.ha(), "v1.33.2+k3s1", "3.6.14"), 1);
        bench.run(bench.plan(), Integer.MAX_VALUE);
        bench.accept(Specs.withVersions(bench.spec, "v1.34.1+k3s1", "3.6.14"));
        var steps = new ArrayList<StepRecord>();
        boolean done = true;
        for (var step : bench.plan().steps()) {
            var record = StepRecord.waiting(step);
            if (step.id().equals("s3/control-plane/await")) {
                record = record.started(1, Bench.START).saying("node s3 is not ready", List.of());
                done = false;
            }
            steps.add(
                    done
                            ? record.ended(StepState.CHANGED, "", "", List.of(), Bench.START)
                            : record);
        }

        assertThat(Progress.of(steps))
                .isEqualTo(
                        "2 restarts remaining, next: w1; now s3/control-plane/await: node s3 is not"
                                + " ready");
    }
}
