package io.davit.controller.server.startup;

import io.davit.controller.fleet.session.ArtifactFiles;
import io.davit.controller.fleet.session.ArtifactGate;
import io.davit.controller.fleet.session.BlobUploads;
import io.davit.controller.fleet.session.CertificateSigner;
import io.davit.controller.server.metrics.ClusterSource;
import io.grpc.BindableService;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What plans and executes, as the listeners need it.
 *
 * @param operatorServices further services of the operators' port
 * @param localServices the same of the socket that root has
 * @param signer answers certificate requests of running steps
 * @param gate says what hosts may fetch
 * @param files what there is to fetch
 * @param blobs takes what hosts send
 * @param clusters for monitoring
 * @param agentVersions how many connected hosts run each version
 * @param stop ends its work; the hosts go on without it
 */
public record Engine(
        List<BindableService> operatorServices,
        List<BindableService> localServices,
        CertificateSigner signer,
        ArtifactGate gate,
        ArtifactFiles files,
        BlobUploads blobs,
        ClusterSource clusters,
        Supplier<Map<String, Integer>> agentVersions,
        Runnable stop) {

    /** Copies the lists. */
    public Engine {
        operatorServices = List.copyOf(operatorServices);
        localServices = List.copyOf(localServices);
    }
}
