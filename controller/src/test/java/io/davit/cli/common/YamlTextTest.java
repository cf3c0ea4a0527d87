package io.davit.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.json.JsonMapper;

class YamlTextTest {

    @Test
    void stringsThatOlderParsersWouldConvertAreQuoted() {
        assertThat(
                        YamlText.of(
                                "{\"a\": [{\"b\": \"No\", \"c\": [\"0644\", \"k3s\", 1]}], \"d\":"
                                        + " []}"))
                .isEqualTo(
                        """
                        ---
                        a:
                          - b: "No"
                            c:
                              - "0644"
                              - k3s
                              - 1
                        d: []
                        """);
    }

    @Test
    void anyTextComesBackUnchangedAndHasNoTerminalEscapes() {
        var texts =
                List.of(
                        "",
                        "a: b",
                        "a #b",
                        "end ",
                        "- x",
                        "null",
                        "*a",
                        "\"\\",
                        "é😀",
                        "1\n2\r\t",
                        "\u001b[2J" + Character.toString(0x9b) + Character.toString(0x2028));
        Object data = Map.of("a: b", texts, "on", List.of(texts, Map.of(), Map.of("x", true)));

        String yaml = YamlText.of(JsonMapper.shared().writeValueAsString(data));

        assertThat(new Load(LoadSettings.builder().build()).loadFromString(yaml)).isEqualTo(data);
        assertThat(yaml).doesNotContain("\u001b", Character.toString(0x9b));
    }
}
