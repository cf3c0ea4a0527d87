package io.davit.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.Test;

final class SizeLimitTest {

    @Test
    void readsUpToTheLimitAndRefusesOneByteMore() throws Exception {
        var limit = SizeLimit.kibibytes(2);

        assertThat(limit.read(new ByteArrayInputStream(new byte[2048]), "x")).hasSize(2048);
        assertThatThrownBy(() -> limit.read(new ByteArrayInputStream(new byte[2049]), "the file"))
                .hasMessage("the file is larger than the limit of 2 KiB");
    }
}
