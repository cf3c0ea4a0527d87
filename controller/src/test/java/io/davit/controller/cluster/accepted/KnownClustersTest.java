package io.davit.controller.cluster.accepted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.Specs;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.security.access.RemedyNotice;
import io.grpc.Status;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownClustersTest {

    @Test
    void aNameThatNoClusterHasIsRefusedWithWhatWasMeant() throws Exception {
        try (var bench = new ClusterBench()) {
            bench.apply(Specs.SMALL, bench.planned(Specs.SMALL));
            bench.idle();

            assertThatThrownBy(() -> KnownClusters.require(bench.stored, "smal", _ -> true))
                    .hasMessageContaining("there is no cluster smal")
                    .hasMessageContaining("small")
                    .extracting(Status::trailersFromThrowable)
                    .isNotNull()
                    .extracting(RemedyNotice::in)
                    .isEqualTo(Optional.of("run `davit clusters` to list the clusters"));
            assertThatCode(() -> KnownClusters.require(bench.stored, "small", _ -> true))
                    .doesNotThrowAnyException();
            assertThatCode(() -> KnownClusters.require(bench.stored, "", _ -> true))
                    .doesNotThrowAnyException();
            assertThat(bench.stored.list("smal", 1)).isEmpty();
        }
    }
}
