package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.version.K3sMinor;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The flags that k3s hands on to the components of Kubernetes ({@code kubelet-arg} and its like):
 * FLAG=VALUE, with or without {@code --} before it. A flag that a component does not know ends it,
 * and k3s with it; one that Davit sets itself would be set for every node alike, or lose what
 * stands elsewhere in the spec.
 *
 * @see <a
 *     href="https://docs.k3s.io/cli/server#customized-flags-for-kubernetes-processes">customized
 *     flags</a>
 */
final class ComponentFlags {

    static final String CODE = "component-flag";

    /** k3s cuts "--" off, and takes "+" and "-" at the end for "after" and "before its own". */
    private static final Pattern FLAG =
            Pattern.compile("(?:--)?([A-Za-z0-9][A-Za-z0-9._-]*?)[+-]?(?:=(.*))?");

    private static final String ETCD =
            "remove it; Davit derives this flag from the hosts with the role etcd";
    private static final String PODS = "use spec.network.clusterCidrs instead";
    private static final String SERVICES = "use spec.network.serviceCidrs instead";
    private static final String NAME = "remove it; a node always has the name of its host";

    private static final Map<String, Map<String, String>> OWNED =
            Map.of(
                    "kubelet-arg",
                    Map.of(
                            "node-labels", "use the field labels of a host or pool instead",
                            "register-with-taints",
                                    "use the field taints of a host or pool instead",
                            "node-ip", "remove it; Davit uses the host's address",
                            "hostname-override", NAME),
                    "kube-proxy-arg",
                    Map.of("hostname-override", NAME, "cluster-cidr", PODS),
                    "kube-apiserver-arg",
                    Map.of(
                            "etcd-servers", ETCD,
                            "etcd-cafile", ETCD,
                            "etcd-certfile", ETCD,
                            "etcd-keyfile", ETCD,
                            "service-cluster-ip-range", SERVICES,
                            "service-node-port-range",
                                    "use k3s.server.service-node-port-range instead"),
                    "kube-controller-manager-arg",
                    Map.of("cluster-cidr", PODS, "service-cluster-ip-range", SERVICES));

    private final ProblemList problems;
    private final FilesOnNodes files;
    private final KnownFlags known;

    ComponentFlags(K3sMinor version, ProblemList problems) {
        this.known = new KnownFlags(version, problems);
        this.problems = problems;
        this.files = new FilesOnNodes(problems);
    }

    /** Checks the list under a K3s key such as "kubelet-arg". */
    void check(String key, List<Found<String>> flags) {
        int next = 0;
        while (next < flags.size()) {
            int first = next++;
            while (next < flags.size() && continues(key, flags.get(next - 1), flags.get(next))) {
                next++;
            }
            if (next == first + 1) {
                check(key, flags.get(first));
            } else {
                splitAtComma(flags.subList(first, next));
            }
        }
    }

    /** In {@code [a=x,y]}, YAML makes "y" an item of its own although it belongs to a's value. */
    private static boolean continues(String key, Found<String> before, Found<String> item) {
        var flag = FLAG.matcher(item.value());
        return item.place().line() == before.place().line()
                && item.place().column() == before.place().column() + before.value().length() + 1
                && !(flag.matches() && KnownFlags.isListed(key, flag.group(1)));
    }

    private void splitAtComma(List<Found<String>> parts) {
        String whole = String.join(",", parts.stream().map(Found::value).toList());
        add(
                parts.getFirst(),
                "YAML splits this flag at its comma, so \"%s\" would be a flag of its own"
                        .formatted(Names.printable(parts.get(1).value())),
                "put the whole flag in quotes: \"" + Names.printable(whole) + "\"");
    }

    private void check(String key, Found<String> flag) {
        var match = FLAG.matcher(flag.value());
        String shown = Names.printable(flag.value());
        if (!match.matches()) {
            add(flag, "\"" + shown + "\" is not FLAG=VALUE", "write it like v=2 or max-pods=200");
            return;
        }
        String name = match.group(1);
        if (!name.equals(name.toLowerCase(Locale.ROOT))) {
            add(
                    flag,
                    "\"" + name + "\" is a name from a configuration file, not a flag",
                    "write it as on the command line, like " + kebab(name));
        } else {
            known.checkFlag(key, name, flag);
        }
        if (name.equals("feature-gates") && match.group(2) != null) {
            known.checkGates(match.group(2), flag);
        }
        String instead = OWNED.getOrDefault(key, Map.of()).get(name);
        if (instead != null) {
            add(flag, "flag \"" + name + "\" is set by Davit itself", instead);
        }
        if (match.group(2) != null) {
            files.check(name, match.group(2), flag);
        }
    }

    /** protectKernelDefaults is protect-kernel-defaults. */
    private static String kebab(String name) {
        return name.replaceAll("([a-z0-9])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }

    private void add(Found<?> at, String message, String remedy) {
        problems.add(at, CODE, message, remedy);
    }
}
