package io.davit.cli.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpecFileTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16BE", "UTF-16LE", "x-UTF-16LE-BOM"})
    void aSpecIsConvertedToUtf8(String encoding) {
        String text = "kind: Cluster # Zürich\r\n";

        assertThat(SpecFile.asUtf8(text.getBytes(Charset.forName(encoding))))
                .isEqualTo(text.getBytes(StandardCharsets.UTF_8));
    }
}
