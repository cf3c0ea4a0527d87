package io.davit.controller.model.spec;

import io.davit.common.Names;
import io.davit.controller.model.spec.YamlTree.Place;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Reads one YAML or JSON document from untrusted bytes, within limits on size and depth. */
final class YamlReader {

    private final ProblemList problems;

    YamlReader(ProblemList problems) {
        this.problems = problems;
    }

    /** Returns the document, or empty if the file is empty or has an unreadable part. */
    Optional<YamlTree> read(byte[] yaml) {
        return decode(yaml)
                .flatMap(text -> YamlText.prepare(text, problems))
                .flatMap(text -> parse(text, YamlNodes::document));
    }

    /** Returns the documents of a manifest, or none if it has an unreadable part. */
    List<YamlTree> readAll(String text) {
        return parse(text, nodes -> Optional.of(nodes.documents())).orElse(List.of());
    }

    private interface Reading<T> {
        Optional<T> of(YamlNodes nodes) throws YamlNodes.Unreadable;
    }

    private Optional<String> decode(byte[] yaml) {
        if (yaml.length > SpecReader.MAX_BYTES) {
            problems.add(
                    Place.NOWHERE,
                    "",
                    "too-large",
                    "the file has %d bytes; the limit is %d MiB"
                            .formatted(yaml.length, SpecReader.MAX_BYTES >> 20),
                    "check that it is a cluster spec");
            return Optional.empty();
        }
        try {
            return Optional.of(
                    StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(yaml)).toString());
        } catch (CharacterCodingException e) {
            return syntaxError(Place.NOWHERE, "the file is not UTF-8", "save it as UTF-8");
        }
    }

    private <T> Optional<T> parse(String text, Reading<T> reading) {
        var settings =
                LoadSettings.builder()
                        .setUseMarks(true)
                        .setCodePointLimit(SpecReader.MAX_BYTES)
                        .build();
        try {
            return reading.of(
                    new YamlNodes(new Parse(settings).parseString(text).iterator(), problems));
        } catch (YamlNodes.Unreadable e) {
            return Optional.empty();
        } catch (MarkedYamlEngineException e) {
            Place place =
                    e.getProblemMark()
                            .map(mark -> new Place(mark.getLine() + 1, mark.getColumn() + 1))
                            .orElse(Place.NOWHERE);
            return syntaxError(
                    place,
                    "cannot read YAML: " + Names.printable(e.getProblem()),
                    YamlText.remedyFor(text, place.line()));
        } catch (YamlEngineException e) {
            return syntaxError(
                    Place.NOWHERE,
                    "cannot read YAML: " + Names.printable(String.valueOf(e.getMessage())),
                    "remove the control character, and save the file as UTF-8");
        }
    }

    private <T> Optional<T> syntaxError(Place place, String message, String remedy) {
        problems.add(place, "", "yaml-syntax", message, remedy);
        return Optional.empty();
    }
}
