package io.davit.controller.model.spec;

import java.time.Duration;
import java.util.List;

/**
 * An object in the cluster by which its people say that the next node may have its turn.
 *
 * @param kind one of {@link #KINDS}: of a CronJob a Job is run, and has to succeed; any other has
 *     to have all its Pods available
 * @param timeout after which it has failed
 */
public record UpgradeCheck(String kind, String namespace, String name, Duration timeout) {

    /** As Kubernetes writes them. */
    static final List<String> KINDS = List.of("Deployment", "StatefulSet", "DaemonSet", "CronJob");

    /** It does more than look. */
    public boolean runsJob() {
        return kind.equals("CronJob");
    }

    /** "Deployment shop/web". */
    @Override
    public String toString() {
        return "%s %s/%s".formatted(kind, namespace, name);
    }
}
