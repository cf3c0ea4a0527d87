package io.davit.agent.step.os;

import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Action;
import io.davit.agent.profile.Directory;
import io.davit.agent.profile.Leftovers;
import io.davit.agent.profile.Profile;
import io.davit.agent.profile.Unit;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.etcd.EtcdGuard;
import io.davit.agent.system.FileStatus;
import io.davit.agent.system.HostFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stops a role's service and moves its state into a subdirectory, so that the service can start
 * empty. Nothing is deleted, and volumes stay mounted and in place.
 *
 * <p>The subdirectory gets its final name last. That name tells the agent and the controller that
 * the work is done, so an interrupted action continues and a repeated one does nothing.
 */
public final class SetAsideState {

    private static final String KUBELET = "/var/lib/kubelet/";
    private static final int PASSWORD_LIMIT = 4096;

    private static final byte[] NOTE =
            """
            `davit repair` moved this data here. No service uses it.
            Delete this directory when you no longer need the data.
            """
                    .getBytes(StandardCharsets.UTF_8);

    private final Action.SetAside action;
    private final Profile profile;
    private final StepContext work;
    private final HostFiles files;
    private final String name;

    public SetAsideState(
            Action.SetAside action,
            Map<String, String> arguments,
            Profile profile,
            StepContext work) {
        this.action = action;
        this.profile = profile;
        this.work = work;
        this.files = work.system().files();
        this.name = arguments.getOrDefault("name", "");
    }

    /** Returns what {@link #run} would do. */
    public static Comparison check(
            Action.SetAside action, Map<String, String> arguments, ReadOnlyHost host) {
        String target = action.directory() + "/" + arguments.getOrDefault("name", "");
        try {
            return host.status(target).isPresent()
                    ? new Comparison.Same()
                    : Comparison.Different.of(
                            "would stop the service and move its state to " + target, List.of());
        } catch (IOException e) {
            return new Comparison.Unclear("cannot read " + target + ": " + e.getMessage());
        }
    }

    /** Returns a description of the change, or empty if the state was already set aside. */
    public Optional<String> run() throws StepEnded, IOException, InterruptedException {
        String target = action.directory() + "/" + name;
        if (files.status(target).isPresent()) {
            return Optional.empty();
        }
        if (!work.ledger().holds(profile.role())) {
            throw StepEnded.blocked(
                    "cannot set the data of role %s aside: Davit has not installed this role on the host"
                            .formatted(profile.role()),
                    "run `davit apply`");
        }
        stopServices();
        String partial = target + ".partial";
        createMissingParents();
        files.makeOwnDirectories(partial, 0700);
        files.write(partial + "/README.txt", NOTE, 0600, "root", "root");
        work.progress("moving the state to " + target);
        var mounts = Set.copyOf(MountPoints.all(work));
        for (String entry : files.list(action.directory())) {
            if (action.state().matcher(entry).matches()) {
                move(entry, partial + "/" + entry, mounts);
            }
        }
        for (String file : action.checkpoints()) {
            moveFile(file, partial);
        }
        if (action.passwordFile().isPresent() && isUnusable(action.passwordFile().get())) {
            moveFile(action.passwordFile().get(), partial);
        }
        files.rename(partial, target);
        return Optional.of("moved the state to " + target);
    }

    /** The units are disabled too, so that a reboot does not start them on half of their state. */
    private void stopServices() throws StepEnded, IOException, InterruptedException {
        for (Unit unit : profile.units()) {
            new ServiceControl(unit, new EtcdGuard(work.system()), work).stop(false);
        }
        if (profile.leftovers().isPresent()) {
            // A new containerd database does not know the running containers, and the kubelet would
            // start a second copy of each Pod on the same volumes.
            new LeftoversRemoval(withoutVolumes(profile.leftovers().get()), false, work)
                    .clearRuntimeState();
        }
    }

    private static Leftovers withoutVolumes(Leftovers all) {
        return new Leftovers(
                all.cgroups(),
                all.mounts().stream().filter(mount -> !mount.startsWith(KUBELET)).toList(),
                all.bridges(),
                all.interfaces(),
                all.chains(),
                all.programDirectories(),
                all.directories(),
                List.of());
    }

    /** The data directory may be deleted, or be a new disk that belongs to root. */
    private void createMissingParents() throws IOException {
        for (Directory parent : profile.directories()) {
            boolean wanted =
                    parent.path().equals(action.directory())
                            || (action.directory().startsWith(parent.path() + "/")
                                    && files.status(parent.path()).isEmpty());
            if (wanted) {
                files.makeDirectory(parent.path(), parent.mode(), parent.owner(), parent.group());
            }
        }
    }

    /**
     * Moves one entry, without the kept paths inside it.
     *
     * @param entry the path relative to the action's directory
     */
    private void move(String entry, String destination, Set<String> mounts) throws IOException {
        String path = action.directory() + "/" + entry;
        if (action.kept().contains(entry)) {
            return;
        }
        if (mounts.contains(path) || isLinkToOtherDisk(path)) {
            // A rename cannot cross file systems, so the data is set aside on its own disk.
            moveChildren(entry, path + "/" + name, mounts);
        } else if (mustStay(entry, mounts) && Files.isDirectory(files.resolve(path))) {
            moveChildren(entry, destination, mounts);
        } else {
            files.makeOwnDirectories(destination.substring(0, destination.lastIndexOf('/')), 0700);
            files.rename(path, destination);
        }
    }

    private void moveChildren(String entry, String destination, Set<String> mounts)
            throws IOException {
        // The final dot follows a symbolic link.
        for (String child : files.list(action.directory() + "/" + entry + "/.")) {
            if (!child.matches(Action.SetAside.DIRECTORIES + "|lost\\+found")) {
                move(entry + "/" + child, destination + "/" + child, mounts);
            }
        }
    }

    /** Returns whether a kept path or a mount point is inside the entry. */
    private boolean mustStay(String entry, Set<String> mounts) {
        return action.kept().stream().anyMatch(kept -> kept.startsWith(entry + "/"))
                || mounts.stream()
                        .anyMatch(it -> it.startsWith(action.directory() + "/" + entry + "/"));
    }

    private boolean isLinkToOtherDisk(String path) throws IOException {
        Path link = files.resolve(path);
        return Files.isSymbolicLink(link)
                && Files.isDirectory(link)
                && !link.toRealPath().startsWith(files.resolve(action.directory()).toRealPath());
    }

    private void moveFile(String file, String directory) throws IOException {
        if (files.status(file).filter(FileStatus::isFile).isPresent()) {
            files.copy(file, directory + file.substring(file.lastIndexOf('/')), 0600);
            files.delete(file);
        }
    }

    /** A power loss can leave the file empty or full of NUL bytes. K3s never replaces it. */
    private boolean isUnusable(String passwordFile) throws IOException {
        var status = files.status(passwordFile).filter(FileStatus::isFile);
        return status.isPresent()
                && (Files.size(files.resolve(passwordFile)) > PASSWORD_LIMIT
                        || !new String(
                                        files.read(passwordFile, PASSWORD_LIMIT),
                                        StandardCharsets.UTF_8)
                                .strip()
                                .matches("\\P{Cntrl}+"));
    }
}
