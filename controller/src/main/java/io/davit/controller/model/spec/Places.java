package io.davit.controller.model.spec;

import io.davit.controller.model.spec.YamlTree.Place;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Where each field of a spec stands in its file, so that later problems can name the line. */
public final class Places {

    private final Map<String, Place> places = new HashMap<>();
    private final Map<String, String> texts = new HashMap<>();

    Places() {}

    void put(String path, Place place) {
        places.put(path, place);
    }

    void putText(String path, String text) {
        texts.put(path, text);
    }

    /** Returns a field's value as the file spells it, or empty if the file omits the field. */
    Optional<String> text(String path) {
        return Optional.ofNullable(texts.get(path));
    }

    /** Returns the path of the map or list that contains this field. */
    static String parent(String path) {
        return path.substring(
                0, Math.max(0, Math.max(path.lastIndexOf('.'), path.lastIndexOf('['))));
    }

    /** The place of a field, else of the nearest thing around it. */
    Place of(String path) {
        String where = path;
        while (!where.isEmpty()) {
            var place = places.get(where);
            if (place != null) {
                return place;
            }
            where = parent(where);
        }
        return places.getOrDefault("", Place.NOWHERE);
    }
}
