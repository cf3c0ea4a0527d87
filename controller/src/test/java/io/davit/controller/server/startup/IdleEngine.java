package io.davit.controller.server.startup;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.CertificateSigner.CertificateRefusedException;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.server.metrics.ClusterSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An engine that runs nothing: it signs no certificates, and serves and accepts no files. */
public final class IdleEngine {
    private IdleEngine() {}

    public static Engine create() {
        return new Engine(
                List.of(),
                List.of(),
                (_, operation, step, _) -> {
                    throw new CertificateRefusedException(
                            "step " + step + " of operation " + operation + " is not running");
                },
                (_, _) -> false,
                _ -> Optional.empty(),
                noUploads(),
                noClusters(),
                Map::of,
                () -> {});
    }

    static BlobUploads noUploads() {
        return (_, _, _) -> {
            throw new BlobUploads.BlobRefusedException(
                    BlobUploads.BlobRefusedException.Cause.NOT_ASKED,
                    "the controller did not request this file");
        };
    }

    static ClusterSource noClusters() {
        return new ClusterSource() {
            @Override
            public List<AcceptedCluster> all() {
                return List.of();
            }

            @Override
            public Optional<OperationRecord> newestOperation(String cluster) {
                return Optional.empty();
            }

            @Override
            public Optional<Drift> drift(String cluster) {
                return Optional.empty();
            }
        };
    }
}
