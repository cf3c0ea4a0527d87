package io.davit.agent.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistriesValidatorTest {

    private static final String GOOD =
            """
            mirrors:
              "*":
                endpoint:
                  - "https://mirror.example.test:5000"
              "docker.io":
                endpoint: []
                rewrite:
                  "^library/(.*)": "hub/$1"
            configs:
              "mirror.example.test:5000":
                tls:
                  ca_file: "/etc/ssl/mirror.pem"
                  cert_file: "/etc/ssl/node.pem"
                  key_file: "/etc/ssl/node.key"
                  insecure_skip_verify: false
            """;

    private static void validate(String text) {
        new RegistriesValidator().validate(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void whatDavitWritesIsAccepted() {
        assertThatCode(() -> validate(GOOD)).doesNotThrowAnyException();
        assertThatCode(() -> validate("{}\n")).doesNotThrowAnyException();
    }

    @Test
    void credentialsAreAcceptedAndMakeTheFileSecret() {
        String text =
                GOOD + "    auth:\n      password: \"" + "a\\\"\\u000a".repeat(10_000) + "\"\n";
        validate(text);
        assertThat(isSecret(text)).isTrue();
        assertThat(isSecret("configs: {r: {auth: {password: x}}}")).as("edited by hand").isTrue();
        assertThat(isSecret("{\"configs\": {\"r\": {\"auth\": {\"password\": \"x\"}}}}")).isTrue();
        assertThat(isSecret(GOOD + "      \"auth:\": \"password:\"\n")).isFalse();
    }

    @Test
    void anErrorDoesNotShowAPassword() {
        assertThatThrownBy(() -> validate(GOOD + "    auth:\n      password: hunter2\n"))
                .message()
                .contains("line 17")
                .doesNotContain("hunter2");
    }

    private static boolean isSecret(String text) {
        return K3sUnits.registries("worker").hides(text.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "    auth: x",
                "      password: x",
                "      ca_file: \"relative\"",
                "      - \"file:///etc/passwd\"",
                "other:",
                "  \"a b\":",
                "  &anchor",
                "      \"a\": \"b\" # no comment",
            })
    void anythingElseIsRefusedWithItsLine(String line) {
        assertThatThrownBy(() -> validate(GOOD + line + "\n"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("line 16");
    }
}
