package io.davit.controller.model.spec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;

/** Folds a mistake that is repeated in many items of a list, such as in every host. */
public final class RepeatedProblems {

    private static final int SHOWN = 3;
    private static final int MAX_UNFOLDED = 6;
    private static final Pattern INDEX = Pattern.compile("\\[[0-9]+]");

    private RepeatedProblems() {}

    /** Returns the problems, with the first few of each large group and a count of the rest. */
    public static List<Problem> folded(List<Problem> problems) {
        var groups = new LinkedHashMap<List<String>, List<Problem>>();
        for (Problem problem : problems) {
            var kind = List.of(problem.code(), anyIndex(problem.path()), problem.remedy());
            groups.computeIfAbsent(kind, _ -> new ArrayList<>()).add(problem);
        }
        return groups.values().stream()
                .flatMap(group -> fold(group).stream())
                .sorted(Comparator.comparingInt(Problem::line).thenComparingInt(Problem::column))
                .toList();
    }

    private static List<Problem> fold(List<Problem> group) {
        if (group.size() <= MAX_UNFOLDED) {
            return group;
        }
        Problem next = group.get(SHOWN);
        var shown = new ArrayList<>(group.subList(0, SHOWN));
        shown.add(
                new Problem(
                        next.line(),
                        next.column(),
                        anyIndex(next.path()),
                        next.code(),
                        "%d more problems of the same kind, up to line %d"
                                .formatted(group.size() - SHOWN, group.getLast().line()),
                        next.remedy()));
        return shown;
    }

    /** Replaces each list index in a field path with {@code [*]}. */
    public static String anyIndex(String path) {
        return INDEX.matcher(path).replaceAll("[*]");
    }
}
