package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A K3s setting that names something which must exist on a node before K3s starts.
 *
 * @param field the place in the spec, such as {@code k3s.server.kube-apiserver-arg:
 *     audit-policy-file}
 */
public record HostReference(Kind kind, String field, String value) {

    /** The kind of thing that a setting names. */
    public enum Kind {
        FILE,
        INTERFACE,
        ADDRESS
    }

    /** K3s keys and component flags that name a file. */
    private static final Pattern FILE =
            Pattern.compile("(.*-)?(file|conf|config|kubeconfig|key|certificate)");

    /** Flags for files that a component writes, or that it can do without. */
    private static final Pattern OPTIONAL_FILE =
            Pattern.compile("(log|lock|boot-id|machine-id)-file|bootstrap-kubeconfig");

    /** K3s and Davit create the files in these directories. */
    private static final Pattern CREATED =
            Pattern.compile("/(var/lib/rancher|etc/rancher|var/lib/kubelet|run/k3s)/.*");

    private static final Pattern LISTENS = Pattern.compile("(.*-)?bind-address|address");

    /** Returns the references in the settings that a host gets; none if it does not run K3s. */
    public static List<HostReference> of(ClusterSpec spec, HostSpec host) {
        if (!host.isNode()) {
            return List.of();
        }
        boolean server = host.has(Role.CONTROL_PLANE);
        Map<String, Object> keys = server ? spec.serverKeys() : spec.agent();
        // If a flag is repeated, its last value counts.
        var found = new LinkedHashMap<String, Optional<HostReference>>();
        keys.forEach((key, value) -> {
            if (key.endsWith("-arg")) {
                for (String item : PassedFlags.list(keys, key)) {
                    boolean own = server && PassedFlags.list(spec.server(), key).contains(item);
                    String[] flag = item.replaceFirst("^--", "").split("=", 2);
                    if (flag.length == 2) {
                        String field = section(own) + key + ": " + flag[0];
                        found.put(key + flag[0], find(field, flag[0].replace('_', '-'), flag[1]));
                    }
                }
            } else if (!key.equals("image-credential-provider-config")) { // optional for K3s
                String field = section(server && spec.server().containsKey(key)) + key;
                found.put(key, find(field, key, value.toString()));
            }
        });
        return found.values().stream().flatMap(Optional::stream).toList();
    }

    private static String section(boolean server) {
        return server ? "k3s.server." : "k3s.agent.";
    }

    private static Optional<HostReference> find(String field, String name, String value) {
        if (name.equals("flannel-iface") && !value.isEmpty()) {
            return Optional.of(new HostReference(Kind.INTERFACE, field, value));
        }
        if (LISTENS.matcher(name).matches()) {
            String address = value.replaceFirst(":[0-9]+$", "");
            boolean specific =
                    Cidr.isIpv4(address)
                            && !address.equals("0.0.0.0")
                            && !address.startsWith("127.");
            return specific
                    ? Optional.of(new HostReference(Kind.ADDRESS, field, address))
                    : Optional.empty();
        }
        boolean file =
                value.startsWith("/")
                        && FILE.matcher(name).matches()
                        && !OPTIONAL_FILE.matcher(name).matches()
                        && !CREATED.matcher(value).matches();
        return file ? Optional.of(new HostReference(Kind.FILE, field, value)) : Optional.empty();
    }
}
