package io.davit.controller.model.spec;

import io.davit.controller.model.spec.FieldReader.Found;
import io.davit.controller.model.spec.YamlTree.Place;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects the problems and warnings of a spec, so that the user sees all of them at once. */
final class ProblemList {

    /** Bounds the memory for a file that is not a spec at all. */
    private static final int MAX_PROBLEMS = 50_000;

    private final List<Problem> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** The path of each problem, and every path above it. */
    private final Set<String> paths = new HashSet<>();

    /** The paths of fields that are missing only because their keys are misspelled. */
    private final Set<String> misspelled = new HashSet<>();

    void add(Place place, String path, String code, String message, String remedy) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(new Problem(place.line(), place.column(), path, code, message, remedy));
            String above = path;
            while (paths.add(above) && !Places.parent(above).isEmpty()) {
                above = Places.parent(above);
            }
        } else if (problems.size() == MAX_PROBLEMS) {
            problems.add(
                    new Problem(
                            0,
                            0,
                            "",
                            "too-many-problems",
                            "more than " + MAX_PROBLEMS + " problems; the rest are not listed",
                            "fix these first"));
        }
    }

    /** Adds a problem with a value, at the place of that value. */
    void add(Found<?> value, String code, String message, String remedy) {
        add(value.place(), value.path(), code, message, remedy);
    }

    /** Adds the problem that a value asks for a feature that Davit does not have. */
    void unsupported(Found<?> value, String feature, String remedy) {
        add(value, "not-yet", "Davit does not support " + feature, remedy);
    }

    /** Notes that a field is missing only because its key is misspelled, which is reported. */
    void misspelled(String path) {
        misspelled.add(path);
    }

    void warn(String text) {
        warnings.add(text);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    boolean isEmpty() {
        return problems.isEmpty();
    }

    /** Returns whether there is a problem at this path or below it. */
    boolean hasAt(String path) {
        return paths.contains(path);
    }

    /**
     * Returns the problems in the order of the file, without those that only follow from a typo.
     */
    List<Problem> sorted() {
        return problems.stream()
                .filter(problem -> !misspelled.contains(problem.path()))
                .sorted(Comparator.comparingInt(Problem::line).thenComparingInt(Problem::column))
                .distinct()
                .toList();
    }
}
