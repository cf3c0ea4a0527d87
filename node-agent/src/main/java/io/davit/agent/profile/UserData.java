package io.davit.agent.profile;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The places where a role's host can have data that belongs to users.
 *
 * <p>The profile lists what Davit and the service create, and everything else counts as user data.
 * The agent therefore protects a volume without asking the Kubernetes API.
 *
 * @param volumes directories whose other entries survive the removal of the role; parents first
 * @param addedFiles directories whose other entries are deleted with the role, because they would
 *     configure the next cluster on this host; the plan names them
 * @param external directories of storage systems that Davit never touches
 */
public record UserData(List<Area> volumes, List<Area> addedFiles, List<String> external) {

    /** The name of the file that marks a directory in which Davit has kept volumes. */
    static final String NOTE = "DAVIT-KEPT-VOLUMES.txt";

    public static final UserData NONE = new UserData(List.of(), List.of(), List.of());

    public UserData {
        volumes = List.copyOf(volumes);
        addedFiles = List.copyOf(addedFiles);
        external = List.copyOf(external);
    }

    /**
     * A directory that users may add entries to.
     *
     * @param own matches the names of the entries that Davit or the service creates
     */
    public record Area(String directory, Pattern own) {

        static Area of(String directory, String own) {
            return new Area(directory, Pattern.compile(own + "|lost\\+found"));
        }
    }

    /** Returns the path of the file that marks kept volumes, or empty if the role has none. */
    public Optional<String> note() {
        return volumes.stream().findFirst().map(top -> top.directory() + "/" + NOTE);
    }
}
