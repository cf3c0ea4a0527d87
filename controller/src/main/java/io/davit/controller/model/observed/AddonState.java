package io.davit.controller.model.observed;

import java.util.List;

/**
 * The state of an add-on, as a server's agent reads it from the Kubernetes API.
 *
 * @param digest identifies the content of the last successful apply; empty if there is none. It
 *     depends on secret values, so it must not be shown or stored
 * @param objects the objects that Davit applied, such as "Deployment.apps shop/web"
 * @param release the Helm release and its workloads; empty for a manifest
 * @param handedOver the add-on was installed with {@code once}
 * @param drift the changes that were made outside Davit
 * @param unhealthy the reasons why the release or its workloads are not ready
 */
public record AddonState(
        boolean exists,
        String digest,
        List<String> objects,
        String release,
        boolean handedOver,
        List<String> drift,
        List<String> unhealthy) {
    public static final AddonState ABSENT =
            new AddonState(false, "", List.of(), "", false, List.of(), List.of());

    public AddonState {
        objects = List.copyOf(objects);
        drift = List.copyOf(drift);
        unhealthy = List.copyOf(unhealthy);
    }
}
