package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.change.ClusterLifecycle.Started;
import io.davit.controller.cluster.change.RenewCertificates;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the certificates of etcd, its clients and the load balancers' health checks long before
 * they expire. A renewal is an ordinary operation and restarts nothing.
 */
public final class CertificateReconciler implements ClusterReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateReconciler.class);

    /** Renewal is due three months before expiry, so an offline host gets many more chances. */
    private static final Duration INTERVAL = Duration.ofHours(1);

    /** Limits the wait for an operator. After a renewal, their operation cannot be resumed. */
    private static final Duration MAX_DEFERRAL = Duration.ofDays(14);

    private final ReconcileContext context;
    private @Nullable Instant deferredSince;

    public CertificateReconciler(ReconcileContext context) {
        this.context = context;
    }

    @Override
    public Duration reconcile(AcceptedCluster cluster) throws InterruptedException {
        String name = cluster.record().cluster();
        if (!context.isBusy(name)
                && !defersToOperator(name)
                && context.run(new RenewCertificates(name)) instanceof Started(var operation)) {
            LOG.info(
                    "certificates of cluster {} expire soon; operation {} renews them",
                    name,
                    operation);
        }
        return INTERVAL;
    }

    private boolean defersToOperator(String cluster) {
        // A paused operation can still be resumed after a renewal.
        var unfinished =
                context.operations()
                        .newest(cluster)
                        .filter(it -> it.state() != OperationState.DONE)
                        .filter(it -> it.state() != OperationState.PAUSED)
                        .filter(it -> !it.approval().intent().startsAutomatically());
        Instant now = context.timer().now();
        deferredSince =
                unfinished.isEmpty() ? null : Objects.requireNonNullElse(deferredSince, now);
        return deferredSince != null && now.isBefore(deferredSince.plus(MAX_DEFERRAL));
    }
}
