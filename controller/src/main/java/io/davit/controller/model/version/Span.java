package io.davit.controller.model.version;

import java.util.Collection;
import java.util.Collections;
import java.util.Optional;

/** The oldest and the newest version of a program that hosts of one cluster run. */
public record Span<V extends Comparable<? super V>>(V oldest, V newest) {

    /** Empty where none runs. */
    public static <V extends Comparable<? super V>> Optional<Span<V>> of(Collection<V> running) {
        return running.isEmpty()
                ? Optional.empty()
                : Optional.of(new Span<>(Collections.min(running), Collections.max(running)));
    }
}
