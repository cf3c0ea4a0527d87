package io.davit.controller.store.migration;

/** Converts format 1 to format 2. Format 1 has two forms; 1a is converted to 1b first. */
final class ToFormat2 implements Migration {

    @Override
    public void check(Documents state) {
        Format1.of(state);
    }

    @Override
    public void apply(Documents state) {
        if (Format1.of(state) == Format1.A) {
            Format1aTo1b.convert(state);
        }
    }
}
