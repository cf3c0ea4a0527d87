package io.davit.controller.plan.material;

import io.davit.common.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a file is to hold: text, and references to things that no plan may carry. The executor puts
 * the referenced values in as it sends; a plan can be printed, stored and compared.
 */
public record Content(List<Part> parts) {

    private static final String USER_PREFIX = "user/";

    public Content {
        parts = List.copyOf(parts);
    }

    public static Content text(String text) {
        return new Content(List.of(new Literal(text)));
    }

    public static Content of(Part... parts) {
        return new Content(List.of(parts));
    }

    /** Returns a reference to a user's secret, which resolves to a quoted JSON or YAML string. */
    public static SecretRef userSecret(String name) {
        return new SecretRef(USER_PREFIX + name, 1);
    }

    /** Whether it has the value of one of these pieces of material, of any version. */
    public boolean refersTo(Set<String> names) {
        return parts.stream()
                .anyMatch(part -> part instanceof SecretRef it && names.contains(it.name()));
    }

    /** A piece of a content. */
    public sealed interface Part {}

    /** Text as it stands. */
    @Kind("Literal")
    public record Literal(String text) implements Part {}

    /**
     * The value of a piece of the cluster's material.
     *
     * @param name one of {@link MaterialNames}
     * @param version counts from 1; a rotated secret has a higher one
     */
    @Kind("SecretRef")
    public record SecretRef(String name, int version) implements Part {

        /** Returns the name of the user's secret, or empty for material that Davit generates. */
        public Optional<String> userSecret() {
            return Optional.of(name)
                    .filter(it -> it.startsWith(USER_PREFIX))
                    .map(it -> it.substring(USER_PREFIX.length()));
        }
    }
}
