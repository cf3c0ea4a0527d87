package io.davit.cli.spec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretInputTest {

    @ParameterizedTest
    @ValueSource(strings = {" pa ss", " pa ss\n", " pa ss\r\n", "\ufeff pa ss\r\n\r\n"})
    void aPasswordIsTheSameHoweverItsFileWasSaved(String saved) throws Exception {
        assertThat(SecretInput.text(saved.getBytes(UTF_8))).isEqualTo(" pa ss");
    }

    @Test
    void aValueOfSeveralLinesKeepsItsLastLineBreak() throws Exception {
        assertThat(SecretInput.text("a\nb\n".getBytes(UTF_8))).isEqualTo("a\nb\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
    void anotherEncodingIsRefused(String charset) {
        assertThatThrownBy(() -> SecretInput.text("päss".getBytes(Charset.forName(charset))))
                .isInstanceOf(CharacterCodingException.class);
    }
}
