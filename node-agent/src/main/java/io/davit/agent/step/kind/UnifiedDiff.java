package io.davit.agent.step.kind;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import io.davit.agent.system.Printable;
import java.util.List;

/** Renders the difference of two texts as a unified diff that is safe to print. */
final class UnifiedDiff {

    private static final int CONTEXT_LINES = 3;
    private static final int MAX_LINE_LENGTH = 500;

    /** The comparison takes quadratic time, so longer texts are shown as replaced completely. */
    private static final int MAX_COMPARED_LINES = 2_000;

    private UnifiedDiff() {}

    /** Returns the diff, or an empty string if the texts are equal. */
    static String of(String path, String before, String after) {
        if (before.equals(after)) {
            return "";
        }
        List<String> old = before.lines().toList();
        var diff =
                new StringBuilder(
                        "--- %s\n+++ %s\n".formatted(before.isEmpty() ? "/dev/null" : path, path));
        UnifiedDiffUtils.generateUnifiedDiff(
                        path, path, old, patch(old, after.lines().toList()), CONTEXT_LINES)
                .stream()
                .skip(2) // the library omits its header if only the final newline differs
                .forEach(line ->
                        diff.append(Printable.line(line, 1 + MAX_LINE_LENGTH)).append('\n'));
        return diff.toString();
    }

    private static Patch<String> patch(List<String> before, List<String> after) {
        if (Math.max(before.size(), after.size()) <= MAX_COMPARED_LINES) {
            return DiffUtils.diff(before, after);
        }
        var whole = new Patch<String>();
        whole.addDelta(new ChangeDelta<>(new Chunk<>(0, before), new Chunk<>(0, after)));
        return whole;
    }
}
