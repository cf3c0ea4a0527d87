package io.davit.controller.cluster.reconcile;

import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.RenewCertificates;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.security.audit.Actor;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the certificates of clusters' hosts made anew long before they end, with nobody typing: those
 * of etcd, of its clients and of the load balancers' checks. Each renewal is an operation of its
 * cluster like any other; nothing restarts for it.
 */
public final class CertificateUpkeep implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateUpkeep.class);

    /** Certificates are due for three months; a host that is away has its turn another time. */
    private static final Duration BETWEEN_LOOKS = Duration.ofHours(1);

    /**
     * For so long operations that wait for a person are left to them, however many: a newer one
     * would end that the last can be resumed.
     */
    private static final Duration LEFT_TO_A_PERSON = Duration.ofDays(14);

    private final ClusterLifecycle lifecycle;
    private final AcceptedClusters clusters;
    private final StoredOperations operations;
    private final Clock clock;
    private final PeriodicTask task;

    /** Clusters that have such an operation, and since when; only the task's thread uses it. */
    private final Map<String, Instant> waiting = new HashMap<>();

    public CertificateUpkeep(
            ClusterLifecycle lifecycle,
            AcceptedClusters clusters,
            StoredOperations operations,
            Clock clock) {
        this.lifecycle = lifecycle;
        this.clusters = clusters;
        this.operations = operations;
        this.clock = clock;
        this.task =
                PeriodicTask.every(BETWEEN_LOOKS, "certificate-upkeep", this::look, BETWEEN_LOOKS);
    }

    /** Begins to look. */
    public void start() {
        task.start();
    }

    /** Looks at each cluster once. */
    void look() throws InterruptedException {
        for (AcceptedCluster cluster : clusters.all()) {
            String name = cluster.spec().cluster().name();
            if (clusters.running(name).isEmpty() && !waitsForAPerson(name)) {
                try {
                    renew(name);
                } catch (RuntimeException e) {
                    LOG.error("cannot check the certificates of cluster {} for renewal", name, e);
                }
            }
        }
    }

    private void renew(String cluster) throws InterruptedException {
        if (lifecycle.run(Actor.controller(), new RenewCertificates(cluster))
                instanceof ClusterLifecycle.Started(var operation)) {
            LOG.info(
                    "certificates of cluster {} expire soon; operation {} renews them",
                    cluster,
                    operation);
        }
    }

    private boolean waitsForAPerson(String cluster) {
        boolean waits =
                operations
                        .newest(cluster)
                        .filter(it -> it.state() != OperationState.DONE)
                        .filter(it ->
                                it.state()
                                        != OperationState.PAUSED) // it can be resumed all the same
                        .filter(it -> !it.approval().intent().startsAutomatically())
                        .isPresent();
        if (!waits) {
            waiting.remove(cluster);
            return false;
        }
        Instant now = clock.instant();
        Instant since = waiting.computeIfAbsent(cluster, _ -> now);
        return now.isBefore(since.plus(LEFT_TO_A_PERSON));
    }

    @Override
    public void close() {
        task.close();
    }
}
