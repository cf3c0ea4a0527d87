package io.davit.cli.spec;

import io.davit.common.Names;
import io.davit.proto.operator.v1.Host;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Writes a first spec for hosts that are enrolled and in no cluster. */
final class SpecDraft {

    private static final int HIGHLY_AVAILABLE = 3;
    private static final int LONGEST_NAME = 50;

    /** Sorts .9 before .10, which is the order in which people number their machines. */
    private static final Comparator<Host> BY_ADDRESS =
            Comparator.comparingInt((Host host) -> host.getAddress().length())
                    .thenComparing(Host::getAddress);

    private SpecDraft() {}

    /** Returns true if a new cluster can use the host now. */
    static boolean isAvailable(Host host) {
        return host.getState().equals("active")
                && host.getConnected()
                && host.getNameInCluster().isEmpty();
    }

    /** Returns a spec with three servers, or with one if there are fewer than three hosts. */
    static String of(String cluster, Optional<String> virtualIp, List<Host> hosts) {
        int servers = hosts.size() >= HIGHLY_AVAILABLE ? HIGHLY_AVAILABLE : 1;
        int balancers = virtualIp.isPresent() ? servers : servers > 1 ? 1 : 0;
        var yaml =
                new StringBuilder(
                        "# Drafted from the enrolled hosts. Check the roles, then run: davit plan"
                                + " -f FILE\n");
        if (servers == 1) {
            yaml.append("# Not highly available: that needs at least three hosts.\n");
        } else if (virtualIp.isEmpty()) {
            yaml.append(
                    "# The Kubernetes API depends on the one load balancer. For failover, run the"
                            + " draft again with --virtual-ip.\n");
        }
        yaml.append(
                "apiVersion: davit/v1\nkind: Cluster\nmetadata:\n  name: %s\nspec:\n"
                        .formatted(scalar(cluster)));
        virtualIp.ifPresent(
                ip -> yaml.append("  endpoint:\n    virtualIp: ").append(ip).append('\n'));
        yaml.append("  hosts:\n");
        var names = new HashSet<String>();
        for (Host host : hosts.stream().sorted(BY_ADDRESS).toList()) {
            int index = names.size();
            String roles =
                    index >= servers
                            ? "worker"
                            : index < balancers
                                    ? "etcd, load-balancer, control-plane"
                                    : "etcd, control-plane";
            if (hosts.size() == servers) {
                roles += ", worker";
            }
            yaml.append(
                    "    - {name: %s, address: %s, roles: [%s]}\n"
                            .formatted(scalar(uniqueName(host, names)), host.getAddress(), roles));
        }
        return yaml.toString();
    }

    /** A machine chooses its own host name, so it may be anything, and it may not be unique. */
    private static String uniqueName(Host host, Set<String> taken) {
        String label =
                host.getHostname()
                        .split("\\.", -1)[0]
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9]+", "-");
        String base = Names.isLabel(label) && label.length() <= LONGEST_NAME ? label : "host";
        String name = base;
        for (int number = 2; !taken.add(name); number++) {
            name = base + "-" + number;
        }
        return name;
    }

    /** Quotes a name that YAML would read as a number, a boolean or null. */
    private static String scalar(String name) {
        return name.matches("[0-9].*|true|false|null") ? '"' + name + '"' : name;
    }
}
