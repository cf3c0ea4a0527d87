package io.davit.agent.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Does to a root what the programs would do that are run outside the agent's sandbox. */
public final class FakeTransientUnits implements TransientUnits {

    private final HostFiles files;
    private final List<String> names = new ArrayList<>();
    private final List<List<String>> ran = new ArrayList<>();
    private final List<String> awaited = new ArrayList<>();
    private final List<String> mounts = new ArrayList<>(List.of("/"));
    private final Map<String, String> interfaces = new TreeMap<>();
    private String rules = "";
    private String refusal = "";
    private final List<String> judged = new ArrayList<>();
    private final Map<String, Deque<Finished>> answers = new HashMap<>();

    public FakeTransientUnits(HostFiles files) {
        this.files = files;
    }

    /** How the next runs of a program end, which then do nothing; later ones are as ever. */
    public synchronized void next(String program, Finished... ends) {
        answers.computeIfAbsent(program, _ -> new ArrayDeque<>()).addAll(List.of(ends));
    }

    public synchronized List<List<String>> ran() {
        return List.copyOf(ran);
    }

    public synchronized List<String> names() {
        return List.copyOf(names);
    }

    public synchronized List<String> awaited() {
        return List.copyOf(awaited);
    }

    /** An interface, as a member of a bridge if that has a name. */
    public synchronized void link(String name, String bridge) {
        interfaces.put(name, bridge);
    }

    public synchronized List<String> interfaces() {
        return List.copyOf(interfaces.keySet());
    }

    private String links() {
        var printed = new StringBuilder();
        interfaces.forEach((name, bridge) ->
                printed.append(
                        "7: %s@if2: <BROADCAST,UP> mtu 1450 qdisc noqueue %sstate UP\n"
                                .formatted(
                                        name, bridge.isEmpty() ? "" : "master " + bridge + " ")));
        return printed.toString();
    }

    /** The packet filter's rules, as iptables-save prints them. */
    public synchronized void rules(String printed) {
        rules = printed;
    }

    public synchronized String rules() {
        return rules;
    }

    /** What haproxy -c says against a configuration. */
    public synchronized void refuse(String why) {
        refusal = why;
    }

    /** Properties of the sandbox in which haproxy -c ran. */
    public synchronized List<String> judged() {
        return List.copyOf(judged);
    }

    public synchronized List<String> mounts() {
        return List.copyOf(mounts);
    }

    public synchronized void mount(String path) {
        mounts.add(path);
    }

    @Override
    public synchronized Finished run(
            String unit, List<String> properties, List<String> argv, Duration deadline)
            throws IOException {
        names.add(unit);
        ran.add(argv);
        var answer = answers.getOrDefault(argv.getFirst(), new ArrayDeque<>()).poll();
        if (answer != null) {
            return answer;
        }
        String last = argv.getLast();
        return switch (argv.getFirst()) {
            case "useradd" -> {
                append("/etc/passwd", last + ":x:990:990::/:/usr/sbin/nologin\n");
                append("/etc/group", last + ":x:990:\n");
                yield ok("");
            }
            case "userdel" -> {
                remove("/etc/passwd", last);
                remove("/etc/group", last);
                yield ok("");
            }
            case "findmnt" -> ok(String.join("\n", mounts) + "\n");
            case "umount" -> {
                mounts.removeAll(argv);
                yield ok("");
            }
            case "kill" -> {
                kill(files.resolve("/sys/fs/cgroup"), argv);
                yield ok("");
            }
            case "ip" -> {
                if (last.equals("link")) {
                    yield ok(links());
                }
                interfaces.remove(last);
                yield ok("");
            }
            case "/usr/sbin/haproxy" -> {
                judged.addAll(properties);
                yield refusal.isEmpty() ? ok("") : new Finished(1, refusal, "");
            }
            case "/usr/sbin/iptables-save" -> {
                if (!argv.contains("--file")) {
                    yield ok(rules);
                }
                Files.writeString(Path.of(last), rules);
                yield ok("");
            }
            case "/usr/sbin/iptables-restore" -> {
                rules = Files.readString(Path.of(last));
                yield ok("");
            }
            case "find" -> {
                empty(files.resolve(argv.get(1)));
                if (!argv.contains("-mindepth")) {
                    Files.delete(files.resolve(argv.get(1)));
                }
                yield ok("");
            }
            case "apt-get", "dpkg", "modprobe" -> ok("");
            default -> new Finished(127, argv.getFirst() + ": not found", "");
        };
    }

    private static Finished ok(String printed) {
        return new Finished(0, printed, "");
    }

    private void append(String path, String line) throws IOException {
        Files.writeString(files.resolve(path), line, StandardOpenOption.APPEND);
    }

    private void remove(String path, String name) throws IOException {
        Path file = files.resolve(path);
        Files.write(
                file,
                Files.readAllLines(file).stream()
                        .filter(line -> !line.startsWith(name + ":"))
                        .toList());
    }

    private static void kill(Path cgroup, List<String> pids) throws IOException {
        try (var paths = Files.walk(cgroup)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                var left = new ArrayList<>(Files.readAllLines(file));
                left.removeAll(pids);
                Files.write(file, left);
            }
        }
    }

    private static void empty(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                if (!path.equals(directory)) {
                    Files.delete(path);
                }
            }
        }
    }

    @Override
    public synchronized boolean await(String prefix, Duration deadline) {
        awaited.add(prefix);
        return true;
    }
}
