package io.davit.agent.profile;

import io.davit.common.Names;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Accepts K3s' registries.yaml only in the form that Davit writes: mirrors, TLS and credentials.
 */
final class RegistriesValidator implements Validator {

    private static final String TEXT = "\"([^\"\\\\]|\\\\[\"\\\\])*\"";

    /** What a line may be, whichever stands above it. */
    private static final List<Pattern> LINES =
            List.of(
                    Pattern.compile("(mirrors|configs):"),
                    Pattern.compile("  \"(\\*|[A-Za-z0-9.-]+(:[0-9]{1,5})?)\":"),
                    Pattern.compile("    (endpoint|rewrite|tls|auth):"),
                    Pattern.compile(
                            "      (username|password|auth|identity_token):"
                                    + " \"(?:[^\"\\\\]++|\\\\[\"\\\\u])*+\""),
                    Pattern.compile("    endpoint: \\[]"),
                    Pattern.compile(
                            "      -"
                                + " \"https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?\""),
                    Pattern.compile("      " + TEXT + ": " + TEXT),
                    Pattern.compile("      (ca|cert|key)_file: \"/[A-Za-z0-9._/-]+\""),
                    Pattern.compile("      insecure_skip_verify: (true|false)"));

    private static final Pattern CREDENTIAL = Pattern.compile("auth|password|token");

    /** A line that Davit did not write may have credentials in any YAML style. */
    @Override
    public boolean findsSecret(byte[] content) {
        return new String(content, StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line ->
                        line.equals("    auth:")
                                || (CREDENTIAL.matcher(line).find() && !isKnown(line)));
    }

    private static boolean isKnown(String line) {
        return LINES.stream().anyMatch(it -> it.matcher(line).matches());
    }

    @Override
    public void validate(byte[] content) {
        String text = Validators.utf8(content);
        if (text.equals("{}\n")) {
            return;
        }
        int number = 0;
        for (String line : text.split("\n", -1)) {
            number++;
            if (!line.isEmpty() && !isKnown(line)) {
                throw new IllegalArgumentException(
                        "line %d, \"%s\": expected mirrors or configs, then a registry, then endpoint, rewrite or tls"
                                .formatted(
                                        number,
                                        findsSecret(content) ? "***" : Names.printable(line)));
            }
        }
    }
}
