package io.davit.controller.backup.s3;

import com.sun.net.httpserver.HttpExchange;
import io.davit.common.Digests;
import io.davit.common.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes what a request's signature has to be, as a store does.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html">the
 *     calculation</a>
 */
record SignatureCheck(String id, String secret, String region) {

    private static final Pattern FORM =
            Pattern.compile(
                    "AWS4-HMAC-SHA256 Credential=([^/]+)/(\\d{8})/([^/]+)/s3/aws4_request, ?"
                            + "SignedHeaders=([a-z0-9;-]+), ?Signature=([0-9a-f]{64})");

    /** Why it is refused; empty: it is not. */
    String against(HttpExchange exchange, byte[] body) {
        var form = FORM.matcher(header(exchange, "Authorization"));
        if (!form.matches() || !form.group(1).equals(id)) {
            return "403 InvalidAccessKeyId";
        }
        if (!form.group(3).equals(region)) {
            return "400 AuthorizationHeaderMalformed";
        }
        String digest = header(exchange, "x-amz-content-sha256");
        if (!digest.equals(Digests.sha256Hex(body))) {
            return "400 XAmzContentSHA256Mismatch";
        }
        String headers =
                Stream.of(form.group(4).split(";"))
                        .map(name -> name + ":" + header(exchange, name).strip() + "\n")
                        .collect(Collectors.joining());
        String request =
                String.join(
                        "\n",
                        exchange.getRequestMethod(),
                        exchange.getRequestURI().getRawPath(),
                        query(exchange),
                        headers,
                        form.group(4),
                        digest);
        String scope = String.join("/", form.group(2), region, "s3", "aws4_request");
        String text =
                String.join(
                        "\n",
                        "AWS4-HMAC-SHA256",
                        header(exchange, "x-amz-date"),
                        scope,
                        Digests.sha256Hex(request));
        Secret key = Secret.ofText("AWS4" + secret);
        for (String part : scope.split("/")) {
            key = Secret.of(hmac(key, part));
        }
        String wanted = Digests.hmacHex(key, text.getBytes(StandardCharsets.UTF_8));
        return wanted.equals(form.group(5)) ? "" : "403 SignatureDoesNotMatch";
    }

    private static byte[] hmac(Secret key, String text) {
        return Digests.hmac(key, text.getBytes(StandardCharsets.UTF_8));
    }

    private static String header(HttpExchange exchange, String name) {
        return Optional.ofNullable(exchange.getRequestHeaders().getFirst(name)).orElse("");
    }

    private static String query(HttpExchange exchange) {
        String raw = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
        return Arrays.stream(raw.split("&"))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.contains("=") ? pair : pair + "=")
                .sorted()
                .collect(Collectors.joining("&"));
    }
}
