package io.davit.controller.artifact.cache;

import io.davit.controller.engine.ports.ArtifactCatalog;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.plan.step.Catalog.PackageSet;
import io.davit.controller.state.store.StateStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is published of K3s and etcd: of each release its checksum file and each file's length are
 * read, nothing else. What a bundle brought is known without asking anybody, while it is held.
 */
public final class ReleaseCatalog implements ArtifactCatalog {

    private static final Logger LOG = LoggerFactory.getLogger(ReleaseCatalog.class);

    /** The artifact's name of a set of OS packages. */
    public static final String OS_PACKAGES = "os-packages";

    private final HeldFiles held;
    private final ReleaseSource k3s;
    private final ReleaseSource etcd;
    private final Published published;
    private final Imported imported;

    /**
     * @param directory where files are held, as the {@link ArtifactStore} has it
     * @param k3sSource base URL or absolute directory of k3s releases
     * @param etcdSource base URL or absolute directory of etcd releases
     */
    public ReleaseCatalog(Path directory, String k3sSource, String etcdSource, StateStore store) {
        this(directory, ReleaseSource.of(k3sSource), ReleaseSource.of(etcdSource), store);
    }

    ReleaseCatalog(Path directory, ReleaseSource k3s, ReleaseSource etcd, StateStore store) {
        this.held = new HeldFiles(directory);
        this.k3s = k3s;
        this.etcd = etcd;
        this.published = new Published(store);
        this.imported = new Imported(store);
    }

    @Override
    public Catalog catalog(K3sVersion k3sVersion, EtcdVersion etcdVersion, Set<String> archs)
            throws ArtifactException, InterruptedException {
        var files = new TreeMap<String, ArtifactFile>();
        for (String arch : new TreeSet<>(archs)) {
            var found = new ArrayList<ArtifactFile>();
            found.addAll(ask("etcd", etcdVersion.toString(), arch));
            found.addAll(ask("k3s", k3sVersion.toString(), arch));
            for (ArtifactFile file : found) {
                files.put(Catalog.key(file.artifact(), file.version(), file.arch()), file);
            }
        }
        return new Catalog(files);
    }

    @Override
    public Catalog planned(K3sVersion k3sVersion, EtcdVersion etcdVersion, Set<String> archs)
            throws InterruptedException {
        var wanted = Map.of("etcd", etcdVersion.toString(), "k3s", k3sVersion.toString());
        var files = new TreeMap<String, ArtifactFile>();
        var problems = new TreeMap<String, Catalog.Problem>();
        for (var product : wanted.entrySet()) {
            for (String arch : new TreeSet<>(archs)) {
                try {
                    var found = ask(product.getKey(), product.getValue(), arch);
                    files.putAll(Catalog.of(found).files());
                } catch (ArtifactException e) {
                    problems.putIfAbsent(
                            product.getKey(),
                            new Catalog.Problem(String.valueOf(e.getMessage()), e.remedy()));
                }
            }
        }
        return new Catalog(files, List.of(), problems);
    }

    @Override
    public Catalog known(K3sVersion k3sVersion, EtcdVersion etcdVersion, Set<String> archs) {
        var files = new ArrayList<ArtifactFile>();
        for (String arch : archs) {
            files.addAll(known("etcd", etcdVersion.toString(), arch));
            files.addAll(known("k3s", k3sVersion.toString(), arch));
        }
        return Catalog.of(files).with(packageSets());
    }

    private List<ArtifactFile> known(String product, String version, String arch) {
        return imported.find(product, version, arch)
                .filter(this::isHeld)
                .map(Imported.Release::files)
                .or(() -> published.find(release(product, version, arch)))
                .orElse(List.of());
    }

    private static String release(String product, String version, String arch) {
        return product + " " + version + " " + arch;
    }

    private List<ArtifactFile> ask(String product, String version, String arch)
            throws ArtifactException, InterruptedException {
        var brought = imported.find(product, version, arch).filter(this::isHeld);
        if (brought.isPresent()) {
            return brought.get().files();
        }
        String release = release(product, version, arch);
        try {
            List<ArtifactFile> files =
                    product.equals("etcd") ? etcdRelease(version, arch) : k3sRelease(version, arch);
            var changed = files.stream().filter(this::isAnother).findFirst();
            if (changed.isPresent()) {
                return asItWas(release, changed.get());
            }
            if (!published.find(release).equals(Optional.of(files))) {
                published.put(release, files);
            }
            return files;
        } catch (ReleaseSource.NotPublishedException e) {
            throw ReleaseSource.unusable(
                    "cannot find %s %s for %s".formatted(product, version, arch),
                    e,
                    "check the version in the spec, add the release to the download source (see"
                        + " artifacts in controller.yaml), or import a bundle with `davit artifacts"
                        + " import`");
        } catch (IOException e) {
            Optional<List<ArtifactFile>> known = published.find(release);
            if (known.isPresent()) {
                LOG.warn(
                        "cannot look up {}: {}; using the cached release information",
                        release,
                        e.getMessage());
                return known.get();
            }
            throw ReleaseSource.unusable(
                    "cannot find %s %s for %s".formatted(product, version, arch),
                    e,
                    "check that the controller can reach the download source (see artifacts in"
                        + " controller.yaml), or import a bundle with `davit artifacts import`");
        }
    }

    /** It has another checksum than when it was first held. */
    private boolean isAnother(ArtifactFile file) {
        return published.proven(file).filter(sha256 -> !sha256.equals(file.sha256())).isPresent();
    }

    /** While the file from before is held, nobody needs the one that took its place. */
    private List<ArtifactFile> asItWas(String release, ArtifactFile changed)
            throws ArtifactException {
        String before = published.proven(changed).orElseThrow();
        String why =
                "%s is now published with SHA-256 %s, but had %s when it was first downloaded; a released file must never change"
                        .formatted(place(changed), changed.sha256(), before);
        var known = published.find(release);
        if (known.isPresent() && held.find(before).isPresent()) {
            LOG.error("{}; using the cached file", why);
            return known.get();
        }
        throw new ArtifactException(
                "cannot use " + release + ": " + why,
                "find out why the file changed at the source; use another version, or import the"
                        + " correct files with `davit artifacts import`");
    }

    /** A file is held that is what its publisher said. */
    void prove(ArtifactFile file) {
        published.prove(file);
    }

    /** A person wants what is published now in its place. */
    public void forgetProven(String sha256) {
        published.forgetProven(sha256);
    }

    private boolean isHeld(Imported.Release release) {
        return release.files().stream().allMatch(file -> held.find(file.sha256()).isPresent());
    }

    /** The releases that bundles brought and that are held still. */
    public List<Imported.Release> imported() {
        return imported.all().stream().filter(this::isHeld).toList();
    }

    @Override
    public List<PackageSet> packageSets() {
        return imported().stream()
                .filter(release -> release.product().equals(OS_PACKAGES))
                .map(release -> new PackageSet(release.files().getFirst(), release.packages()))
                .toList();
    }

    /** What is known of a file, by its checksum. */
    Optional<ArtifactFile> find(String sha256) {
        return imported.all().stream()
                .flatMap(release -> release.files().stream())
                .filter(file -> file.sha256().equals(sha256))
                .findFirst()
                .or(() -> published.bySha256(sha256));
    }

    /**
     * The checksum file of a release, as its publisher wrote it.
     *
     * @param product "k3s" or "etcd"
     * @param fileName "sha256sum-amd64.txt", "SHA256SUMS"
     */
    public String checksums(String product, String version, String fileName)
            throws IOException, InterruptedException {
        return source(product).text(tag(product, version), fileName);
    }

    /** Brings the rest of a file into {@code part}, behind what is there. */
    void fetch(ArtifactFile file, Path part) throws IOException, InterruptedException {
        source(file.artifact())
                .fetch(
                        tag(file.artifact(), file.version()),
                        file.fileName(),
                        part,
                        file.sizeBytes());
    }

    /** Where exactly a file is published, for messages. */
    String place(ArtifactFile file) {
        return source(file.artifact()).place(tag(file.artifact(), file.version()), file.fileName());
    }

    /** What was published of it is wrong: it is asked for anew. */
    void forget(ArtifactFile file) {
        published.forget(release(file.artifact(), file.version(), file.arch()));
    }

    private ReleaseSource source(String artifact) {
        return artifact.equals("etcd") ? etcd : k3s;
    }

    private static String tag(String artifact, String version) {
        return artifact.equals("etcd") ? "v" + version : version;
    }

    private List<ArtifactFile> etcdRelease(String version, String arch)
            throws IOException, InterruptedException {
        String tag = tag("etcd", version);
        String file = "etcd-" + tag + "-linux-" + arch + ".tar.gz";
        var checksums = Checksums.parse(etcd.text(tag, "SHA256SUMS"));
        return List.of(
                new ArtifactFile(
                        "etcd",
                        version,
                        arch,
                        file,
                        listed(checksums, file, etcd.place(tag, "SHA256SUMS")),
                        etcd.size(tag, file)));
    }

    private List<ArtifactFile> k3sRelease(String version, String arch)
            throws IOException, InterruptedException {
        String sums = "sha256sum-" + arch + ".txt";
        var checksums = Checksums.parse(k3s.text(version, sums));
        String binary = arch.equals("amd64") ? "k3s" : "k3s-" + arch;
        var files = new ArrayList<ArtifactFile>();
        files.add(
                new ArtifactFile(
                        "k3s",
                        version,
                        arch,
                        binary,
                        listed(checksums, binary, k3s.place(version, sums)),
                        k3s.size(version, binary)));
        for (String ending : List.of("tar.zst", "tar.gz", "tar")) {
            String images = "k3s-airgap-images-" + arch + "." + ending;
            Optional<String> sha256 = checksums.of(images);
            if (sha256.isPresent()) {
                try {
                    files.add(
                            new ArtifactFile(
                                    "k3s-images",
                                    version,
                                    arch,
                                    images,
                                    sha256.get(),
                                    k3s.size(version, images)));
                    break;
                } catch (ReleaseSource.NotPublishedException e) {
                    LOG.debug("{} is listed but does not exist", images, e);
                }
            }
        }
        return List.copyOf(files);
    }

    private static String listed(Checksums checksums, String file, String where)
            throws ReleaseSource.NotPublishedException {
        return checksums
                .of(file)
                .orElseThrow(() ->
                        new ReleaseSource.NotPublishedException(where + " does not list " + file));
    }
}
