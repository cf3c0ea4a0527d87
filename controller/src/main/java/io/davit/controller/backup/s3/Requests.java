package io.davit.controller.backup.s3;

import io.davit.common.Backoff;
import io.davit.controller.artifact.http.InternetClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends signed requests to a bucket. What a busy store or a broken connection refuses is asked for
 * again a few times; a store that cannot be reached is not.
 */
final class Requests {

    private static final Duration CONNECT = Duration.ofSeconds(10);

    /** From its first byte to the answer's last: a part at 30 kB/s. */
    private static final Duration LONGEST = Duration.ofMinutes(5);

    /** More than a part, and than a page of names. */
    private static final int LONGEST_ANSWER = 16 << 20;

    private static final int ATTEMPTS = 4;

    private final BucketSettings settings;
    private final InternetClient client;
    private final Signature signature;
    private final Backoff backoff;

    /**
     * @param pause before the second attempt; twice as long before each other one
     */
    Requests(BucketSettings settings, Clock clock, Duration pause) {
        this.settings = settings;
        this.client = InternetClient.forSignedRequests(CONNECT, settings.authorities());
        this.signature =
                new Signature(
                        settings.endpoint(), "/" + settings.bucket(), settings.region(), clock);
        this.backoff = new Backoff(pause, LONGEST);
    }

    /**
     * Sends one.
     *
     * @return the answer to a request that was done
     * @throws RefusedException if it was not
     * @throws IOException if the store cannot be asked
     */
    HttpResponse<byte[]> send(Call call) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return once(call);
            } catch (RefusedException e) {
                if (!e.passes() || attempt == ATTEMPTS) {
                    throw e;
                }
            } catch (BrokenException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
            sleep(backoff.delay(attempt));
        }
    }

    /** The connection did not last until the end of the answer. */
    private static final class BrokenException extends IOException {

        private static final long serialVersionUID = 1L;

        BrokenException(String text, Throwable cause) {
            super(text, cause);
        }
    }

    private HttpResponse<byte[]> once(Call call) throws IOException {
        var request = signature.sign(call, AccessKey.read(settings.credentials()));
        var asked =
                client.get()
                        .sendAsync(
                                request,
                                BodyHandlers.limiting(BodyHandlers.ofByteArray(), LONGEST_ANSWER));
        try {
            var answer = asked.get(LONGEST.toSeconds(), TimeUnit.SECONDS);
            if (answer.statusCode() / 100 != 2) {
                throw RefusedException.of(settings, answer);
            }
            return answer;
        } catch (InterruptedException e) {
            throw interrupted();
        } catch (TimeoutException e) {
            throw new BrokenException(
                    "%s: no response within %d s"
                            .formatted(settings.endpoint(), LONGEST.toSeconds()),
                    e);
        } catch (ExecutionException e) {
            throw why(e);
        } finally {
            asked.cancel(true);
        }
    }

    private IOException why(ExecutionException failed) {
        String place = settings.endpoint().toString();
        var tls = client.tlsFailure(failed);
        if (tls.isPresent()) {
            String message = place + ": " + tls.get().message();
            return tls.get().permanent()
                    ? new IOException(message, failed)
                    : new BrokenException(message, failed);
        }
        return switch (failed.getCause()) {
            case ConnectException e -> new IOException(place + ": cannot connect", e);
            case HttpTimeoutException e ->
                    new IOException(place + ": the connection attempt timed out", e);
            case IOException e -> new BrokenException(place + ": " + e.getMessage(), e);
            case null, default -> new BrokenException(place + ": the connection was lost", failed);
        };
    }

    private static void sleep(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted");
    }
}
