package io.davit.controller.artifact.http;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * A server refuses requests for a while.
 *
 * @see <a href="https://docs.github.com/en/rest/using-the-rest-api/troubleshooting-the-rest-api">
 *     GitHub's rate limit errors</a>
 */
public final class RateLimitedException extends IOException {

    private static final long serialVersionUID = 1L;

    /** GitHub's advice for an answer that names no time. */
    private static final Duration DEFAULT_DELAY = Duration.ofMinutes(1);

    /** GitHub's limits reset every hour. A wrong header must not block requests for longer. */
    private static final Duration LONGEST_DELAY = Duration.ofHours(1);

    private final Duration delay;

    private RateLimitedException(String place, int status, Duration delay) {
        super(
                "%s answered %d: rate limit exceeded; it accepts requests again after %d s"
                        .formatted(place, status, delay.toSeconds()));
        this.delay = delay;
    }

    /** Throws this exception if the answer reports a rate limit. */
    public static void check(String place, HttpResponse<?> answer) throws RateLimitedException {
        int status = answer.statusCode();
        HttpHeaders headers = answer.headers();
        boolean exhausted = headers.allValues("x-ratelimit-remaining").contains("0");
        Optional<String> retryAfter = headers.firstValue("Retry-After");
        if (status != 429 && !(status == 403 && (exhausted || retryAfter.isPresent()))) {
            return;
        }
        Optional<Instant> reset =
                headers.firstValue("x-ratelimit-reset")
                        .filter(_ -> exhausted)
                        .flatMap(RateLimitedException::number)
                        .map(Instant::ofEpochSecond);
        long seconds =
                retryAfter
                        .flatMap(RateLimitedException::number)
                        .or(() ->
                                retryAfter
                                        .flatMap(RateLimitedException::date)
                                        .or(() -> reset)
                                        .flatMap(end -> secondsUntil(end, headers)))
                        .orElse(DEFAULT_DELAY.toSeconds());
        throw new RateLimitedException(
                place,
                status,
                Duration.ofSeconds(Math.clamp(seconds, 0, LONGEST_DELAY.toSeconds())));
    }

    /** Returns how long the client must wait. */
    public Duration delay() {
        return delay;
    }

    /** Measured on the server's clock, which may differ from the local one. */
    private static Optional<Long> secondsUntil(Instant end, HttpHeaders headers) {
        return headers.firstValue("Date")
                .flatMap(RateLimitedException::date)
                .map(now -> Duration.between(now, end).toSeconds());
    }

    private static Optional<Long> number(String text) {
        return text.matches("[0-9]{1,12}") ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }

    private static Optional<Instant> date(String text) {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
