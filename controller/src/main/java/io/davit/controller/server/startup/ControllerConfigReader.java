package io.davit.controller.server.startup;

import io.davit.common.Names;
import io.davit.controller.backup.s3.BucketSettings;
import io.davit.controller.backup.s3.ObjectPath;
import io.davit.controller.security.pki.ControllerNames;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * Reads the controller's configuration and tells all its problems at once, each with line and
 * column. Unknown keys are problems: a misspelt limit must not silently be none.
 */
public final class ControllerConfigReader {

    private static final int LONGEST = 64 << 10;
    private static final Set<String> KEYS =
            ControllerKey.ALL.stream().map(ControllerKey::name).collect(Collectors.toSet());
    private static final Set<String> SECTIONS =
            Set.of("listen", "artifacts", "limits", "snapshots", "snapshots.s3");

    private static final Pattern TIME = Pattern.compile("([1-9]\\d{0,3})([hd])");
    private static final String NEVER = "never";

    private final String fileName;
    private final List<String> problems = new ArrayList<>();
    private final Map<String, Node> values = new HashMap<>();

    private ControllerConfigReader(String fileName) {
        this.fileName = fileName;
    }

    /** The file is not a configuration; each problem has place, value and remedy. */
    public static final class BadConfigException extends Exception {

        private static final long serialVersionUID = 1L;

        BadConfigException(List<String> problems) {
            super(String.join("\n", problems));
        }
    }

    /**
     * Reads a file.
     *
     * @throws IOException if it cannot be read
     * @throws BadConfigException if it is not a configuration
     */
    public static ControllerConfig read(Path file) throws IOException, BadConfigException {
        if (Files.size(file) > LONGEST) {
            throw new BadConfigException(
                    List.of(file + ": the file is larger than " + LONGEST + " bytes"));
        }
        return parse(file.toString(), Files.readString(file));
    }

    static ControllerConfig parse(String fileName, String text) throws BadConfigException {
        var reader = new ControllerConfigReader(fileName);
        ControllerConfig config = reader.config(text);
        if (!reader.problems.isEmpty()) {
            throw new BadConfigException(reader.problems);
        }
        return config;
    }

    private ControllerConfig config(String text) throws BadConfigException {
        collect(root(text));
        return new ControllerConfig(
                names(),
                address("listen.agents", ControllerConfig.AGENTS),
                address("listen.enrolment", ControllerConfig.ENROLMENT),
                address("listen.operators", ControllerConfig.OPERATORS),
                address("listen.monitoring", "127.0.0.1:" + ControllerConfig.MONITORING),
                path("listen.socket", ControllerConfig.DEFAULT_SOCKET),
                path("state", ControllerConfig.DEFAULT_STATE),
                path("key-file", ControllerConfig.DEFAULT_KEY_FILE),
                path("monitoring-token-file", ControllerConfig.DEFAULT_MONITORING_TOKEN),
                source("artifacts.k3s", ControllerConfig.DEFAULT_K3S),
                source("artifacts.etcd", ControllerConfig.DEFAULT_ETCD),
                teller("artifacts.k3s-channels", ControllerConfig.DEFAULT_CHANNELS),
                teller("artifacts.k3s-releases", ControllerConfig.DEFAULT_RELEASES),
                number(
                        "limits.enrolments-per-second",
                        ControllerConfig.DEFAULT_ENROLMENTS_PER_SECOND,
                        1000),
                number(
                        "limits.connections-per-address",
                        ControllerConfig.DEFAULT_CONNECTIONS_PER_ADDRESS,
                        100_000),
                number("limits.etcd-snapshots", ControllerConfig.DEFAULT_ETCD_SNAPSHOTS, 10_000),
                new SnapshotSettings(copies(), trials()));
    }

    private Optional<SnapshotSettings.Copies> copies() {
        Path passphrase = path("snapshots.passphrase-file", ControllerConfig.DEFAULT_PASSPHRASE);
        int kept = number("snapshots.copies-kept", ControllerConfig.DEFAULT_COPIES, 10_000);
        return text("snapshots.copies")
                .map(place ->
                        new SnapshotSettings.Copies(
                                place.startsWith(ObjectPath.SCHEME)
                                        ? inBucket(place)
                                        : new SnapshotSettings.Folder(
                                                path("snapshots.copies", Path.of("/"))),
                                passphrase,
                                kept));
    }

    private SnapshotSettings.InBucket inBucket(String text) {
        var place = ObjectPath.parse(text);
        if (place.isEmpty()) {
            problem(
                    values.get("snapshots.copies"),
                    "snapshots.copies",
                    "\"%s\" is not a valid bucket location; expected a bucket and a folder, such as s3://backup/davit"
                            .formatted(Names.printable(text)));
        }
        var path = place.orElseGet(() -> new ObjectPath("", ""));
        String region = text("snapshots.s3.region").orElse(ControllerConfig.DEFAULT_REGION);
        String amazon = "https://s3." + region + ".amazonaws.com";
        String endpoint = text("snapshots.s3.endpoint").orElse(amazon).replaceFirst("/$", "");
        if (!endpoint.matches("https?://[^/?#@]+") || !isUrl(endpoint)) {
            problem(
                    values.get("snapshots.s3.endpoint"),
                    "snapshots.s3.endpoint",
                    "\"%s\" is not an https:// or http:// URL without a path"
                            .formatted(Names.printable(endpoint)));
            endpoint = "https://localhost";
        }
        return new SnapshotSettings.InBucket(
                path,
                new BucketSettings(
                        URI.create(endpoint),
                        region,
                        path.bucket(),
                        path(
                                "snapshots.s3.credentials-file",
                                ControllerConfig.DEFAULT_S3_CREDENTIALS),
                        text("snapshots.s3.ca-file")
                                .map(_ -> path("snapshots.s3.ca-file", Path.of("/")))));
    }

    private Optional<Duration> trials() {
        String text = text("snapshots.trials").orElse(ControllerConfig.DEFAULT_TRIALS);
        var time = TIME.matcher(text);
        if (time.matches()) {
            long number = Long.parseLong(time.group(1));
            return Optional.of(
                    time.group(2).equals("h") ? Duration.ofHours(number) : Duration.ofDays(number));
        }
        if (!text.equals(NEVER)) {
            problem(
                    values.get("snapshots.trials"),
                    "snapshots.trials",
                    "\"%s\" is not a valid interval; expected a value such as 24h, 7d or %s"
                            .formatted(Names.printable(text), NEVER));
        }
        return Optional.empty();
    }

    private Optional<Node> root(String text) throws BadConfigException {
        var settings =
                LoadSettings.builder()
                        .setLabel(fileName)
                        .setCodePointLimit(LONGEST)
                        .setMaxAliasesForCollections(0)
                        .setAllowDuplicateKeys(false)
                        .setAllowRecursiveKeys(false)
                        .build();
        try {
            return new Compose(settings).composeString(text);
        } catch (MarkedYamlEngineException e) {
            String place =
                    e.getProblemMark()
                            .map(mark -> ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1))
                            .orElse("");
            throw new BadConfigException(List.of(fileName + place + "  " + e.getProblem()));
        } catch (YamlEngineException e) {
            throw new BadConfigException(List.of(fileName + "  " + e.getMessage()));
        }
    }

    private void collect(Optional<Node> root) {
        if (root.isEmpty()) {
            return;
        }
        if (!(root.get() instanceof MappingNode top)) {
            problem(root.get(), "", "expected a map of keys to values");
            return;
        }
        section("", top);
    }

    private void section(String prefix, MappingNode mapping) {
        var here = new HashSet<String>();
        for (NodeTuple entry : mapping.getValue()) {
            String key =
                    entry.getKeyNode() instanceof ScalarNode scalar
                            ? prefix + scalar.getValue()
                            : prefix + "?";
            if (!here.add(key)) {
                problem(entry.getKeyNode(), key, "duplicate key");
            } else if (SECTIONS.contains(key)) {
                if (entry.getValueNode() instanceof MappingNode inner) {
                    section(key + ".", inner);
                } else {
                    problem(entry.getValueNode(), key, "expected a map of keys to values");
                }
            } else if (KEYS.contains(key)) {
                values.put(key, entry.getValueNode());
            } else {
                problem(
                        entry.getKeyNode(),
                        Names.printable(key),
                        "unknown key; valid keys are " + new TreeSet<>(KEYS));
            }
        }
    }

    private ControllerNames names() {
        Node node = values.get("names");
        var found = new ArrayList<String>();
        if (node instanceof SequenceNode list) {
            for (Node item : list.getValue()) {
                scalar("names", item).ifPresent(found::add);
            }
        }
        try {
            return new ControllerNames(found);
        } catch (IllegalArgumentException e) {
            problem(
                    node,
                    "names",
                    e.getMessage() + "; expected a list of DNS names or IP addresses");
            return new ControllerNames(List.of("localhost"));
        }
    }

    private InetSocketAddress address(String key, int defaultPort) {
        return address(key, "0.0.0.0:" + defaultPort);
    }

    private InetSocketAddress address(String key, String otherwise) {
        String text = text(key).orElse(otherwise);
        int colon = text.lastIndexOf(':');
        if (colon > 0) {
            String host = text.substring(0, colon).replaceAll("^\\[|\\]$", "");
            String port = text.substring(colon + 1);
            if (ControllerNames.isAddress(host)
                    && port.matches("\\d{1,5}")
                    && Integer.parseInt(port) <= 65535) {
                return new InetSocketAddress(host, Integer.parseInt(port));
            }
        }
        problem(
                values.get(key),
                key,
                "\"%s\" is not an address and port; expected a value such as %s"
                        .formatted(Names.printable(text), otherwise));
        return new InetSocketAddress(0);
    }

    private Path path(String key, Path otherwise) {
        String text = text(key).orElse(otherwise.toString());
        if (!text.startsWith("/")) {
            problem(
                    values.get(key),
                    key,
                    "\"" + Names.printable(text) + "\" is not an absolute path");
            return otherwise;
        }
        return Path.of(text);
    }

    private String source(String key, String otherwise) {
        String text = text(key).orElse(otherwise);
        if (!text.startsWith("https://") && !text.startsWith("http://") && !text.startsWith("/")) {
            problem(
                    values.get(key),
                    key,
                    "\"%s\" is neither an https:// or http:// URL nor an absolute directory"
                            .formatted(Names.printable(text)));
        }
        return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
    }

    /**
     * Who tells which versions there are. Where K3s comes from a place of the site's own, nobody
     * outside is asked unless the configuration says so.
     */
    private Optional<String> teller(String key, String upstream) {
        Optional<String> text = text(key);
        if (text.isEmpty()) {
            return values.containsKey("artifacts.k3s") ? Optional.empty() : Optional.of(upstream);
        }
        if (!isUrl(text.get())) {
            problem(
                    values.get(key),
                    key,
                    "\"" + Names.printable(text.get()) + "\" is not an https:// or http:// URL");
            return Optional.empty();
        }
        return text;
    }

    private static boolean isUrl(String text) {
        try {
            var url = new URI(text);
            return Set.of("https", "http").contains(url.getScheme() + "")
                    && url.getRawAuthority() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private int number(String key, int otherwise, int most) {
        Optional<String> text = text(key);
        if (text.isEmpty()) {
            return otherwise;
        }
        if (text.get().matches("[1-9]\\d{0,5}") && Integer.parseInt(text.get()) <= most) {
            return Integer.parseInt(text.get());
        }
        problem(
                values.get(key),
                key,
                "\"" + Names.printable(text.get()) + "\" is not a number from 1 to " + most);
        return otherwise;
    }

    private Optional<String> text(String key) {
        Node node = values.get(key);
        return node == null ? Optional.empty() : scalar(key, node);
    }

    private Optional<String> scalar(String key, Node node) {
        if (node instanceof ScalarNode scalar) {
            return Optional.of(scalar.getValue());
        }
        problem(node, key, "expected a single value");
        return Optional.empty();
    }

    private void problem(@Nullable Node node, String key, String what) {
        String place =
                Optional.ofNullable(node)
                        .flatMap(Node::getStartMark)
                        .map(mark -> ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1))
                        .orElse("");
        problems.add(fileName + place + "  " + key + ": " + what);
    }
}
