package io.davit.controller.cluster.credentials;

import io.davit.common.Names;
import java.util.List;
import java.util.regex.Pattern;

/**
 * As whom Kubernetes knows somebody by their certificate: its CN is the user, each O a group.
 *
 * @see <a href="https://kubernetes.io/docs/reference/access-authn-authz/authentication/">X.509
 *     client certificates</a>
 */
public record KubernetesUser(String name, List<String> groups) {

    /** What comes from Davit itself; nobody else is called so. */
    private static final String DAVIT = "davit:";

    private static final String SYSTEM = "system:";
    private static final String ADMINS = "system:masters";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@:+-]{0,63}");
    private static final int MOST_GROUPS = 20;

    public KubernetesUser {
        groups = List.copyOf(groups);
    }

    /** An operator with all rights, whatever the cluster's own rules say. */
    public static KubernetesUser admin(String operator) {
        return new KubernetesUser(DAVIT + operator, List.of(ADMINS));
    }

    /** An operator with the rights that the cluster gives to "davit:LEVEL", and no others. */
    public static KubernetesUser operator(String name, String level) {
        return new KubernetesUser(DAVIT + name, List.of(DAVIT + level));
    }

    /**
     * Anybody.
     *
     * @param name empty: the operator who asks
     * @throws IllegalArgumentException naming what cannot be
     */
    public static KubernetesUser of(String name, List<String> groups, String operator) {
        if (!name.isEmpty()) {
            check("user", name);
        }
        if (groups.size() > MOST_GROUPS) {
            throw new IllegalArgumentException(
                    "cannot create a kubeconfig: more than " + MOST_GROUPS + " groups");
        }
        groups.forEach(group -> check("group", group));
        return new KubernetesUser(name.isEmpty() ? DAVIT + operator : name, groups);
    }

    private static void check(String what, String name) {
        if (!NAME.matcher(name).matches() || name.startsWith(SYSTEM) || name.startsWith(DAVIT)) {
            throw new IllegalArgumentException(
                    "cannot create a kubeconfig for %s \"%s\": the name must have at most 64 characters from A-Z, a-z, 0-9 and . _ @ : + -, and must not start with %s or %s"
                            .formatted(what, Names.printable(name), SYSTEM, DAVIT));
        }
    }
}
