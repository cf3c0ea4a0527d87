package io.davit.controller.model.spec;

import java.util.List;

/** A YAML document as read: three kinds of nodes, each with its place. */
sealed interface YamlTree {

    /** Where it starts; both count from 1. */
    record Place(int line, int column) {
        static final Place NOWHERE = new Place(0, 0);
    }

    Place place();

    /**
     * @param plain not in quotes, so that it may be a number, a boolean or nothing at all
     */
    record Scalar(Place place, String text, boolean plain) implements YamlTree {}

    record Items(Place place, List<YamlTree> nodes) implements YamlTree {
        public Items {
            nodes = List.copyOf(nodes);
        }
    }

    /** Entries in file order, keys unique. */
    record Fields(Place place, List<Entry> entries) implements YamlTree {
        public Fields {
            entries = List.copyOf(entries);
        }
    }

    record Entry(Place keyPlace, String key, YamlTree value) {}
}
