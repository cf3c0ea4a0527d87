package io.davit.agent.health;

import io.davit.agent.system.HostClock;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeApi.Request;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Reads lists of the Kubernetes API for one answer: all requests share its deadline, and of a large
 * cluster no more than a page is held at a time. A list is read to its end, or the probe fails.
 */
final class ApiReader {

    /** Of objects that may have 50 KiB each, as the configurations of webhooks. */
    private static final int AT_ONCE = 20;

    private static final int METADATA_AT_ONCE = 200;
    private static final int MAX_PAGES = 1_000;

    /** The most entries that one reply may list; the controller accepts twice as many. */
    static final int MAX_REPLY_ENTRIES = 500;

    private final KubeApi api;
    private final HostClock clock;
    private final Duration deadline;
    private final long began;

    ApiReader(KubeApi api, HostClock clock, Duration deadline) {
        this.api = api;
        this.clock = clock;
        this.deadline = deadline;
        this.began = clock.nanoTime();
    }

    /** What is done with each object of a list. */
    @FunctionalInterface
    interface Visitor {
        void visit(JsonNode object) throws ProbeFailedException, IOException, InterruptedException;
    }

    /** A parameter of a request, "labelSelector=a%3Db". */
    static String parameter(String name, String value) {
        return name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /**
     * Whole objects.
     *
     * @param parameters of the request, as {@link #parameter} makes them
     */
    void objects(String path, List<String> parameters, Visitor visitor)
            throws ProbeFailedException, IOException, InterruptedException {
        pages(path, parameters, AT_ONCE, Request::get, visitor);
    }

    /** Only their names, labels and owners. */
    void metadata(String path, List<String> parameters, Visitor visitor)
            throws ProbeFailedException, IOException, InterruptedException {
        pages(path, parameters, METADATA_AT_ONCE, Request::metadata, visitor);
    }

    /** Whether there is any such object; none where the API does not know the kind. */
    boolean any(String path, List<String> parameters)
            throws ProbeFailedException, IOException, InterruptedException {
        var query = new ArrayList<>(parameters);
        query.add("limit=1");
        var answer = api.send(Request.metadata(path + "?" + String.join("&", query)), left());
        return answer.status() != 404 && !K3sProbes.read(path, answer).path("items").isEmpty();
    }

    /**
     * Visits one page of whole objects.
     *
     * @param page the token that the previous page returned; empty for the first page
     * @return the token of the next page; empty after the last page
     */
    String page(String path, List<String> parameters, int size, String page, Visitor visitor)
            throws ProbeFailedException, IOException, InterruptedException {
        return page(path, parameters, size, page, Request::get, visitor);
    }

    /** Returns the entries, or fails if there are too many for one reply. */
    static <T> List<T> forOneReply(List<T> entries, String what) throws ProbeFailedException {
        if (entries.size() > MAX_REPLY_ENTRIES) {
            throw new ProbeFailedException(
                    "found %d %s; the limit of one reply is %d"
                            .formatted(entries.size(), what, MAX_REPLY_ENTRIES));
        }
        return entries;
    }

    private void pages(
            String path,
            List<String> parameters,
            int atOnce,
            Function<String, Request> request,
            Visitor visitor)
            throws ProbeFailedException, IOException, InterruptedException {
        String next = "";
        for (int count = 0; count < MAX_PAGES; count++) {
            next = page(path, parameters, atOnce, next, request, visitor);
            if (next.isEmpty()) {
                return;
            }
        }
        throw new ProbeFailedException(
                "cannot list %s: it exceeds the limit of %d pages of %d objects"
                        .formatted(path, MAX_PAGES, atOnce));
    }

    private String page(
            String path,
            List<String> parameters,
            int size,
            String page,
            Function<String, Request> request,
            Visitor visitor)
            throws ProbeFailedException, IOException, InterruptedException {
        var query = new ArrayList<>(parameters);
        query.add("limit=" + size);
        if (!page.isEmpty()) {
            query.add(parameter("continue", page));
        }
        String asked = path + "?" + String.join("&", query);
        JsonNode list = K3sProbes.read(path, api.send(request.apply(asked), left()));
        for (JsonNode object : list.path("items")) {
            visitor.visit(object);
        }
        return list.path("metadata").path("continue").asString("");
    }

    private Duration left() throws IOException {
        var left = deadline.minusNanos(clock.nanoTime() - began);
        if (!left.isPositive()) {
            throw new IOException(
                    "the API server did not respond within %d s".formatted(deadline.toSeconds()));
        }
        return left;
    }
}
