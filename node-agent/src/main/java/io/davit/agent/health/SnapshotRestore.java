package io.davit.agent.health;

import io.davit.agent.system.Command;
import io.davit.agent.system.FileView;
import io.davit.agent.system.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * etcd's own program makes a member's data directory of a snapshot: etcdutl, or etcdctl before 3.5,
 * which has none. It holds the file to the checksum behind it.
 *
 * <p>Tried with 3.4.23 and 3.5.16. The member takes name and cluster from the directory, whatever
 * its configuration says. Options that let revisions go on above all that clients have seen are in
 * 3.5.16 and not in 3.4; where they are not, every client has to start anew.
 *
 * @see <a href="https://etcd.io/docs/latest/op-guide/recovery/">etcd's disaster recovery</a>
 */
public final class SnapshotRestore {

    private static final String MARK_COMPACTED = "--mark-compacted";
    private static final Duration HELP = Duration.ofSeconds(10);

    private final FileView files;
    private final Processes processes;

    public SnapshotRestore(FileView files, Processes processes) {
        this.files = files;
        this.processes = processes;
    }

    /**
     * Who begins with the data.
     *
     * @param members "NAME=PEER-URL,…" of all that begin with them
     * @param revisions by how many the newest revision is raised
     */
    public record Member(String name, String members, String token, long revisions) {

        private String peerUrl() throws IOException {
            for (String member : members.split(",", -1)) {
                if (member.startsWith(name + "=")) {
                    return member.substring(name.length() + 1);
                }
            }
            throw new IOException("%s is not one of the members %s".formatted(name, members));
        }
    }

    /**
     * Makes the directory, which must not be there.
     *
     * @throws IOException with etcd's own words, if that is no snapshot, or it cannot be written
     */
    public void run(Path snapshot, Path directory, Member member, Duration deadline)
            throws IOException, InterruptedException {
        var argv = new ArrayList<String>();
        argv.add(Etcdctl.forFiles(files));
        argv.addAll(List.of("snapshot", "restore"));
        boolean raises = raisesRevisions(argv);
        argv.add(snapshot.toString());
        argv.add("--data-dir=" + directory);
        argv.add("--name=" + member.name());
        argv.add("--initial-cluster=" + member.members());
        argv.add("--initial-advertise-peer-urls=" + member.peerUrl());
        argv.add("--initial-cluster-token=" + member.token());
        if (raises) {
            argv.add("--bump-revision=" + member.revisions());
            argv.add(MARK_COMPACTED);
        }
        var finished = processes.run(new Command(argv, Map.of(), new byte[0], deadline));
        if (!finished.ok()) {
            throw new IOException(finished.cause());
        }
    }

    private boolean raisesRevisions(List<String> restore) throws IOException, InterruptedException {
        var argv = new ArrayList<>(restore);
        argv.add("--help");
        var help = processes.run(Command.of(HELP, argv));
        return (help.stdout() + help.stderr()).contains(MARK_COMPACTED);
    }
}
