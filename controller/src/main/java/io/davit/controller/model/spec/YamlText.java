package io.davit.controller.model.spec;

import io.davit.controller.model.spec.YamlTree.Place;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Prepares a file's text for the YAML parser, and finds the causes that the parser cannot name. */
final class YamlText {

    /** Matches quoted strings and comments, in which any character is allowed. */
    private static final String FREE_TEXT =
            "(?<![^\\s\\[{,:])(?:\"(?:[^\"\\\\\\n]|\\\\.)*+\"|'[^'\\n]*+')|(?<!\\S)#[^\\n]*+";

    private static final Pattern TAB = Pattern.compile(FREE_TEXT + "|(?<found>\\t)");
    private static final Pattern INDENTING_TAB =
            Pattern.compile("(?m)^ *+(?<found>\\t)[ \\t]*+[^#\\s]");
    private static final Pattern JSON = Pattern.compile("\\uFEFF?\\s*+\\{");
    private static final Pattern FENCE = Pattern.compile("(?m)^\\uFEFF?(?<found>```|~~~)");

    /** Spaces and quotes that word processors, chat programs and web pages put into copied text. */
    private static final Pattern LOOKALIKE =
            Pattern.compile(
                    FREE_TEXT
                            + "|(?<found>[\\u00A0\\u2000-\\u200D\\u202F\\u3000\\u2018\\u2019\\u201C\\u201D])");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*+}|\\{\\{[^}]*+}}");

    /** The remedy for a variable or template expression in a spec. */
    static final String SUBSTITUTE =
            "Davit does not expand variables or templates; write the value, or render the file"
                    + " first, for example with envsubst";

    private static final String LOOKALIKE_CODE = "lookalike-character";

    private YamlText() {}

    /** Returns only the lookalike character if there is one, since it causes the other problems. */
    static List<Problem> likelyCause(List<Problem> problems) {
        var cause = problems.stream().filter(it -> it.code().equals(LOOKALIKE_CODE)).toList();
        return cause.isEmpty() ? problems : cause;
    }

    /**
     * Returns the text with a space for each tab between tokens, which YAML allows and the parser
     * does not. Lines and columns stay the same. Returns empty after reporting a problem.
     */
    static Optional<String> prepare(String text, ProblemList problems) {
        if (reportsFence(text, problems) || reportsIndentingTab(text, problems)) {
            return Optional.empty();
        }
        // The text is still parsed, because a spec that an earlier release stored must open.
        reportLookalike(text, problems);
        if (text.indexOf('\t') < 0) {
            return Optional.of(text);
        }
        var prepared = new StringBuilder(text);
        TAB.matcher(text)
                .results()
                .filter(YamlText::isFound)
                .forEach(tab -> prepared.setCharAt(tab.start(), ' '));
        return Optional.of(prepared.toString());
    }

    private static boolean reportsFence(String text, ProblemList problems) {
        var fence = first(FENCE, text);
        fence.ifPresent(at ->
                report(
                        text,
                        at,
                        "this line is a Markdown code fence, not YAML",
                        "remove the fence lines at the start and at the end",
                        problems));
        return fence.isPresent();
    }

    private static void reportLookalike(String text, ProblemList problems) {
        var found =
                text.chars().allMatch(c -> c < 0xA0)
                        ? Optional.<Integer>empty()
                        : first(LOOKALIKE, text);
        found.ifPresent(at -> {
            char character = text.charAt(at);
            boolean quote = character >= '\u2018' && character <= '\u201D';
            problems.add(
                    place(text, at),
                    "",
                    LOOKALIKE_CODE,
                    "this is a %s (U+%04X), which often comes from copying and pasting"
                            .formatted(
                                    quote ? "typographic quote" : "non-breaking or invisible space",
                                    (int) character),
                    "replace it, everywhere in the file, with " + (quote ? "\" or '" : "a space"));
        });
    }

    private static boolean reportsIndentingTab(String text, ProblemList problems) {
        if (JSON.matcher(text).lookingAt()) {
            return false;
        }
        var tab = first(INDENTING_TAB, text);
        tab.ifPresent(at ->
                report(
                        text,
                        at,
                        "this line is indented with a tab, which YAML does not allow",
                        "indent with spaces",
                        problems));
        return tab.isPresent();
    }

    /** Returns the remedy for a syntax error in this line, which counts from 1. */
    static String remedyFor(String text, int line) {
        String content = text.lines().skip(Math.max(0, line - 1)).findFirst().orElse("");
        return PLACEHOLDER.matcher(content).find()
                ? SUBSTITUTE
                : "check indentation and quotes here and in the line before";
    }

    private static Optional<Integer> first(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .filter(YamlText::isFound)
                .map(match -> match.start("found"))
                .findFirst();
    }

    private static boolean isFound(MatchResult match) {
        return match.start("found") >= 0;
    }

    private static void report(
            String text, int at, String message, String remedy, ProblemList problems) {
        problems.add(place(text, at), "", "yaml-syntax", message, remedy);
    }

    private static Place place(String text, int at) {
        int line = 1 + (int) text.chars().limit(at).filter(c -> c == '\n').count();
        return new Place(line, at - text.lastIndexOf('\n', at));
    }
}
