package io.davit.cli.cluster;

import io.davit.proto.operator.v1.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the new events in a series of overlapping lists, for {@code davit events --watch}. */
final class EventFeed {

    private Map<Event, Integer> previous = Map.of();

    /** Returns the events that the previous list lacked. Equal events are counted, not merged. */
    List<Event> newIn(List<Event> events) {
        var counts = new HashMap<Event, Integer>();
        var added = new ArrayList<Event>();
        for (Event event : events) {
            // a host's name and cluster change when it is assigned, also in its earlier events
            Event key = event.toBuilder().clearCluster().clearHost().build();
            if (counts.merge(key, 1, Integer::sum) > previous.getOrDefault(key, 0)) {
                added.add(event);
            }
        }
        previous = counts;
        return added;
    }
}
