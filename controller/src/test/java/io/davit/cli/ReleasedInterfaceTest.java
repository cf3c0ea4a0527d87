package io.davit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.cli.change.ClusterChange;
import io.davit.common.Releases;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.InvalidSpec;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that were written for a release keep working. */
class ReleasedInterfaceTest {

    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void nothingIsRemovedOrRenamed(String release) throws IOException {
        var missing = new TreeSet<>(Files.readAllLines(Releases.file(release, "interface.txt")));
        assertThat(missing).hasSizeGreaterThan(500);

        missing.removeAll(PublicInterface.of(Path.of("..")));

        assertThat(missing).as("in release %s, but missing today", release).isEmpty();
    }

    @Test
    void theAnswerToAChangeAlsoHasItsOldFields() {
        Plan plan = Plan.newBuilder().setCluster("small").build();
        Problem problem = Problem.newBuilder().setPath("hosts").build();

        assertThat(shown(ChangeResponse.newBuilder().setNothingToDo(plan)).getPlan())
                .isEqualTo(plan);
        assertThat(shown(ChangeResponse.newBuilder().setNeedsApproval(plan)).getPlan())
                .isEqualTo(plan);
        assertThat(
                        shown(
                                        ChangeResponse.newBuilder()
                                                .setInvalid(
                                                        InvalidSpec.newBuilder()
                                                                .addProblems(problem)))
                                .getProblemsList())
                .containsExactly(problem);
    }

    private static ChangeResponse shown(ChangeResponse.Builder answer) {
        return ClusterChange.withDeprecatedFields(answer.build());
    }
}
