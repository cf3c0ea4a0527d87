package io.davit.agent.step.os;

import io.davit.agent.health.LocalData;
import io.davit.agent.observe.Effect;
import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The volumes that stay in place while the directories around them are emptied.
 *
 * <p>They keep their paths, so their PersistentVolumes work again if the host rejoins under its
 * name. A note beside them explains them to an administrator, and lets a later role accept the
 * directory although it is not empty.
 */
public final class KeptVolumes {

    private static final byte[] NOTE =
            """
            Davit removed K3s from this host and kept the volume data in this directory.
            The host can join a cluster again with the data in place.
            To free the space while the host is in no cluster, delete everything in this directory.
            """
                    .getBytes(StandardCharsets.UTF_8);

    private final Set<String> paths;
    private final Optional<String> note;

    private KeptVolumes(List<String> paths, Optional<String> note) {
        this.paths = Set.copyOf(paths);
        this.note = note;
    }

    /** Returns the volumes that are on the host now, or none if the step erases them. */
    public static KeptVolumes of(Step step, Profile profile, ReadOnlyHost host) throws IOException {
        List<String> paths =
                step.getRemoveRole().getEraseVolumes()
                        ? List.of()
                        : LocalData.volumes(profile.userData(), host);
        return new KeptVolumes(paths, profile.userData().note());
    }

    /** Returns whether this mount point is a kept volume, is inside one, or contains one. */
    public boolean protects(String mount) {
        return paths.contains(mount)
                || anyBelow(mount)
                || paths.stream().anyMatch(path -> mount.startsWith(path + "/"));
    }

    private boolean anyBelow(String directory) {
        return paths.stream().anyMatch(path -> path.startsWith(directory + "/"));
    }

    /** Returns " except ..." for a directory with kept volumes, else "". */
    public String exception(String directory) {
        return anyBelow(directory) ? " except its volumes" : "";
    }

    /** Returns a clause for the step's result that says where the volumes are, or "". */
    public String summary(List<String> emptied) {
        String directories =
                paths.stream()
                        .filter(path -> emptied.stream().anyMatch(it -> path.startsWith(it + "/")))
                        .map(path -> path.substring(0, path.lastIndexOf('/')))
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
        return directories.isEmpty() ? "" : "; kept the volumes in " + directories;
    }

    /** Returns what {@link #empty} would do. */
    public List<Effect> effects(String directory, ReadOnlyHost host) throws IOException {
        var effects = new ArrayList<Effect>();
        erased(directory, host).forEach(path -> effects.add(new Effect.Gone(path)));
        noteIn(directory)
                .map(path -> new Effect.FilePlaced(path, 0644, "root", "root", Optional.of(NOTE)))
                .ifPresent(effects::add);
        return effects;
    }

    /** Deletes everything in a directory except the kept volumes and their parent directories. */
    public void empty(String directory, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        if (!anyBelow(directory)) {
            MountPoints.empty(directory, work);
            return;
        }
        work.progress("emptying " + directory + exception(directory));
        for (String path : erased(directory, work.host())) {
            work.mustDo(
                    "remove " + path,
                    "remove" + path.replace('/', '-'),
                    List.of("find", path, "-xdev", "-delete"));
        }
        var path = noteIn(directory);
        if (path.isPresent()) {
            work.system().files().write(path.get(), NOTE, 0644, "root", "root");
        }
    }

    private Optional<String> noteIn(String directory) {
        return note.filter(path -> path.startsWith(directory + "/") && anyBelow(directory));
    }

    private List<String> erased(String directory, ReadOnlyHost host) throws IOException {
        var erased = new ArrayList<String>();
        for (String name : host.list(directory)) {
            String child = directory + "/" + name;
            if (paths.contains(child)) {
                continue;
            }
            erased.addAll(anyBelow(child) ? erased(child, host) : List.of(child));
        }
        return erased;
    }
}
