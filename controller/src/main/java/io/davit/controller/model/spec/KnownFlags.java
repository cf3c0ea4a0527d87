package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.model.kubernetes.KubernetesOptions;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.version.K3sMinor;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a component's flags and feature gates exist; with an unknown one, K3s does not start.
 *
 * <p>Davit has the names of one Kubernetes version ({@link KubernetesOptions}). For that version,
 * an unknown name is a problem. Another version may have names that the table lacks, so there an
 * unknown name is a warning, even if it looks like a typo (1.31 has both KMSv1 and KMSv2).
 */
final class KnownFlags {

    private static final Map<String, String> COMPONENT_ALIASES =
            Map.of(
                    "kube-controller", "kube-controller-manager",
                    "kube-cloud-controller", "kube-cloud-controller-manager");

    private final K3sMinor version;
    private final ProblemList problems;

    KnownFlags(K3sMinor version, ProblemList problems) {
        this.version = version;
        this.problems = problems;
    }

    private static String component(String key) {
        String name = key.substring(0, key.length() - "-arg".length());
        return COMPONENT_ALIASES.getOrDefault(name, name);
    }

    /** Returns whether the table lists this flag for a K3s key such as "kubelet-arg". */
    static boolean isListed(String key, String flag) {
        return KubernetesOptions.flags(component(key)).contains(flag.replace('_', '-'));
    }

    void checkFlag(String key, String flag, Found<String> at) {
        Set<String> known = KubernetesOptions.flags(component(key));
        if (!known.isEmpty() && !isListed(key, flag)) {
            unknown(component(key) + " flag", flag, known, at);
        }
    }

    /** Checks the value of {@code feature-gates}: {@code NAME=true,NAME=false}. */
    void checkGates(String value, Found<String> at) {
        for (String setting : value.split(",")) {
            String[] parts = setting.strip().split("=", 2);
            if (parts.length == 2 && K3sValues.goTruth(parts[1].strip()).isPresent()) {
                // Since 1.31 a gate may name its component: kube:NAME.
                String name = parts[0].strip().replaceFirst("^kube:", "");
                checkGate(name, K3sValues.goTruth(parts[1].strip()).orElseThrow(), at);
            } else if (!setting.isBlank()) {
                add(
                        at,
                        "invalid feature gate setting \"" + Names.printable(setting) + "\"",
                        "write NAME=true or NAME=false");
            }
        }
    }

    private void checkGate(String name, boolean enabled, Found<String> at) {
        var gate = KubernetesOptions.gates().get(name);
        if (gate == null) {
            unknown("feature gate", name, KubernetesOptions.gates().keySet(), at);
        } else if (gate.since().compareTo(version) > 0) {
            add(
                    at,
                    "feature gate \"%s\" exists only since Kubernetes %s"
                            .formatted(name, gate.since()),
                    "remove it, or use a newer K3s than " + version);
        } else {
            gate.lock()
                    .filter(lock -> lock.value() != enabled && lock.since().compareTo(version) <= 0)
                    .ifPresent(lock ->
                            add(
                                    at,
                                    "feature gate \"%s\" is locked to %s since Kubernetes %s"
                                            .formatted(name, lock.value(), lock.since()),
                                    "remove it"));
        }
    }

    private void unknown(String what, String name, Set<String> known, Found<String> at) {
        String subject = what + " \"" + Names.printable(name) + "\"";
        String hint = Nearest.hint(name, known);
        if (version.equals(KubernetesOptions.VERSION)) {
            add(
                    at,
                    "unknown " + subject + hint,
                    "correct or remove it; K3s does not start with a name that is misspelled or"
                            + " that Kubernetes has removed");
        } else {
            problems.warn(
                    "%s: Kubernetes %s has no %s; check that your Kubernetes version %s has it, because otherwise K3s will not start%s"
                            .formatted(
                                    at.path(), KubernetesOptions.VERSION, subject, version, hint));
        }
    }

    private void add(Found<?> at, String message, String remedy) {
        problems.add(at, ComponentFlags.CODE, message, remedy);
    }
}
