package io.davit.controller.model.spec;

import io.davit.common.K3sKeys;
import io.davit.common.K3sKeys.Kind;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.model.kubernetes.KubernetesOptions;
import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.spec.FieldReader.Value;
import io.davit.controller.model.version.K3sMinor;
import io.davit.controller.model.version.K3sVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The k3s keys that a spec may set: those that this K3s version has, without those that Davit sets
 * itself ({@link OwnedKeys}), and with values that k3s takes ({@link K3sValues}).
 */
final class Passthrough {

    private final K3sKeys keys;

    Passthrough(K3sKeys keys) {
        this.keys = keys;
    }

    /** Reads {@code k3s.server} or {@code k3s.agent}. */
    Map<String, Object> read(
            FieldReader k3s, String part, Optional<K3sVersion> version, ProblemList problems) {
        var values = new TreeMap<String, Object>();
        var rules =
                new K3sValues(
                        version.map(K3sMinor::of).orElse(KubernetesOptions.VERSION), problems);
        var kind = part.equals("server") ? Kind.SERVER : Kind.AGENT;
        k3s.valueMap(part)
                .forEach((key, written) -> {
                    var found = K3sValues.isFlag(key) ? asBoolean(written) : written;
                    var instead = OwnedKeys.instead(key);
                    if (instead.isPresent()) {
                        problems.add(
                                found,
                                "owned-key",
                                "K3s key \"%s\" is set by Davit itself"
                                        .formatted(Names.printable(key)),
                                instead.get());
                    } else if (version.isPresent()
                            && !keys.has(version.get().toString(), kind, key)) {
                        unknown(key, found, kind, version.get(), problems);
                    } else if (writable(found.value(), problems)) {
                        rules.check(key, found.value().texts(), found);
                        values.put(
                                key,
                                K3sValues.isList(key)
                                        ? found.value().texts().stream().map(Found::value).toList()
                                        : found.value().plain());
                    }
                });
        return values;
    }

    /** Converts yes, no, on and off. What K3s itself accepts stays as it is written. */
    private static Found<Value> asBoolean(Found<Value> found) {
        if (!(found.value().plain() instanceof String text)
                || K3sValues.goTruth(text).isPresent()) {
            return found;
        }
        Found<String> at = found.value().texts().getFirst();
        return Scalars.truth(text)
                .map(truth ->
                        new Value(
                                truth,
                                List.of(new Found<>(truth.toString(), at.place(), at.path()))))
                .map(value -> new Found<>(value, found.place(), found.path()))
                .orElse(found);
    }

    private void unknown(
            String key, Found<Value> found, Kind kind, K3sVersion version, ProblemList problems) {
        String part = kind == Kind.SERVER ? "server" : "agent";
        String other = kind == Kind.SERVER ? "agent" : "server";
        boolean elsewhere =
                keys.has(version.toString(), kind == Kind.SERVER ? Kind.AGENT : Kind.SERVER, key);
        problems.add(
                found,
                "unknown-k3s-key",
                "K3s %s has no key \"%s\" for its %s%s"
                        .formatted(
                                version,
                                Names.printable(key),
                                part,
                                elsewhere
                                        ? ""
                                        : Nearest.hint(key, keys.keys(version.toString(), kind))),
                elsewhere
                        ? "move it to k3s." + other
                        : key.endsWith("+")
                                ? "remove the \"+\"; Davit already merges the lists in k3s.agent"
                                        + " and k3s.server"
                                : "correct or remove it, because K3s does not start with an unknown"
                                        + " key; see the K3s reference for this version");
    }

    private static boolean writable(Value value, ProblemList problems) {
        return value.texts().stream()
                .allMatch(text ->
                        Writable.check(
                                text.value(), text.place(), text.path(), "k3s-value", problems));
    }
}
