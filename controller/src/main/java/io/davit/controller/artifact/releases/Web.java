package io.davit.controller.artifact.releases;

import io.davit.controller.artifact.http.InternetClient;
import io.davit.controller.artifact.http.RateLimitedException;
import io.davit.controller.artifact.http.TlsFailure;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Small answers by HTTP. A whole answer has one deadline and one longest length, whatever the
 * server does; redirects are followed, but never from https to http.
 */
final class Web {

    private static final Duration CONNECT = Duration.ofSeconds(5);

    /** The next page, as RFC 8288 writes it: {@code <https://…>; rel="next"}. */
    private static final Pattern NEXT = Pattern.compile("<([^<>]{1,2000})>\\s*;\\s*rel=\"?next\"?");

    private final Duration deadline;
    private final int mostBytes;
    private final InternetClient client = new InternetClient(CONNECT);

    /**
     * Asks with these bounds.
     *
     * @param deadline for one answer, from the first byte of the request to the last of the answer
     * @param mostBytes of one answer
     */
    Web(Duration deadline, int mostBytes) {
        this.deadline = deadline;
        this.mostBytes = mostBytes;
    }

    /**
     * An answer.
     *
     * @param next where the next page is, on the same server only
     */
    record Page(String text, Optional<URI> next) {}

    /**
     * Asks.
     *
     * @throws IOException naming the place, if it does not answer 200 within the bounds
     */
    Page get(URI place) throws IOException, InterruptedException {
        return find(place).orElseThrow(() -> new IOException(place + " answered 404"));
    }

    /** Like {@link #get}, but returns empty if the server answers 404. */
    Optional<Page> find(URI place) throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(place)
                        .header("Accept", "application/json")
                        .header("User-Agent", "davit")
                        .build();
        var asked =
                client.get()
                        .sendAsync(
                                request,
                                BodyHandlers.limiting(BodyHandlers.ofByteArray(), mostBytes));
        try {
            var answer = asked.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
            RateLimitedException.check(place.toString(), answer);
            if (answer.statusCode() == 404) {
                return Optional.empty();
            }
            if (answer.statusCode() != 200) {
                throw new IOException(place + " answered " + answer.statusCode());
            }
            return Optional.of(
                    new Page(
                            new String(answer.body(), StandardCharsets.UTF_8),
                            next(place, answer)));
        } catch (TimeoutException e) {
            throw new IOException(place + ": no response within " + deadline.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            String why = client.tlsFailure(e).map(TlsFailure::message).orElseGet(() -> why(e));
            throw new IOException(place + ": " + why, e);
        } finally {
            asked.cancel(true);
        }
    }

    private String why(ExecutionException failed) {
        return switch (failed.getCause()) {
            case null -> "the connection was lost";
            case ConnectException _ -> "cannot connect";
            case HttpTimeoutException _ -> "cannot connect within " + CONNECT.toSeconds() + " s";
            case IOException e when String.valueOf(e.getMessage()).startsWith("Tunnel failed") ->
                    "the proxy refused the connection: " + e.getMessage();
            default ->
                    String.valueOf(failed.getMessage()).contains("capacity")
                            ? "the response is larger than " + mostBytes + " bytes"
                            : "the connection was lost";
        };
    }

    private static Optional<URI> next(URI place, HttpResponse<?> answer) {
        for (String link : answer.headers().allValues("Link")) {
            var match = NEXT.matcher(link);
            if (match.find()) {
                try {
                    var next = place.resolve(match.group(1));
                    boolean sameServer =
                            place.getScheme().equals(next.getScheme())
                                    && place.getRawAuthority().equals(next.getRawAuthority());
                    return sameServer ? Optional.of(next) : Optional.empty();
                } catch (IllegalArgumentException e) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }
}
