package io.davit.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.server.api.PlanMessages;
import io.davit.proto.operator.v1.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Plans from the real planner on simulated hosts, as the command receives them. */
final class RealPlans {

    private RealPlans() {}

    static String haExample() throws IOException {
        return Files.readString(Path.of("../examples/ha.yaml"));
    }

    static Bench fresh(String spec) {
        return new Bench(Specs.read(spec), 1);
    }

    static Bench running(String spec) {
        var bench = fresh(spec);
        assertThat(bench.run(bench.plan(), Integer.MAX_VALUE)).isEmpty();
        return bench;
    }

    static Plan change(String before, String after) {
        var bench = running(before);
        bench.allowDowntime = true;
        bench.accept(Specs.read(after).withGeneration(2));
        return of(bench);
    }

    static Plan of(Bench bench) {
        return PlanMessages.plan(bench.plan(), Map.of(), List.of());
    }
}
