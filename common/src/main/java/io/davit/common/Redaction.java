package io.davit.common;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Masks secrets in text that Davit did not write, such as log lines and comments in a spec. It
 * recognizes secrets by their form, so it is a second defence: Davit itself never logs one.
 */
public final class Redaction {

    private static final String MASK = "***";

    /** In each pattern, group 1 stays and the rest of the match is masked. */
    private static final List<Pattern> SECRETS =
            Stream.of(
                            // a private key; its end is missing if the text was shortened
                            "(?s)(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----).*?(?=-----END |\\z)",
                            // one line of a PEM block, since the journal stores each line alone
                            "(?m)^()(?![0-9a-f]{64}$)[A-Za-z0-9+/]{64}$",
                            // a K3s token, and a Davit join token
                            "(K10[0-9a-f]{64}::)[^\\s\"']+",
                            "(dvt1\\.[a-z2-7]{10}\\.)[A-Za-z0-9_-]+",
                            // a JWT, such as a service account token
                            "()\\beyJ[\\w-]{8,}+\\.[\\w-]++\\.[\\w-]+",
                            // the password in a URL
                            "(://[^\\s/:@]{0,256}:)[^\\s/@]{1,1024}(?=@)",
                            "(?i)(authorization\"?[:=] ?\"?(?:bearer|basic) )[^\\s\"']+",
                            // password=VALUE, --token=VALUE, "secret-key": "VALUE" and the like
                            "(?i)((?:password|passwd|passphrase|token|(?:client|cluster)[-_]?secret"
                                    + "|(?:secret|access|api)[-_]?key|key-data)"
                                    + "(?:=|\\\\?\": ?|: (?=[\"']|\\S++ *+(?:\\R|$))))"
                                    + "(?:\\\\?\"[^\"\\n]*\"|'[^'\\n]*'|[^\\s\"',&]+)")
                    .map(Pattern::compile)
                    .toList();

    private Redaction() {}

    /** Returns the text with {@code ***} in place of each recognized secret. */
    public static String of(String text) {
        String masked = text;
        for (Pattern secret : SECRETS) {
            masked = secret.matcher(masked).replaceAll("$1" + MASK);
        }
        return masked;
    }
}
