package io.davit.controller.backup.offsite;

import io.davit.controller.backup.archive.Passphrase;
import io.davit.controller.backup.archive.SnapshotExport;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.snapshot.Snapshot;
import io.davit.controller.cluster.snapshot.Snapshots;
import io.davit.controller.state.store.StoreException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps copies of clusters' snapshots in a second place, as exported files. What is there is looked
 * at each time, and nothing else decides: what was missed while the place was away is made up for,
 * and a place that was emptied or changed is filled again.
 *
 * <ol>
 *   <li>Of each cluster that there is the newest snapshots are wanted there, as many as are kept.
 *   <li>Other copies beyond that number go, the oldest first, if they open with the passphrase and
 *       are of this very cluster: whatever else lies there, also under such a name, is nobody's to
 *       remove.
 *   <li>Those that lack are written, the newest first. A cluster whose turn fails holds up no other
 *       one, and is tried again later.
 * </ol>
 */
public final class SnapshotCopies {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopies.class);

    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(30);

    /** While the place is away, or full: both are found out before anything is written. */
    private static final Duration AGAIN = Duration.ofMinutes(1);

    private final Supplier<List<String>> clusters;
    private final Snapshots snapshots;
    private final Safekeeping safekeeping;
    private final SnapshotExport export;
    private final Settings settings;

    /** Whether a file is what its name says; it never becomes another one. */
    private final Map<CopyName, Boolean> known = new HashMap<>();

    /**
     * Where copies go.
     *
     * @param passphrase the file that has it; read each time
     * @param kept copies of a cluster
     */
    public record Settings(Place place, Path passphrase, int kept) {}

    /**
     * @param clusters names of those that there are
     */
    public SnapshotCopies(
            Supplier<List<String>> clusters,
            Snapshots snapshots,
            Safekeeping safekeeping,
            SnapshotExport export,
            Settings settings) {
        this.clusters = clusters;
        this.snapshots = snapshots;
        this.safekeeping = safekeeping;
        this.export = export;
        this.settings = settings;
    }

    /** Brings the place up to date; the pause until the next time. */
    public Duration look() {
        boolean well = true;
        for (String cluster : clusters.get()) {
            Optional<String> problem = problem(cluster);
            if (!problem.equals(safekeeping.copyProblem(cluster))) {
                problem.ifPresent(why -> LOG.warn("cannot copy snapshots of {}: {}", cluster, why));
                safekeeping.copyProblem(cluster, problem);
            }
            well &= problem.isEmpty();
        }
        return well ? BETWEEN_LOOKS : AGAIN;
    }

    /** Brings what the place has of a cluster up to date; what is in the way. */
    private Optional<String> problem(String cluster) {
        try {
            bringUpToDate(cluster);
            return Optional.empty();
        } catch (NoSuchFileException e) {
            return Optional.of("the file " + e.getFile() + " does not exist");
        } catch (IOException | StoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void bringUpToDate(String cluster) throws IOException {
        var wanted =
                snapshots.of(cluster).stream()
                        .filter(snapshots::present)
                        .limit(settings.kept())
                        .toList();
        if (wanted.isEmpty()) {
            return;
        }
        var there = copies(cluster);
        var lacking = new ArrayList<>(wanted);
        lacking.removeIf(it -> there.contains(it.name()));
        note(cluster, wanted, lacking);
        if (there.size() <= settings.kept() && lacking.isEmpty()) {
            return;
        }
        var passphrase = Passphrase.read(settings.passphrase());
        removeOldest(cluster, there, wanted, passphrase);
        for (Snapshot next : List.copyOf(lacking)) {
            write(next, passphrase);
            lacking.remove(next);
            note(cluster, wanted, lacking);
        }
    }

    private void note(String cluster, List<Snapshot> wanted, List<Snapshot> lacking) {
        safekeeping.copied(cluster, wanted.stream().filter(it -> !lacking.contains(it)).toList());
    }

    /** The names of the snapshots that seem to be there, the newest first. */
    private SortedSet<String> copies(String cluster) throws IOException {
        var found = new TreeSet<String>(Comparator.reverseOrder());
        for (String file : settings.place().names()) {
            CopyName.parse(file)
                    .filter(it -> it.cluster().equals(cluster))
                    .ifPresent(it -> found.add(it.snapshot()));
        }
        return found;
    }

    private void write(Snapshot snapshot, Passphrase passphrase) throws IOException {
        var name = new CopyName(snapshot.cluster(), snapshot.name());
        try {
            settings.place()
                    .write(
                            name.file(),
                            snapshot.content().sizeBytes(),
                            export.content(snapshot, passphrase));
            known.put(name, true);
            LOG.info("copied {} to {}", name.file(), settings.place());
        } catch (IOException | StoreException e) {
            if (snapshots.find(snapshot.name()).isPresent()) {
                throw e;
            }
            LOG.info("{} was removed before it was copied", name.snapshot());
        }
    }

    private void removeOldest(
            String cluster, SortedSet<String> there, List<Snapshot> wanted, Passphrase passphrase)
            throws IOException {
        if (there.size() <= settings.kept()) {
            return;
        }
        int ours = 0;
        for (String snapshot : there) {
            var name = new CopyName(cluster, snapshot);
            if (isOurs(name, passphrase)
                    && ++ours > settings.kept()
                    && wanted.stream().noneMatch(it -> it.name().equals(snapshot))) {
                settings.place().remove(name.file());
                known.remove(name);
                LOG.info(
                        "removed {} from {} to keep only the newest copies",
                        name.file(),
                        settings.place());
            }
        }
    }

    private boolean isOurs(CopyName name, Passphrase passphrase) throws IOException {
        Boolean before = known.get(name);
        if (before != null) {
            return before;
        }
        try (var file = settings.place().open(name.file())) {
            boolean ours = export.isOf(name.cluster(), file, passphrase);
            known.put(name, ours);
            return ours;
        }
    }
}
