package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ControllerKeyTest {

    private static final Path REFERENCE = Path.of("../docs/reference/controller.md");
    private static final String BEGIN = "<!-- keys -->\n";

    /** {@code mvn -pl controller test -Dtest=ControllerKeyTest -Ddavit.write-reference=true}. */
    @Test
    void theReferenceHasEveryKey() throws IOException {
        String text = Files.readString(REFERENCE);
        int table = text.indexOf(BEGIN) + BEGIN.length();
        String wanted =
                text.substring(0, table)
                        + table()
                        + text.substring(text.indexOf("<!-- end", table));
        if (Boolean.getBoolean("davit.write-reference")) {
            Files.writeString(REFERENCE, wanted);
            text = wanted;
        }
        assertThat(text).isEqualTo(wanted);
    }

    private static String table() {
        var text = new StringBuilder("| Key | Default | Description |\n|---|---|---|\n");
        for (ControllerKey key : ControllerKey.ALL) {
            String otherwise = key.otherwise().isEmpty() ? "" : "`" + key.otherwise() + "`";
            text.append("| `%s` | %s | %s |%n".formatted(key.name(), otherwise, key.help()));
        }
        return text.toString();
    }

    @Test
    void whatStandsThereAsTheDefaultIsWhatCounts() throws BadConfigException {
        var text = new StringBuilder("names: [controller.example.test]\n");
        for (ControllerKey key : ControllerKey.ALL) {
            // one that is set turns off who tells the versions
            if (!key.otherwise().isEmpty()) {
                String[] name = key.name().split("\\.", 2);
                text.append(
                        name.length == 1 || text.indexOf("\n" + name[0] + ":") >= 0
                                ? ""
                                : name[0] + ":\n");
                text.append(name.length == 1 ? "" : "  ")
                        .append(name[name.length - 1])
                        .append(": ")
                        .append(key.otherwise())
                        .append('\n');
            }
        }
        assertThat(ControllerConfigReader.parse("all.yaml", text.toString()))
                .isEqualTo(
                        ControllerConfigReader.parse(
                                "least.yaml", "names: [controller.example.test]\n"));
    }
}
