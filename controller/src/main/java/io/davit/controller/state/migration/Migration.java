package io.davit.controller.state.migration;

import java.util.List;

/** Converts a state from one format to the next. */
@FunctionalInterface
public interface Migration {

    /**
     * All migrations, oldest first: the n-th converts format n to format n + 1. A migration that
     * has been released is never changed or removed.
     */
    static List<Migration> all() {
        return List.of(new ToFormat2(), new ToFormat3(), new ToFormat4(), new ToFormat5());
    }

    /**
     * Checks, without writing, that this migration can convert the state.
     *
     * @throws UnknownFormatException if it cannot
     */
    default void check(Documents state) {}

    /** Converts the state. The caller commits all changes together, or none. */
    void apply(Documents state);
}
