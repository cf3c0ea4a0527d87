package io.davit.controller.backup.verify;

import io.davit.common.HostNeeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An etcd of one member that begins with a snapshot, asked what it has. It listens on sockets in
 * its folder alone, which nobody else reaches. Tried with 3.4.23 and 3.5.16.
 *
 * <p>"unix://NAME:0" is the one form that all versions take; the socket is the file "NAME:0".
 */
final class RestoredEtcd implements AutoCloseable {

    static final String SNAPSHOT = "snapshot.db";

    private static final String CLIENTS = "unix://clients:0";
    private static final String PEERS = "unix://peers:0";

    /** Its folder by a way that is open to who may not enter those above it. */
    private static final String DATA = "--data-dir=/proc/self/cwd/data";

    /** What a member tells of itself; nobody asks there. */
    private static final String NOWHERE = "http://localhost:1";

    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final long BETWEEN_QUESTIONS_MILLIS = 200;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Background programs;
    private final Process server;

    private RestoredEtcd(Background programs, Process server) {
        this.programs = programs;
        this.server = server;
    }

    /**
     * What is in it.
     *
     * @param keys that there are now, without those that were deleted
     */
    record Content(long revision, long keys) {}

    /**
     * Restores and starts it.
     *
     * @param folder with etcd's programs and the file {@value #SNAPSHOT}
     * @param logs another folder, for what they say
     * @throws IOException with etcd's own words
     */
    static RestoredEtcd start(Path folder, Path logs, Duration deadline)
            throws IOException, InterruptedException {
        var programs =
                new Background(
                        folder,
                        logs,
                        Map.of(
                                "ETCDCTL_API", "3",
                                "GOMAXPROCS", "1",
                                "ETCD_UNSUPPORTED_ARCH", HostNeeds.arch()));
        String reader = Files.exists(folder.resolve("etcdutl")) ? "etcdutl" : "etcdctl";
        programs.run(deadline, arguments(List.of(reader, "snapshot", "restore", SNAPSHOT, DATA)));
        var server =
                programs.start(
                        arguments(
                                List.of(
                                        "etcd",
                                        DATA,
                                        "--listen-client-urls=" + CLIENTS,
                                        "--advertise-client-urls=" + NOWHERE,
                                        "--listen-peer-urls=" + PEERS)));
        return new RestoredEtcd(programs, server);
    }

    private static List<String> arguments(List<String> first) {
        var all = new ArrayList<>(first);
        all.addAll(
                List.of(
                        "--name=trial",
                        "--initial-cluster=trial=" + NOWHERE,
                        "--initial-advertise-peer-urls=" + NOWHERE));
        return all;
    }

    /** Waits until it serves. */
    Content content(Duration deadline) throws IOException, InterruptedException {
        long end = System.nanoTime() + deadline.toNanos();
        while (true) {
            try {
                var answer = ask("", "--from-key", "--limit=1");
                return new Content(
                        answer.path("header").path("revision").asLong(0),
                        answer.path("count").asLong(0));
            } catch (IOException e) {
                if (!server.isAlive()) {
                    throw new IOException("etcd exited: " + programs.lastWord("etcd"), e);
                }
                if (System.nanoTime() - end > 0) {
                    throw new IOException("etcd does not respond: " + e.getMessage(), e);
                }
            }
            Thread.sleep(BETWEEN_QUESTIONS_MILLIS);
        }
    }

    /** The keys that begin with this. */
    Set<String> keys(String prefix) throws IOException, InterruptedException {
        var found = new TreeSet<String>();
        for (JsonNode pair : ask(prefix, "--prefix").path("kvs")) {
            byte[] key = Base64.getDecoder().decode(pair.path("key").asString(""));
            found.add(new String(key, StandardCharsets.UTF_8));
        }
        return found;
    }

    private JsonNode ask(String key, String... options) throws IOException, InterruptedException {
        var argv = new ArrayList<>(List.of("etcdctl", "--endpoints=" + CLIENTS, "get", key));
        argv.addAll(List.of(options));
        argv.addAll(List.of("--keys-only", "--write-out=json"));
        try {
            return JSON.readTree(programs.run(ANSWER, argv));
        } catch (JacksonException e) {
            throw new IOException("the output of etcdctl is not JSON", e);
        }
    }

    @Override
    public void close() {
        Background.end(server);
    }
}
