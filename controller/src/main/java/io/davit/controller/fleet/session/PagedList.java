package io.davit.controller.fleet.session;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.Page;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A list that an agent's probe returns page by page. The result is the whole list or an error.
 *
 * @param <P> the type of a page
 * @param <T> the type of an entry
 */
public record PagedList<P extends Page, T>(
        String probe, Class<P> pageType, Function<P, List<T>> entries) {

    /** Bounds the time and memory that one agent can take. */
    private static final int MAX_PAGES = 2_000;

    private static final int MAX_ENTRIES = 100_000;

    /** The list could not be read to its end. The message says why. */
    public static final class IncompleteException extends Exception {

        private static final long serialVersionUID = 1L;

        IncompleteException(String why) {
            super(why);
        }
    }

    /**
     * Reads all pages from one host.
     *
     * @param patience the deadline of each page
     */
    public List<T> read(Agents agents, HostId host, String role, Duration patience)
            throws IncompleteException, InterruptedException {
        var all = new ArrayList<T>();
        String next = "";
        for (int count = 0; count < MAX_PAGES && all.size() < MAX_ENTRIES; count++) {
            P page = page(agents, host, role, next, patience);
            all.addAll(entries.apply(page));
            next = page.nextPage();
            if (next.isEmpty()) {
                return all;
            }
        }
        throw new IncompleteException(
                "the list exceeds the limit of %d entries or %d pages"
                        .formatted(MAX_ENTRIES, MAX_PAGES));
    }

    private P page(Agents agents, HostId host, String role, String page, Duration patience)
            throws IncompleteException, InterruptedException {
        try {
            var call = new ProbeCall(probe, Map.of("page", page));
            var reading = agents.probe(host, role, call, patience);
            if (!reading.ok() || !pageType.isInstance(reading.details())) {
                throw new IncompleteException(
                        reading.ok() ? "the agent's reply is not a list" : reading.error());
            }
            return pageType.cast(reading.details());
        } catch (HostAwayException e) {
            throw new IncompleteException("the agent does not respond");
        }
    }
}
