package io.davit.agent.system;

import io.davit.common.SizeLimit;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Flow;

/** Keeps the lines of an answer that begin alike, whatever else there is in it. */
final class MatchingLines implements Flow.Subscriber<String> {

    /** Of the whole answer. A busy API server's metrics have some ten MiB. */
    private static final long LONGEST = 256L * 1024 * 1024;

    /** Collection stops one line beyond this size, so the caller can detect the excess. */
    static final SizeLimit KEPT = SizeLimit.kibibytes(256);

    private final String beginning;
    private final StringBuilder found = new StringBuilder();

    private MatchingLines(String beginning) {
        this.beginning = beginning;
    }

    static BodyHandler<String> handler(String beginning) {
        return _ ->
                BodySubscribers.limiting(
                        BodySubscribers.fromLineSubscriber(
                                new MatchingLines(beginning),
                                lines -> lines.found.toString(),
                                StandardCharsets.UTF_8,
                                "\n"),
                        LONGEST);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(String line) {
        if (line.startsWith(beginning) && found.length() <= KEPT.bytes()) {
            found.append(line).append('\n');
        }
    }

    /** Whoever asked is told of it by the answer itself. */
    @Override
    public void onError(Throwable problem) {}

    @Override
    public void onComplete() {}
}
