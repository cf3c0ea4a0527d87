package io.davit.controller.artifact.releases;

import io.davit.controller.model.version.KnownReleases;
import io.davit.controller.model.version.ReleaseAnswers;
import io.davit.controller.model.version.ReleaseAnswers.BadAnswerException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list of K3s' releases, in the form of GitHub's API: pages that name the next one in their
 * {@code Link} header. Only the first pages are read, which have the newest releases: GitHub serves
 * at most 1,000 releases, and 60 requests per hour without a token. A version that is missing from
 * this list may therefore still exist; {@link ChecksumLookup} decides that.
 *
 * @see <a href="https://docs.github.com/en/rest/releases/releases#list-releases">its
 *     documentation</a>
 */
final class ReleaseList implements Source {

    private static final Logger LOG = LoggerFactory.getLogger(ReleaseList.class);

    private final URI place;
    private final Web web;
    private final int mostPages;
    private final Duration deadline;
    private final ReleaseAnswers answers = new ReleaseAnswers();

    /**
     * A list.
     *
     * @param deadline for all its pages together
     */
    ReleaseList(String place, Web web, int mostPages, Duration deadline) {
        this.place = URI.create(place);
        this.web = web;
        this.mostPages = mostPages;
        this.deadline = deadline;
    }

    @Override
    public String kind() {
        return "list of releases";
    }

    @Override
    public String place() {
        return place.toString();
    }

    @Override
    public KnownReleases ask() throws IOException, InterruptedException {
        var found = KnownReleases.NONE;
        var seen = new HashSet<URI>();
        var next = Optional.of(first());
        long until = System.nanoTime() + deadline.toNanos();
        try {
            while (next.isPresent() && seen.size() < mostPages && seen.add(next.get())) {
                if (System.nanoTime() - until > 0) {
                    throw new IOException(
                            place
                                    + ": reading all pages took longer than "
                                    + deadline.toSeconds()
                                    + " s");
                }
                var answer = web.get(next.get());
                found = found.and(releases(next.get(), answer));
                next = answer.next();
            }
        } catch (IOException e) {
            if (found.versions().isEmpty()) {
                throw e;
            }
            LOG.warn(
                    "using only the first {} releases: {}",
                    found.versions().size(),
                    e.getMessage());
        }
        if (found.versions().isEmpty()) {
            throw new IOException(place + ": the list contains no K3s release");
        }
        return found;
    }

    private KnownReleases releases(URI address, Web.Page page) throws IOException {
        try {
            return answers.page(page.text());
        } catch (BadAnswerException e) {
            throw new IOException(address + ": " + e.getMessage(), e);
        }
    }

    /** As many to a page as the API allows. */
    private URI first() {
        return place.getRawQuery() == null ? URI.create(place + "?per_page=100") : place;
    }
}
