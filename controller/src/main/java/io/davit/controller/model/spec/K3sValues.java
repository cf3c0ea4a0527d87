package io.davit.controller.model.spec;

import io.davit.common.Cidr;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.version.K3sMinor;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What the values of k3s' keys may be: k3s ends at a wrong one, or does without it and says so in
 * its log only. From pkg/cli/cmds and pkg/cli/server of v1.34.1.
 */
final class K3sValues {

    private static final Set<String> LISTS =
            Set.of(
                    "airgap-extra-registry",
                    "disable",
                    "node-external-dns",
                    "node-external-ip",
                    "node-internal-dns",
                    "tls-san");

    private static final Set<String> FLAGS =
            Set.of(
                    "debug",
                    "docker",
                    "embedded-registry",
                    "enable-pprof",
                    "flannel-external-ip",
                    "flannel-ipv6-masq",
                    "multi-cluster-cidr",
                    "nonroot-devices",
                    "prefer-bundled-bin",
                    "protect-kernel-defaults",
                    "secrets-encryption",
                    "selinux",
                    "supervisor-metrics",
                    "tls-san-security");

    private static final Set<String> FILES =
            Set.of(
                    "flannel-cni-conf",
                    "flannel-conf",
                    "image-credential-provider-config",
                    "resolv-conf");

    private static final Map<String, List<String>> CHOICES =
            Map.of(
                    "egress-selector-mode", List.of("agent", "cluster", "pod", "disabled"),
                    "secrets-encryption-provider", List.of("aescbc", "secretbox"));

    /** The form of some values, with an example. */
    private static final Map<String, Form> FORMS =
            Map.of(
                    "lb-server-port", new Form("[0-9]{1,5}", "a port", "6444"),
                    "service-node-port-range",
                            new Form("[0-9]{1,5}-[0-9]{1,5}", "a range of ports", "30000-32767"),
                    "system-default-registry",
                            new Form(
                                    "[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[a-z0-9._/-]+)?",
                                    "a registry host name",
                                    "registry.example.test:5000"),
                    "v", new Form("[0-9]{1,2}", "a level", "2"),
                    "write-kubeconfig-mode", new Form("0?[0-7]{3}", "a mode", "\"0640\""));

    private record Form(Pattern pattern, String what, String example) {
        Form(String pattern, String what, String example) {
            this(Pattern.compile(pattern), what, example);
        }
    }

    /** What k3s brings and can leave out; beside them, names of own manifests. */
    private static final List<String> COMPONENTS =
            List.of(
                    "coredns",
                    "local-storage",
                    "metrics-server",
                    "runtimes",
                    "servicelb",
                    "traefik");

    private final ProblemList problems;
    private final ComponentFlags flags;
    private final FilesOnNodes files;

    K3sValues(K3sMinor version, ProblemList problems) {
        this.problems = problems;
        this.flags = new ComponentFlags(version, problems);
        this.files = new FilesOnNodes(problems);
    }

    /** Whether a key may be given several times, so that a second list adds to the first. */
    static boolean isList(String key) {
        return LISTS.contains(key) || key.endsWith("-arg");
    }

    /**
     * @param values of the key, each with its place; one, but for a list
     */
    void check(String key, List<Found<String>> values, Found<?> whole) {
        if (values.size() != 1 && !isList(key)) {
            add(
                    whole,
                    "K3s key \"" + key + "\" takes a single value, not a list",
                    "write one value");
            return;
        }
        if (key.endsWith("-arg")) {
            flags.check(key, values);
        } else {
            values.forEach(value -> check(key, value));
        }
    }

    /** Reads a boolean as Go's strconv.ParseBool does. */
    static Optional<Boolean> goTruth(String text) {
        return switch (text) {
            case "1", "t", "T", "TRUE", "true", "True" -> Optional.of(true);
            case "0", "f", "F", "FALSE", "false", "False" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    private void check(String key, Found<String> value) {
        String text = value.value();
        String shown = "\"" + Names.printable(text) + "\"";
        var form = FORMS.get(key);
        if (isFlag(key) && goTruth(text).isEmpty()) {
            add(value, shown + " is neither true nor false", "write true or false");
        } else if (form != null && !form.pattern().matcher(text).matches()) {
            add(value, shown + " is not " + form.what(), "write it like " + form.example());
        } else if (CHOICES.containsKey(key) && !CHOICES.get(key).contains(text)) {
            add(
                    value,
                    "K3s does not support the value "
                            + shown
                            + Nearest.hint(text, CHOICES.get(key)),
                    "one of " + String.join(", ", CHOICES.get(key)));
        } else if (key.equals("secrets-encryption") && !goTruth(text).orElse(false)) {
            add(
                    value,
                    "Secret encryption cannot be disabled: Davit always enables it",
                    "remove it, or write true");
        } else if (key.equals("cluster-domain") && !Names.isDnsName(text)) {
            add(value, shown + " is not a DNS name", "write it like cluster.local");
        } else if (key.equals("disable")) {
            Arrays.stream(text.split(",", -1)).forEach(name -> component(name.strip(), value));
        } else if (key.equals("tls-san")) {
            Arrays.stream(text.split(",", -1)).forEach(name -> certified(name, value));
        } else if (key.equals("node-external-ip") && !isAddress(text)) {
            add(value, shown + " is not an address", "write it like 192.0.2.1");
        } else if (FILES.contains(key)) {
            files.check(key, text, value);
        }
    }

    static boolean isFlag(String key) {
        return FLAGS.contains(key) || key.startsWith("disable-");
    }

    /** k3s passes over a name that it does not know. */
    private void component(String name, Found<?> at) {
        var meant =
                name.startsWith("local-path")
                        ? Optional.of("local-storage")
                        : Nearest.of(name, COMPONENTS);
        if (!COMPONENTS.contains(name) && meant.isPresent()) {
            add(
                    at,
                    "K3s has no packaged component \"%s\"; did you mean \"%s\"?"
                            .formatted(Names.printable(name), meant.get()),
                    "one of " + String.join(", ", COMPONENTS));
        }
    }

    private void certified(String name, Found<?> at) {
        if (!Names.isDnsName(name.toLowerCase(Locale.ROOT)) && !isAddress(name)) {
            add(
                    at,
                    "\"" + Names.printable(name) + "\" is neither a DNS name nor an address",
                    "write it without scheme and port");
        }
    }

    private static boolean isAddress(String text) {
        return Cidr.isIpv4(text) || text.matches("[0-9A-Fa-f:]*:[0-9A-Fa-f:.]*");
    }

    private void add(Found<?> at, String message, String remedy) {
        problems.add(at, "k3s-value", message, remedy);
    }
}
