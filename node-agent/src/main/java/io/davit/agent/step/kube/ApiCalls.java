package io.davit.agent.step.kube;

import io.davit.agent.json.Json;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.KubeApi.Answer;
import io.davit.agent.system.KubeApi.Request;
import io.davit.agent.system.Printable;
import io.davit.common.SizeLimit;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The requests of one step to the local API server.
 *
 * <p>The API server answers 429 while its watch cache initializes or when it is overloaded, and 5xx
 * while etcd elects a leader. These answers are retried until the step's deadline. If the server
 * does not answer at all, the step ends with a retry outcome, so that the controller can plan it on
 * another server.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/using-api/api-concepts/#retrieving-large-results-sets-in-chunks">Retrieving
 *     large result sets in chunks</a>
 */
final class ApiCalls {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int PAGE_SIZE = 100;
    private static final int GONE = 410;

    private final StepContext work;

    ApiCalls(StepContext work) {
        this.work = work;
    }

    /** Sends a request, and retries 429 and 5xx. Returns the last answer at the deadline. */
    Answer send(Request request) throws StepEnded, InterruptedException {
        try {
            return retrying(request);
        } catch (IOException e) {
            throw unanswered(e);
        }
    }

    /** Sends a request without retries, for callers that interpret 429 and 5xx themselves. */
    Answer sendOnce(Request request) throws StepEnded, InterruptedException {
        try {
            return work.system().kubeApi().send(request, TIMEOUT);
        } catch (IOException e) {
            throw unanswered(e);
        }
    }

    /**
     * Reads a whole list in pages. A page that is too large is requested again with fewer objects,
     * and the list starts again if its continue token expires.
     *
     * @param path the path with an encoded selector as its query
     * @param what the action for error messages, such as "list the Pods of w1"
     * @param keep extracts what the caller needs, so that only one page is in memory at a time
     */
    <T> List<T> list(String path, String what, Function<JsonNode, T> keep)
            throws StepEnded, InterruptedException {
        var items = new ArrayList<T>();
        int pageSize = PAGE_SIZE;
        String token = "";
        while (true) {
            Answer answer;
            try {
                answer = retrying(page(path, pageSize, token));
            } catch (IOException e) {
                if (!(e instanceof SizeLimit.ExceededException) || pageSize == 1) {
                    throw unanswered(e);
                }
                pageSize /= 2;
                continue;
            }
            if (answer.status() == GONE && !token.isEmpty() && !work.overdue()) {
                awaitRetry(answer);
                items.clear();
                token = "";
                continue;
            }
            need(answer, what);
            JsonNode page = json(answer);
            page.path("items").forEach(item -> items.add(keep.apply(item)));
            token = page.at("/metadata/continue").asString("");
            if (token.isEmpty()) {
                return items;
            }
        }
    }

    /** Waits, but not beyond the step's deadline or the cancellation of its operation. */
    void await(Duration duration, String why) throws StepEnded, InterruptedException {
        work.progress(why);
        for (long waited = 0; waited < duration.toSeconds() && !work.overdue(); waited++) {
            work.endIfCancelled(why);
            work.pause(SECOND);
        }
    }

    /** Returns the time to wait after this answer: its Retry-After, and at least one second. */
    static Duration delay(Answer answer) {
        return answer.retryAfter().filter(it -> it.compareTo(SECOND) > 0).orElse(SECOND);
    }

    private static Request page(String path, int size, String token) {
        String from = URLEncoder.encode(token, StandardCharsets.UTF_8);
        return Request.get(path + "&limit=" + size + (from.isEmpty() ? "" : "&continue=" + from));
    }

    private Answer retrying(Request request) throws StepEnded, IOException, InterruptedException {
        while (true) {
            Answer answer = work.system().kubeApi().send(request, TIMEOUT);
            if ((answer.status() != 429 && answer.status() < 500) || work.overdue()) {
                return answer;
            }
            awaitRetry(answer);
        }
    }

    private void awaitRetry(Answer answer) throws StepEnded, InterruptedException {
        await(
                delay(answer),
                "retrying, because the API server answered %d: %s"
                        .formatted(answer.status(), message(answer)));
    }

    private static StepEnded unanswered(IOException e) {
        String why = "cannot reach the API server: " + e.getMessage();
        return e instanceof SizeLimit.ExceededException
                ? StepEnded.failed(why)
                : StepEnded.retry(Duration.ofSeconds(5), why);
    }

    /** Fails the step unless the request succeeded. */
    static void need(Answer answer, String what) throws StepEnded {
        if (!answer.ok()) {
            throw StepEnded.failed(
                    "cannot %s: the API server answered %d: %s"
                            .formatted(what, answer.status(), message(answer)));
        }
    }

    static JsonNode json(Answer answer) throws StepEnded {
        try {
            return Json.read(answer.body());
        } catch (JacksonException e) {
            throw StepEnded.failed("cannot read the API server's answer: it is not JSON");
        }
    }

    /** Returns the message of a Status object, followed by the messages of its causes. */
    static String message(Answer answer) {
        try {
            JsonNode status = Json.read(answer.body());
            var words = new StringBuilder(status.path("message").asString(""));
            for (JsonNode cause : status.path("details").path("causes")) {
                words.append(' ').append(cause.path("message").asString(""));
            }
            return Printable.line(words.toString(), 300);
        } catch (JacksonException e) {
            return Printable.line(answer.body().strip(), 300);
        }
    }
}
