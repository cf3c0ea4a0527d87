package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.YamlTree.Entry;
import io.davit.controller.model.spec.YamlTree.Fields;
import io.davit.controller.model.spec.YamlTree.Items;
import io.davit.controller.model.spec.YamlTree.Place;
import io.davit.controller.model.spec.YamlTree.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;

/**
 * Builds a tree from the parser's events, and resolves aliases and merge keys. An alias counts with
 * the full size of its anchor, so a small file cannot expand into a huge spec.
 */
final class YamlNodes {

    static final int MAX_DEPTH = 50;

    /** Allows 40 keys and values for each of 10,000 hosts. */
    static final int MAX_NODES = 400_000;

    private static final long MAX_CHARACTERS = 4L * SpecReader.MAX_BYTES;

    /** Ends the reading of a file. The problem has been reported. */
    static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private record Anchored(YamlTree tree, long nodes, long characters) {}

    private final Iterator<Event> events;
    private final ProblemList problems;
    private final Map<String, Anchored> anchors = new HashMap<>();
    private long nodes;
    private long characters;

    YamlNodes(Iterator<Event> events, ProblemList problems) {
        this.events = events;
        this.problems = problems;
    }

    /** Returns the only document that is not empty, if there is one. */
    Optional<YamlTree> document() throws Unreadable {
        Optional<YamlTree> root = Optional.empty();
        while (events.hasNext()) {
            if (events.next() instanceof NodeEvent start && !isEmpty(start)) {
                if (root.isPresent()) {
                    throw refusal(
                            place(start),
                            "several-documents",
                            "a second YAML document starts here",
                            "put each cluster in a file of its own");
                }
                root = Optional.of(node(start, 1));
            }
        }
        return root;
    }

    /** Returns all documents that are not empty. */
    List<YamlTree> documents() throws Unreadable {
        var documents = new ArrayList<YamlTree>();
        while (events.hasNext()) {
            if (events.next() instanceof NodeEvent start && !isEmpty(start)) {
                documents.add(node(start, 1));
            }
        }
        return documents;
    }

    private static boolean isEmpty(NodeEvent event) {
        return event instanceof ScalarEvent scalar && scalar.getValue().isEmpty();
    }

    private YamlTree node(NodeEvent event, int depth) throws Unreadable {
        if (depth > MAX_DEPTH) {
            throw refusal(
                    place(event),
                    "too-deep",
                    "the YAML is nested deeper than " + MAX_DEPTH + " levels",
                    "reduce the nesting");
        }
        if (event instanceof AliasEvent alias) {
            return resolve(alias);
        }
        long nodesBefore = nodes;
        long charactersBefore = characters;
        count(event, 1, event instanceof ScalarEvent it ? it.getValue().length() : 0);
        YamlTree tree =
                switch (event) {
                    case ScalarEvent it when it.getTag().isEmpty() ->
                            new Scalar(place(event), it.getValue(), it.isPlain());
                    case SequenceStartEvent it when it.getTag().isEmpty() -> items(it, depth);
                    case MappingStartEvent it when it.getTag().isEmpty() -> fields(it, depth);
                    default ->
                            throw refusal(
                                    place(event),
                                    "tag",
                                    "YAML tags are not supported",
                                    "remove the part that starts with \"!\"");
                };
        var anchored = new Anchored(tree, nodes - nodesBefore, characters - charactersBefore);
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), anchored));
        return tree;
    }

    private YamlTree resolve(AliasEvent alias) throws Unreadable {
        String name = alias.getAlias().getValue();
        Anchored anchored = anchors.get(name);
        if (anchored == null) {
            throw refusal(
                    place(alias),
                    "alias",
                    "alias *%s has no complete anchor before it".formatted(Names.printable(name)),
                    "define the anchor above, or put the value in quotes if it is text");
        }
        count(alias, anchored.nodes(), anchored.characters());
        return anchored.tree();
    }

    private void count(NodeEvent event, long moreNodes, long moreCharacters) throws Unreadable {
        nodes += moreNodes;
        characters += moreCharacters;
        if (nodes > MAX_NODES || characters > MAX_CHARACTERS) {
            throw refusal(
                    place(event),
                    "too-large",
                    "with its aliases expanded, the spec has more than %d keys and values, or more than %d MiB"
                            .formatted(MAX_NODES, MAX_CHARACTERS >> 20),
                    "put similar workers in a pool, and do not nest aliases");
        }
    }

    private Items items(NodeEvent start, int depth) throws Unreadable {
        var items = new ArrayList<YamlTree>();
        while (events.next() instanceof NodeEvent next) {
            items.add(node(next, depth + 1));
        }
        return new Items(place(start), items);
    }

    private Fields fields(NodeEvent start, int depth) throws Unreadable {
        var entries = new LinkedHashMap<String, Entry>();
        var merged = new ArrayList<Entry>();
        while (events.next() instanceof NodeEvent next) {
            if (!(node(next, depth + 1) instanceof Scalar key)) {
                throw refusal(
                        place(next),
                        "wrong-type",
                        "a key must be a word, not a map or a list",
                        "write KEY: VALUE. For {{ ... }}: " + YamlText.SUBSTITUTE);
            }
            YamlTree value = node((NodeEvent) events.next(), depth + 1);
            if (key.plain() && key.text().equals("<<")) {
                merged.addAll(entriesToMerge(value));
            } else if (entries.putIfAbsent(key.text(), new Entry(key.place(), key.text(), value))
                    != null) {
                String shown = Names.printable(key.text());
                problems.add(
                        key.place(),
                        shown,
                        "duplicate-key",
                        "duplicate key \"" + shown + "\"",
                        "keep one of them");
            }
        }
        // The map's own keys win, then earlier merged ones (yaml.org/type/merge.html).
        merged.forEach(entry -> entries.putIfAbsent(entry.key(), entry));
        return new Fields(place(start), List.copyOf(entries.values()));
    }

    private List<Entry> entriesToMerge(YamlTree value) throws Unreadable {
        var entries = new ArrayList<Entry>();
        for (YamlTree source : value instanceof Items many ? many.nodes() : List.of(value)) {
            if (!(source instanceof Fields map)) {
                throw refusal(
                        source.place(),
                        "wrong-type",
                        "only maps can be merged with <<",
                        "write <<: *NAME, where &NAME marks a map");
            }
            entries.addAll(map.entries());
        }
        return entries;
    }

    private Unreadable refusal(Place place, String code, String message, String remedy) {
        problems.add(place, "", code, message, remedy);
        return new Unreadable();
    }

    private static Place place(Event event) {
        return event.getStartMark()
                .map(mark -> new Place(mark.getLine() + 1, mark.getColumn() + 1))
                .orElse(Place.NOWHERE);
    }
}
