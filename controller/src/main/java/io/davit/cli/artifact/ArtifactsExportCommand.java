package io.davit.cli.artifact;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.common.HostNeeds;
import io.davit.controller.artifact.bundle.BadBundleException;
import io.davit.controller.artifact.bundle.BundleExport;
import io.davit.controller.artifact.bundle.OsRelease;
import io.davit.controller.artifact.releases.EtcdReleases;
import io.davit.controller.artifact.releases.K3sReleases;
import io.davit.controller.engine.ports.ArtifactCatalog.ArtifactException;
import io.davit.controller.model.spec.DefaultVersions.Choice;
import io.davit.controller.model.spec.DefaultVersions.Chosen;
import io.davit.controller.model.spec.DefaultVersions.NotChosen;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.Version;
import io.davit.controller.state.store.InMemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "export",
        description = {
            "Create a bundle for an air-gapped site.",
            "The bundle contains K3s, its images, etcd and OS packages. Run this on a machine with"
                + " internet access; no controller is needed. Load the bundle with davit artifacts"
                + " import.",
            "Each file is verified against its published SHA-256. OS packages are downloaded with"
                    + " this machine's apt, which verifies the repository signatures."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit artifacts export",
            "  davit artifacts export site.tar --k3s v1.34.1+k3s1 --os debian-12 --arch amd64"
        })
final class ArtifactsExportCommand implements Callable<Integer> {

    private static final TreeSet<String> ARCHS = new TreeSet<>(List.of("amd64", "arm64"));

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "The bundle to write; it must not exist (default: davit-bundle-DATE.tar).")
    private String file = "";

    @Option(
            names = "--k3s",
            paramLabel = "VERSION",
            description =
                    "The K3s version, such as v1.34.1+k3s1 (default: the latest stable version).")
    private String k3s = "";

    @Option(
            names = "--etcd",
            paramLabel = "VERSION",
            description = "The etcd version (default: the version that matches this K3s version).")
    private String etcd = "";

    @Option(
            names = "--arch",
            paramLabel = "ARCH",
            split = ",",
            description = "Architectures: amd64, arm64 (default: amd64).")
    private List<String> archs = List.of("amd64");

    @Option(
            names = "--os",
            paramLabel = "RELEASE[=SOURCES]",
            split = ",",
            description =
                    "The OS releases of the load balancer hosts, whose packages the bundle"
                        + " includes: debian-12, debian-13, ubuntu-22.04, ubuntu-24.04,"
                        + " ubuntu-26.04, or none (default: this machine's release). For a release"
                        + " other than this machine's, write RELEASE=SOURCES, where SOURCES is an"
                        + " apt sources file for that release.")
    private List<String> systems = List.of();

    @Option(
            names = "--without-images",
            description =
                    "Omit the K3s images. Use this if the site has a registry that serves them.")
    private boolean withoutImages;

    @Option(
            names = "--k3s-source",
            paramLabel = "URL|DIR",
            description = "Where to download K3s releases (default: the upstream releases).")
    private String k3sSource = ControllerConfig.DEFAULT_K3S;

    @Option(
            names = "--etcd-source",
            paramLabel = "URL|DIR",
            description = "Where to download etcd releases (default: the upstream releases).")
    private String etcdSource = ControllerConfig.DEFAULT_ETCD;

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        Output out = new Output(command.commandLine().getOut(), Output.Format.text);
        var today = LocalDate.now(ZoneOffset.UTC);
        Path target = Path.of(file.isEmpty() ? "davit-bundle-" + today + ".tar" : file);
        if (!ARCHS.containsAll(archs)) {
            throw usage(
                    "unknown architecture in " + String.join(",", archs),
                    "use --arch amd64, --arch arm64 or --arch amd64,arm64");
        }
        try {
            var packages = systems(); // what can be wrong without a network comes first
            var version = k3sVersion();
            var wanted =
                    new BundleExport.Wanted(
                            version,
                            etcdVersion(version),
                            new TreeSet<>(archs),
                            !withoutImages,
                            packages);
            var made =
                    new BundleExport(k3sSource, etcdSource, what -> out.line("  " + what))
                            .run(wanted, target, Version.current(), today);
            out.line("wrote %s, %d MiB".formatted(target, made.sizeBytes() >> 20));
            made.contents().forEach(line -> out.line("  " + line));
            if (wanted.systems().isEmpty()) {
                out.line(
                        "  no OS packages in the bundle: load balancer hosts need an apt repository"
                                + " at the site");
            }
            out.line("sha256 " + made.sha256());
            out.line(
                    "Send the file and its SHA-256 to the site over separate channels. Then run:"
                            + " davit artifacts import FILE --sha256 SHA256");
            return ExitCode.OK;
        } catch (ArtifactException e) {
            throw failed(e.getMessage(), e.remedy());
        } catch (BadBundleException | IOException e) {
            throw failed(
                    e.getMessage(),
                    "completed downloads are kept next to the bundle; run the same command again to"
                            + " resume");
        }
    }

    private K3sVersion k3sVersion() throws InterruptedException {
        if (!k3s.isEmpty()) {
            return K3sVersion.parse(k3s)
                    .orElseThrow(() ->
                            usage(
                                    "\"" + k3s + "\" is not a K3s version",
                                    "use a version such as v1.34.1+k3s1"));
        }
        boolean upstream = k3sSource.equals(ControllerConfig.DEFAULT_K3S);
        return chosen(
                K3sReleases.of(
                                k3sSource,
                                upstream
                                        ? Optional.of(ControllerConfig.DEFAULT_CHANNELS)
                                        : Optional.empty(),
                                upstream
                                        ? Optional.of(ControllerConfig.DEFAULT_RELEASES)
                                        : Optional.empty(),
                                new InMemoryStore(),
                                Clock.systemUTC())
                        .stable(),
                "--k3s VERSION");
    }

    private EtcdVersion etcdVersion(K3sVersion version) {
        if (!etcd.isEmpty()) {
            return EtcdVersion.parse(etcd)
                    .orElseThrow(() ->
                            usage(
                                    "\"" + etcd + "\" is not an etcd version",
                                    "use a version such as 3.6.14"));
        }
        return chosen(EtcdReleases.of(etcdSource).forK3s(version), "--etcd VERSION");
    }

    private static <V> V chosen(Choice<V> choice, String option) {
        return switch (choice) {
            case Chosen<V> chosen -> chosen.version();
            case NotChosen<V> not ->
                    throw failed(
                            "cannot choose a version: " + not.why(),
                            "specify the version with " + option);
        };
    }

    private Map<String, Optional<Path>> systems() throws IOException {
        var own = OsRelease.ofThisMachine();
        var wanted = new TreeMap<String, Optional<Path>>();
        if (systems.isEmpty()) {
            own.ifPresent(release -> wanted.put(release, Optional.empty()));
            return wanted;
        }
        if (systems.equals(List.of("none"))) {
            return wanted;
        }
        for (String system : systems) {
            String[] parts = system.split("=", 2);
            if (!HostNeeds.SYSTEMS.contains(parts[0])) {
                throw usage(
                        "\"" + parts[0] + "\" is not a supported OS release",
                        "use one of " + String.join(", ", new TreeSet<>(HostNeeds.SYSTEMS)));
            }
            if (parts.length == 1 && !own.equals(Optional.of(parts[0]))) {
                throw usage(
                        "this machine has no apt sources for " + parts[0],
                        "use --os %s=FILE, where FILE is an apt sources file (deb822, .sources) for that release"
                                .formatted(parts[0]));
            }
            var sources =
                    parts.length == 1 ? Optional.<Path>empty() : Optional.of(Path.of(parts[1]));
            if (sources.isPresent() && !Files.isRegularFile(sources.get())) {
                throw usage(
                        sources.get() + " does not exist or is not a file",
                        "check the path in --os RELEASE=FILE");
            }
            wanted.put(parts[0], sources);
        }
        return wanted;
    }

    private static CliException usage(String why, String remedy) {
        return new CliException(ExitCode.USAGE, "cannot export: " + why, remedy);
    }

    private static CliException failed(
            @org.jspecify.annotations.Nullable String why, String remedy) {
        return new CliException(ExitCode.FAILED, "cannot export: " + why, remedy);
    }
}
