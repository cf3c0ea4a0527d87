package io.davit.agent.health;

import io.davit.agent.json.Json;
import io.davit.agent.system.Command;
import io.davit.agent.system.FileView;
import io.davit.agent.system.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * etcdctl as it is run on a member's host, with that member's server certificate; its CA serves and
 * authenticates clients alike.
 */
public final class Etcdctl {

    private static final String PATH = "/usr/local/bin/etcdctl";
    private static final String ETCDUTL = "/usr/local/bin/etcdutl";

    private static final String PKI = "/etc/etcd/pki/";

    private final Processes processes;

    public Etcdctl(Processes processes) {
        this.processes = processes;
    }

    /**
     * What it answers.
     *
     * @param endpoint client URL of the member that is asked
     * @throws IOException with etcd's own words, if it refuses or does not answer
     */
    public JsonNode json(String endpoint, Duration deadline, String... arguments)
            throws IOException, InterruptedException {
        try {
            return Json.read(run(endpoint, deadline, arguments));
        } catch (JacksonException e) {
            throw new IOException("etcdctl did not print valid JSON", e);
        }
    }

    /** A learner gets its vote. etcdctl 3.5 ends in a panic when it is to answer this in JSON. */
    public void promote(String endpoint, Duration deadline, String memberId)
            throws IOException, InterruptedException {
        run("simple", endpoint, deadline, "member", "promote", memberId);
    }

    /** Enables a downgrade to a minor version, or without one cancels it. Since etcd 3.6. */
    public void downgrade(String endpoint, Duration deadline, Optional<String> to)
            throws IOException, InterruptedException {
        if (to.isPresent()) {
            run("simple", endpoint, deadline, "downgrade", "enable", to.get());
        } else {
            run("simple", endpoint, deadline, "downgrade", "cancel");
        }
    }

    /** Compacts the history, and waits until this member has deleted the old revisions. */
    public void compact(String endpoint, Duration deadline, long revision)
            throws IOException, InterruptedException {
        run("simple", endpoint, deadline, "compaction", "--physical", Long.toString(revision));
    }

    /** Defragments one member. The member continues if the deadline passes. */
    public void defragment(String endpoint, Duration deadline)
            throws IOException, InterruptedException {
        run("simple", endpoint, deadline, "defrag");
    }

    String run(String endpoint, Duration deadline, String... arguments)
            throws IOException, InterruptedException {
        return run("json", endpoint, deadline, arguments);
    }

    private String run(String form, String endpoint, Duration deadline, String... arguments)
            throws IOException, InterruptedException {
        var argv = new ArrayList<String>();
        argv.add(PATH);
        argv.add("--endpoints=" + endpoint);
        argv.add("--cacert=" + PKI + "ca.crt");
        argv.add("--cert=" + PKI + "server.crt");
        argv.add("--key=" + PKI + "server.key");
        argv.add("--dial-timeout=" + Math.clamp(deadline.toMillis() / 2, 1, 10_000) + "ms");
        argv.add("--command-timeout=" + Math.max(1, deadline.toMillis()) + "ms");
        argv.add("--write-out=" + form);
        argv.addAll(List.of(arguments));
        return ran(argv, deadline);
    }

    /** Which program of etcd works on files: etcdutl, or etcdctl before 3.5, which has none. */
    static String forFiles(FileView files) throws IOException {
        return files.status(ETCDUTL).isPresent() ? ETCDUTL : PATH;
    }

    /** The output of a program of etcd that needs no connection. */
    String ran(List<String> argv, Duration deadline) throws IOException, InterruptedException {
        var finished =
                processes.run(new Command(argv, Map.of(), new byte[0], deadline.plusSeconds(1)));
        if (!finished.ok()) {
            throw new IOException(reason(finished.cause()));
        }
        return finished.stdout();
    }

    /** etcdctl logs its error as JSON with the reason inside, or prints it after "Error: ". */
    private static String reason(String line) {
        if (line.startsWith("{")) {
            try {
                String error = Json.read(line).path("error").asString("");
                return error.isEmpty() ? line : error;
            } catch (JacksonException e) {
                return line;
            }
        }
        return line.startsWith("Error: ") ? line.substring("Error: ".length()) : line;
    }
}
