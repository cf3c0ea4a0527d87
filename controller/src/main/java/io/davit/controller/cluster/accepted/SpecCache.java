package io.davit.controller.cluster.accepted;

import io.davit.controller.model.spec.DefaultVersions;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.SpecReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads stored specs, and does not read those again that it has read lately: whoever runs an
 * operation asks for the same one many times.
 */
final class SpecCache {

    private static final int MOST = 50;

    private final SpecReader reader;
    private final Map<Stored, ReadSpec> lately =
            new LinkedHashMap<>(MOST, 0.75f, true) {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Stored, ReadSpec> oldest) {
                    return size() > MOST;
                }
            };

    SpecCache(SpecReader reader) {
        this.reader = reader;
    }

    private record Stored(String yaml, DefaultVersions versions) {}

    /**
     * What {@link SpecReader#readAccepted} says of a stored spec.
     *
     * @param versions equal to others that give the same answers
     */
    synchronized ReadSpec read(String yaml, DefaultVersions versions) {
        return lately.computeIfAbsent(
                new Stored(yaml, versions),
                stored ->
                        reader.readAccepted(
                                stored.yaml().getBytes(StandardCharsets.UTF_8), stored.versions()));
    }
}
