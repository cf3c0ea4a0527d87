package io.davit.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedactionTest {

    private static final String HASH = "0a".repeat(32);

    @Test
    void masksEachKnownFormAndKeepsTheRestOfTheLine() {
        var expected = new LinkedHashMap<String, String>();
        expected.put(
                "join with K10" + HASH + "::server:hunter2 now",
                "join with K10" + HASH + "::*** now");
        expected.put("dvt1.abcdefghij.hunter2.pin", "dvt1.abcdefghij.***.pin");
        expected.put("got eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJ4In0.c2ln.", "got ***.");
        expected.put("via http://anna:hunter2@proxy:3128/", "via http://anna:***@proxy:3128/");
        expected.put("Authorization: Bearer hunter2", "Authorization: Bearer ***");
        expected.put("k3s --token=hunter2 --debug", "k3s --token=*** --debug");
        expected.put("password=\"hunter 2\" user=anna", "password=*** user=anna");
        expected.put("{\"secret-key\": \"hunter2\",\"a\":1}", "{\"secret-key\": ***,\"a\":1}");
        expected.put("# password: hunter2\nhosts: []", "# password: ***\nhosts: []");
        expected.put(
                "a\n-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\nb",
                "a\n-----BEGIN EC PRIVATE KEY-----***-----END EC PRIVATE KEY-----\nb");
        expected.put("MIGH".repeat(16), "***");

        expected.forEach((text, masked) -> assertThat(Redaction.of(text)).isEqualTo(masked));
    }

    @Test
    void keepsTheTextThatExplainsAFailure() {
        for (String text :
                List.of(
                        "failed to validate token: connection refused",
                        "token-file=/etc/rancher/k3s/token",
                        "Get \"https://198.18.0.14:6443/cacerts\": EOF",
                        "secret=kube-system/w1.node-password.k3s",
                        HASH)) {
            assertThat(Redaction.of(text)).isEqualTo(text);
        }
    }
}
