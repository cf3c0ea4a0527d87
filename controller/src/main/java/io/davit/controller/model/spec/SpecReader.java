package io.davit.controller.model.spec;

import io.davit.common.K3sKeys;
import io.davit.common.Names;
import io.davit.controller.model.spec.YamlTree.Fields;
import io.davit.controller.model.spec.YamlTree.Place;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a cluster spec from untrusted bytes.
 *
 * <ol>
 *   <li>YAML to a tree with places ({@link YamlReader}).
 *   <li>Tree to typed fields; unknown keys, wrong types and missing fields are problems.
 *   <li>Rules over single values, then over the cluster as a whole ({@link ClusterRules}).
 * </ol>
 *
 * All problems are reported together, in the order of the file. A valid spec comes out only when
 * there is none.
 */
public final class SpecReader {

    /** The largest spec. It allows 300 bytes for each of 10,000 hosts. */
    public static final int MAX_BYTES = 3 << 20;

    static final String API_VERSION = "davit/v1";

    private final Passthrough passthrough;

    public SpecReader(K3sKeys keys) {
        this.passthrough = new Passthrough(keys);
    }

    /** Reads a file that names its versions itself; nobody is asked for any. */
    public ReadSpec read(byte[] yaml) {
        return read(yaml, DefaultVersions.NONE);
    }

    /**
     * Generation 1; the caller knows which one it would become.
     *
     * @param defaults answers for the versions that the file leaves out
     */
    public ReadSpec read(byte[] yaml, DefaultVersions defaults) {
        return readAccepted(yaml, defaults).passingOver(_ -> false);
    }

    /**
     * The same of a file that an earlier version may have accepted: a rule that is newer than it
     * takes no cluster away. The spec is there beside such problems, and missing only where the
     * file does not say which cluster, versions and hosts it is about.
     */
    public ReadSpec readAccepted(byte[] yaml, DefaultVersions defaults) {
        var problems = new ProblemList();
        var places = new Places();
        var versions = new VersionReader(defaults, problems);
        Optional<ClusterSpec> spec =
                new YamlReader(problems)
                        .read(yaml)
                        .flatMap(tree -> {
                            if (tree instanceof Fields fields) {
                                return cluster(fields, versions, problems, places);
                            }
                            problems.add(
                                    tree.place(),
                                    "",
                                    "wrong-type",
                                    "the file is not a map of keys to values",
                                    "start with \"apiVersion: " + API_VERSION + "\"");
                            return Optional.empty();
                        });
        if (spec.isEmpty() && problems.isEmpty()) {
            problems.add(
                    Place.NOWHERE,
                    "",
                    "missing",
                    "the file is empty",
                    "start with \"apiVersion: " + API_VERSION + "\"");
        }
        var found = spec.isEmpty() ? YamlText.likelyCause(problems.sorted()) : problems.sorted();
        return new ReadSpec(spec.map(s -> new ValidSpec(s, 1)), found, places, versions.notes());
    }

    private Optional<ClusterSpec> cluster(
            Fields fields, VersionReader versions, ProblemList problems, Places places) {
        var root = new FieldReader(fields, "", problems, places);
        exactly(root, "apiVersion", API_VERSION, problems);
        exactly(root, "kind", "Cluster", problems);
        var name =
                root.required("metadata", root.section("metadata")).flatMap(m -> name(m, problems));
        var spec = root.required("spec", root.section("spec"));
        var addonReader = new AddonReader(root, problems);
        // As in Compose files, keys that start with x- are a place to define anchors.
        root.keys().stream().filter(key -> key.startsWith("x-")).forEach(root::node);
        root.end();
        if (spec.isEmpty()) {
            return Optional.empty();
        }
        var body = spec.get().withPath("");
        var k3s = body.section("k3s");
        var k3sVersion = versions.k3s(body, k3s, name);
        var server =
                k3s.map(s -> passthrough.read(s, "server", k3sVersion, problems)).orElse(Map.of());
        var agent =
                k3s.map(s -> passthrough.read(s, "agent", k3sVersion, problems)).orElse(Map.of());
        k3s.ifPresent(FieldReader::end);
        var etcd = body.section("etcd");
        var etcdVersion = versions.etcd(body, etcd, name, k3sVersion);
        var etcdSettings = new EtcdSettings(problems).read(etcd);
        boolean autoDefrag =
                etcd.flatMap(it -> it.flag("autoDefrag")).map(it -> it.value()).orElse(true);
        var snapshots =
                new SnapshotReader(problems).read(etcd.flatMap(it -> it.section("snapshots")));
        etcd.ifPresent(FieldReader::end);
        var network = new NetworkReader(problems).read(body.section("network"), k3sVersion);
        var endpoint = new EndpointReader(problems).read(body);
        var port = loadBalancer(body.section("loadBalancer"), problems);
        var registries = new RegistriesReader(problems).read(body.section("registries"));
        var pools = new PoolReader(problems).read(body);
        var spareAfter = new SparesReader(problems).read(body.section("spares"));
        boolean selfHealing = body.flag("selfHealing").map(it -> it.value()).orElse(false);
        var addons = addonReader.read(body, network.cni(), server);
        var hostReader = new HostReader(problems);
        var hosts = hostReader.read(body);
        var upgrade =
                body.section("upgrade")
                        .map(it -> new UpgradeReader(problems).read(it, hosts))
                        .orElse(UpgradeSettings.USUAL);
        body.end();

        boolean allHosts = hosts.size() == body.items("hosts").size();
        // With a host missing, these rules would report problems that the spec does not have.
        if (allHosts && !hosts.isEmpty() && hostReader.readAllRoles()) {
            new ClusterRules(problems, places).check(hosts, network);
            if (!problems.hasAt("endpoint")) {
                new BalancerRules(problems, places).check(hosts, network, endpoint, port);
            }
        }
        new PodRanges(problems, places).check(server, network, hosts, pools);
        var k3sRules = new K3sRules(problems, places);
        k3sRules.check(server, agent, network, registries, hosts, !pools.isEmpty());
        port.ifPresent(number -> k3sRules.checkPort(server, number, hosts));
        if (name.isEmpty() || k3sVersion.isEmpty() || etcdVersion.isEmpty() || !allHosts) {
            return Optional.empty();
        }
        return Optional.of(
                new ClusterSpec(
                        name.get(),
                        k3sVersion.get(),
                        server,
                        agent,
                        etcdVersion.get(),
                        etcdSettings,
                        autoDefrag,
                        snapshots,
                        upgrade,
                        network,
                        endpoint,
                        port,
                        registries,
                        pools,
                        spareAfter,
                        selfHealing,
                        addons,
                        hosts));
    }

    private static void exactly(FieldReader root, String key, String wanted, ProblemList problems) {
        root.required(key, root.text(key))
                .filter(found -> !found.value().equals(wanted))
                .ifPresent(found ->
                        problems.add(
                                found,
                                "wrong-value",
                                "unsupported value \"" + Names.printable(found.value()) + "\"",
                                "write \"" + key + ": " + wanted + "\""));
    }

    private static Optional<String> name(FieldReader metadata, ProblemList problems) {
        var name = metadata.required("name", metadata.text("name"));
        // Accepted for tools that add them to every YAML file; Davit does not use them.
        metadata.textMap("labels");
        metadata.textMap("annotations");
        metadata.end();
        return name.flatMap(found -> {
            if (Names.isLabel(found.value())) {
                return Optional.of(found.value());
            }
            problems.add(
                    found,
                    "name-grammar",
                    "cluster name \""
                            + Names.printable(found.value())
                            + "\" is not an RFC 1123 label",
                    "use at most 63 of a-z, 0-9 and -, starting and ending with a letter or digit");
            return Optional.empty();
        });
    }

    private static Optional<Integer> loadBalancer(
            Optional<FieldReader> section, ProblemList problems) {
        var port = section.flatMap(s -> s.number("port"));
        section.ifPresent(FieldReader::end);
        return port.filter(
                        found -> {
                            boolean good = found.value() >= 1 && found.value() <= 65_535;
                            if (!good) {
                                problems.add(
                                        found,
                                        "port",
                                        found.value() + " is not a port",
                                        "write a number from 1 to 65535");
                            }
                            return good;
                        })
                .map(found -> found.value().intValue());
    }
}
