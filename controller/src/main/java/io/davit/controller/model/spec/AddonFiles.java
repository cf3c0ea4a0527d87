package io.davit.controller.model.spec;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Embeds the files that add-ons refer to in the spec's top-level map {@code files}, so that the
 * accepted spec is complete.
 */
public final class AddonFiles {
    /** The limit for the values or the manifest of one add-on. */
    public static final int MAX_BYTES = 1 << 20;

    private static final Pattern BELOW_SPEC =
            Pattern.compile("(?!/)(?!(.*/)?\\.\\.(/|$))[^\\\\:\\p{Cntrl}]{1,255}");

    private AddonFiles() {}

    /** A spec from another person must not be able to upload arbitrary files of the operator. */
    static boolean isBelowSpec(String name) {
        return BELOW_SPEC.matcher(name).matches();
    }

    /**
     * Returns the spec with the files appended, so that all line numbers stay the same. A spec that
     * already has {@code files} is returned unchanged. {@link SpecReader} reports missing files.
     *
     * @param files returns the text of a file, or empty if the file does not exist
     */
    public static byte[] embed(byte[] yaml, Function<String, Optional<String>> files) {
        String text = new String(yaml, StandardCharsets.UTF_8);
        if (!text.contains("valuesFile") && !text.contains("manifestFile")) {
            return yaml;
        }
        var root =
                new YamlReader(new ProblemList())
                        .read(yaml)
                        .filter(it -> AddonContent.child(it, "files").isEmpty());
        var addons =
                root.flatMap(it -> AddonContent.child(it, "spec"))
                        .flatMap(it -> AddonContent.child(it, "addons"));
        var found = new TreeMap<String, String>();
        if (addons.orElse(null) instanceof YamlTree.Items items) {
            items.nodes().stream()
                    .flatMap(it ->
                            Stream.of(
                                    AddonContent.text(it, "valuesFile"),
                                    AddonContent.text(it, "manifestFile")))
                    .filter(AddonFiles::isBelowSpec)
                    .forEach(name -> files.apply(name).ifPresent(it -> found.put(name, it)));
        }
        return found.isEmpty()
                ? yaml
                : append(text, root.orElseThrow().place(), found).getBytes(StandardCharsets.UTF_8);
    }

    private static String append(String text, YamlTree.Place root, Map<String, String> files) {
        String first = text.lines().skip(root.line() - 1L).findFirst().orElse("");
        String entry = "\"files\": " + JsonText.compact(files);
        if (first.matches("\\uFEFF?(---)?\\s*\\{.*")) { // JSON
            int end = text.lastIndexOf('}');
            return text.substring(0, end) + ", " + entry + text.substring(end);
        }
        String body = text.replaceFirst("(?m)^(\\.\\.\\.|---)\\s*\\z", "");
        return body
                + (body.endsWith("\n") ? "" : "\n")
                + " ".repeat(root.column() - 1)
                + entry
                + "\n";
    }
}
