package io.davit.controller.model.spec;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Looks up among k3s' keys of a node what a component of Kubernetes is given there. */
public final class PassedFlags {

    private PassedFlags() {}

    /**
     * The value of a flag; of several the last, as on a command line.
     *
     * @param keys of k3s, as {@link ClusterSpec#serverKeys}
     * @param component by its key: "kubelet-arg"
     */
    public static Optional<String> value(Map<String, Object> keys, String component, String flag) {
        return list(keys, component).stream()
                .map(text -> text.startsWith("--") ? text.substring(2) : text)
                .filter(text -> text.startsWith(flag + "="))
                .map(text -> text.substring(flag.length() + 1))
                .reduce((_, last) -> last);
    }

    /** The items of a key that is a list; none where it is not there. */
    public static List<String> list(Map<String, Object> keys, String key) {
        return keys.getOrDefault(key, List.of()) instanceof List<?> items
                ? items.stream().map(Object::toString).toList()
                : List.of();
    }
}
