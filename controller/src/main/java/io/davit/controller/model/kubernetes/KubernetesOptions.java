package io.davit.controller.model.kubernetes;

import io.davit.common.Resources;
import io.davit.controller.model.version.K3sMinor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The flags and feature gates of one Kubernetes version, from {@code kubernetes-options.tsv}. */
public final class KubernetesOptions {

    /** The version that the table describes. */
    public static final K3sMinor VERSION = new K3sMinor(1, 34);

    private static final KubernetesOptions TABLE = load();

    private final Map<String, Set<String>> flags = new HashMap<>();
    private final Map<String, Gate> gates = new HashMap<>();

    /** A feature gate, with the version that introduced it. */
    public record Gate(K3sMinor since, Optional<Lock> lock) {}

    /** From this version on, a component does not start if the gate has the other value. */
    public record Lock(boolean value, K3sMinor since) {}

    private KubernetesOptions() {}

    /** Returns the flags of a component such as "kubelet"; empty if the table lacks it. */
    public static Set<String> flags(String component) {
        return TABLE.flags.getOrDefault(component, Set.of());
    }

    public static Map<String, Gate> gates() {
        return TABLE.gates;
    }

    private static KubernetesOptions load() {
        var table = new KubernetesOptions();
        Resources.text(KubernetesOptions.class, "kubernetes-options.tsv")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> table.add(List.of(line.split("\t"))));

        return table;
    }

    private void add(List<String> cells) {
        if (cells.getFirst().equals("flags")) {
            flags.put(cells.get(1), Set.of(cells.get(2).split(" ")));
            return;
        }
        Optional<Lock> lock =
                cells.size() > 3
                        ? Optional.of(new Lock(cells.get(3).equals("true"), minor(cells.get(4))))
                        : Optional.empty();
        gates.put(cells.get(1), new Gate(minor(cells.get(2)), lock));
    }

    private static K3sMinor minor(String text) {
        return K3sMinor.parse("v" + text).orElseThrow();
    }
}
