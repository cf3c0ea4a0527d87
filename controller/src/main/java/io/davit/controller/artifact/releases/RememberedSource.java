package io.davit.controller.artifact.releases;

import io.davit.controller.artifact.http.RateLimitedException;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.model.version.KnownReleases;
import io.davit.controller.state.store.ConflictException;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.StateStore;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A source whose last answer is kept in the state, with its age.
 *
 * <ol>
 *   <li>An answer that is young enough is given without asking.
 *   <li>Else the source is asked, by one caller at a time, and its answer kept.
 *   <li>A source that fails is left alone for a minute, or until its rate limit resets; the old
 *       answer is given, with its age and with why there is no new one.
 * </ol>
 *
 * Written without an audit row: it is a memory, and a lost one is asked for again.
 */
final class RememberedSource {

    private static final Logger LOG = LoggerFactory.getLogger(RememberedSource.class);
    private static final Duration PAUSE = Duration.ofMinutes(1);
    private static final Table<Memory> TABLE = new Table<>("known-versions", Memory.class);

    private final Source source;
    private final String id;
    private final StateStore store;
    private final Clock clock;
    private final ReentrantLock asking = new ReentrantLock();
    private Optional<Failure> last = Optional.empty();

    /** As stored; nobody else writes it. */
    private volatile Optional<Read> read = Optional.empty();

    /**
     * A source with a memory.
     *
     * @param id of its memory in the state
     */
    RememberedSource(Source source, String id, StateStore store, Clock clock) {
        this.source = source;
        this.id = id;
        this.store = store;
        this.clock = clock;
    }

    private record Failure(Instant retryAt, String why) {}

    private record Read(Memory memory, KnownReleases known) {

        Read(Memory memory) {
            this(memory, memory.known());
        }
    }

    /** An answer as it is stored; of another place it counts for nothing. */
    record Memory(
            String source,
            Instant askedAt,
            Map<String, String> channels,
            List<String> versions,
            List<String> preReleases) {

        static Memory of(String place, Instant at, KnownReleases known) {
            var channels = new TreeMap<String, String>();
            known.channels().forEach((name, version) -> channels.put(name, version.toString()));
            return new Memory(
                    place, at, channels, texts(known.versions()), texts(known.preReleases()));
        }

        private static List<String> texts(Collection<K3sVersion> versions) {
            return versions.stream().map(K3sVersion::toString).toList();
        }

        KnownReleases known() {
            var named = new TreeMap<String, K3sVersion>();
            channels.forEach((name, text) ->
                    K3sVersion.parse(text).ifPresent(version -> named.put(name, version)));
            return new KnownReleases(named, parsed(versions), parsed(preReleases));
        }

        private static TreeSet<K3sVersion> parsed(List<String> texts) {
            return texts.stream()
                    .flatMap(text -> K3sVersion.parse(text).stream())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    Source source() {
        return source;
    }

    /** What is remembered, without asking anybody. */
    Optional<KnownReleases> remembered() {
        return read().map(Read::known);
    }

    /**
     * Its answer.
     *
     * @param young how old an answer may be without asking again
     */
    Answer answer(Duration young) throws InterruptedException {
        asking.lockInterruptibly();
        try {
            var now = clock.instant();
            var memory = read();
            if (!source.near()
                    && memory.isPresent()
                    && memory.get().memory().askedAt().isAfter(now.minus(young))) {
                return answer(memory, Optional.empty());
            }
            if (!source.near() && last.isPresent() && last.get().retryAt().isAfter(now)) {
                return answer(memory, last.map(Failure::why));
            }
            try {
                var fresh = new Read(Memory.of(source.place(), now, source.ask()));
                last = Optional.empty();
                if (!source.near()) {
                    keep(fresh);
                }
                return answer(Optional.of(fresh), Optional.empty());
            } catch (IOException e) {
                String why = String.valueOf(e.getMessage());
                LOG.warn("cannot query the {}: {}", source.kind(), why);
                last = Optional.of(new Failure(now.plus(pause(e)), why));
                return answer(memory, Optional.of(why));
            }
        } finally {
            asking.unlock();
        }
    }

    private static Duration pause(IOException failure) {
        return failure instanceof RateLimitedException limit && limit.delay().compareTo(PAUSE) > 0
                ? limit.delay()
                : PAUSE;
    }

    private Answer answer(Optional<Read> memory, Optional<String> failure) {
        return new Answer(
                source.kind(),
                source.place(),
                memory.map(Read::known),
                memory.map(it -> it.memory().askedAt()),
                failure);
    }

    private Optional<Read> read() {
        if (read.isEmpty()) {
            read =
                    new Records(store)
                            .find(TABLE, id)
                            .filter(memory -> memory.source().equals(source.place()))
                            .map(Read::new);
        }
        return read;
    }

    private void keep(Read fresh) {
        var transaction = new Transaction(store);
        transaction.put(TABLE, id, fresh.memory());
        try {
            transaction.commit();
            read = Optional.of(fresh);
        } catch (ConflictException e) {
            LOG.debug("another thread has already stored a different response", e);
        }
    }
}
