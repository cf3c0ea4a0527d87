package io.davit.controller.artifact.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.common.Secret;
import io.davit.controller.TestClock;
import io.davit.controller.artifact.cache.ArtifactStore;
import io.davit.controller.artifact.cache.ReleaseCatalog;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.AuditRow;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BundleTest {

    private static final Actor ANN = new Actor("operator/ann", "admin", "198.18.0.1");
    private static final K3sVersion K3S = K3sVersion.parse(TestBundles.K3S).orElseThrow();
    private static final EtcdVersion ETCD = EtcdVersion.parse(TestBundles.ETCD).orElseThrow();

    @TempDir private Path directory;

    private final TestClock clock = new TestClock(Instant.parse("2026-11-23T12:00:00Z"));
    private final InMemoryStore state = new InMemoryStore();
    private final Changes changes = new Changes(state, Secret.ofText("k"), clock);
    private TestBundles bundle;
    private ReleaseCatalog catalog;
    private ArtifactStore store;
    private BundleImport imports;

    @BeforeEach
    void nobodyOutsideAnswers() throws IOException {
        bundle = new TestBundles();
        Path held = directory.resolve("artifacts");
        catalog =
                new ReleaseCatalog(
                        held, "http://127.0.0.1:1/k3s", "http://127.0.0.1:1/etcd", state);
        store = new ArtifactStore(held, catalog, new Room());
        imports = new BundleImport(store, changes, clock);
    }

    private BundleImport.Taken taken(byte[] tar) throws Exception {
        return imports.run(Files.write(directory.resolve("bundle"), tar), "cd".repeat(32), ANN);
    }

    /** Nothing of it is kept, in files or in the state. */
    private void isRefused(byte[] tar, String why) throws IOException {
        assertThatThrownBy(() -> taken(tar)).as(why).hasMessageContaining(why);
        try (var left = Files.list(directory.resolve("artifacts"))) {
            assertThat(left).as(why).isEmpty();
        }
        assertThat(catalog.imported()).as(why).isEmpty();
        assertThat(rows()).as(why).isZero();
    }

    private int rows() {
        return new Records(state).all(new Table<>("audit", AuditRow.class)).size();
    }

    @Test
    void whatWasImportedIsKnownAndHeldAndNobodyIsAsked() throws Exception {
        assertThat(taken(bundle.tar()).added()).isEqualTo(4);
        var published = catalog.catalog(K3S, ETCD, Set.of("amd64"));
        for (ArtifactFile file : TestBundles.artifacts()) {
            assertThat(store.file(file.sha256())).as(file.fileName()).isPresent();
            if (!file.artifact().equals("os-packages")) {
                assertThat(published.find(file.artifact(), file.version(), "amd64")).contains(file);
            }
            store.stage(file);
        }
        assertThat(catalog.packageSets())
                .singleElement()
                .satisfies(set -> {
                    assertThat(set.file().version()).isEqualTo("debian-12");
                    assertThat(set.packages()).containsEntry("keepalived", "1:2.2.7-1");
                });
        assertThat(store.held())
                .hasSize(4)
                .allSatisfy(held -> assertThat(held.published()).isPresent());
        assertThat(rows()).isEqualTo(1);
    }

    @Test
    void importingAgainChangesNothing() throws Exception {
        taken(bundle.tar());
        var before = catalog.imported();
        assertThat(taken(bundle.tar()).added()).isZero();
        assertThat(catalog.imported()).isEqualTo(before);
        assertThat(rows()).as("audit rows").isEqualTo(1);
    }

    @Test
    void whatIsNotHeldAnyMoreIsAskedForAgainOrMissedWithARemedy() throws Exception {
        taken(bundle.tar());
        for (ArtifactFile file : TestBundles.artifacts()) {
            store.discard(file.sha256(), () -> true);
        }
        assertThat(catalog.packageSets()).isEmpty();
        assertThatThrownBy(() -> catalog.catalog(K3S, ETCD, Set.of("amd64")))
                .hasMessageContaining("cannot connect")
                .satisfies(e ->
                        assertThat(
                                        ((io.davit.controller.engine.ports.ArtifactCatalog
                                                                .ArtifactException)
                                                        e)
                                                .remedy())
                                .contains("davit artifacts import"));
        assertThatThrownBy(() -> store.stage(TestBundles.artifacts().getLast()))
                .hasMessageContaining("no longer in the controller's cache");
        assertThat(taken(bundle.tar()).added()).isEqualTo(4);
        assertThat(catalog.packageSets()).hasSize(1);
    }

    @Test
    void aCutBundleIsRefusedWhereverItIsCut() throws Exception {
        byte[] tar = bundle.tar();
        for (int length = 0; length < tar.length; length += 199) {
            byte[] cut = Arrays.copyOf(tar, length);
            assertThatThrownBy(() -> taken(cut)).as("cut at %d", length).isNotNull();
        }
        isRefused(Arrays.copyOf(tar, tar.length - 1), "truncated");
        isRefused(Arrays.copyOf(tar, tar.length + 1), "unexpected data after its end");
    }

    @Test
    void aFlippedByteIsFoundWhereverItIs() throws Exception {
        byte[] tar = bundle.tar();
        int kept = 0;
        for (int i = 0; i < tar.length; i += 7) {
            byte[] flipped = tar.clone();
            flipped[i] ^= 1;
            try {
                taken(flipped);
                kept++; // the version of Davit that made it
                for (ArtifactFile file : TestBundles.artifacts()) {
                    assertThat(
                                    io.davit.common.Digests.sha256Hex(
                                            store.file(file.sha256()).orElseThrow()))
                            .isEqualTo(file.sha256());
                }
                forgetAll();
            } catch (IOException | BadBundleException e) {
                try (var left = Files.list(directory.resolve("artifacts"))) {
                    assertThat(left).as("flipped at %d", i).isEmpty();
                }
            }
        }
        assertThat(kept).isLessThan(4);
    }

    private void forgetAll() throws Exception {
        for (ArtifactFile file : TestBundles.artifacts()) {
            store.discard(file.sha256(), () -> true);
        }
    }

    @Test
    void aManifestThatIsNotExactlyOneIsRefused() throws Exception {
        String text =
                new String(
                        new BundleManifest(1, "2026-11-23", "0.1.0", bundle.items).text(),
                        StandardCharsets.UTF_8);
        Map<String, String> spoilt =
                Map.ofEntries(
                        Map.entry(text.replace("\"format\":1", "\"format\":2"), "it has format 2"),
                        Map.entry(
                                text.replace("\"kind\":\"etcd\"", "\"kind\":\"kernel\""),
                                "its kind is unknown"),
                        Map.entry(text.replace("\"format\":1", "\"format\":1,\"more\":1"), "more"),
                        Map.entry(
                                text.replace("\"fileName\":\"k3s\"", "\"fileName\":\"../k3s\""),
                                "its file name is not valid for this kind"),
                        Map.entry(
                                text.replace(
                                        "\"version\":\"v1.34.1+k3s1\"", "\"version\":\"../..\""),
                                "its version is \"../..\"; expected a version such as"
                                        + " v1.34.1+k3s1"),
                        Map.entry(
                                text.replace("\"arch\":\"amd64\"", "\"arch\":\"riscv\""),
                                "neither amd64 nor arm64"),
                        Map.entry(
                                text.replace("debian-12", "debian-9"),
                                "its version is \"debian-9\"; expected one of debian-12,"
                                        + " debian-13"),
                        Map.entry(
                                text.replace("2026-11-23", "yesterday"),
                                "its field madeOn is \"yesterday\"; expected a date"),
                        Map.entry(
                                text.replaceFirst("\"sizeBytes\":\\d+", "\"sizeBytes\":-1"),
                                "its size of -1 bytes is out of range"),
                        Map.entry(
                                text.replaceFirst(
                                        "\"sizeBytes\":\\d+", "\"sizeBytes\":99999999999"),
                                "its size of 99999999999 bytes is out of range"),
                        Map.entry(text.replace("\"items\":[", "\"items\":[],\"x\":["), "x"),
                        Map.entry("[]", "it has format 0"),
                        Map.entry("no json", "cannot read JSON"));
        for (var entry : spoilt.entrySet()) {
            isRefused(bundle.tar(TestBundles.bytes(entry.getKey())), entry.getValue());
        }
    }

    @Test
    void whatTheManifestDoesNotNameOrNamesTwiceIsRefused() throws Exception {
        bundle.files.put("k3s/v1.34.1+k3s1/install.sh", new byte[] {1});
        isRefused(bundle.tar(), "does not list the file k3s/v1.34.1+k3s1/install.sh");
        bundle = new TestBundles();
        bundle.files.remove("etcd/v3.5.16/SHA256SUMS");
        isRefused(bundle.tar(), "where the manifest lists etcd/v3.5.16/SHA256SUMS");
        bundle = new TestBundles();
        bundle.items.add(bundle.items.getFirst());
        isRefused(bundle.tar(), "is listed twice");
        isRefused(TestBundles.tar(bundle.files), "does not begin with manifest.json");
    }

    @Test
    void aFileThatIsNotTheOneOfTheManifestIsRefused() throws Exception {
        byte[] k3s = TestBundles.bytes("The program k3s");
        bundle.files.put("k3s/v1.34.1+k3s1/k3s", k3s);
        isRefused(bundle.tar(), "the manifest says");
        bundle.files.put("k3s/v1.34.1+k3s1/k3s", new byte[1 << 20]);
        isRefused(bundle.tar(), "has 1048576 bytes, but the manifest says 15");
    }

    /** Whoever makes a manifest that fits still has not the publisher's checksum. */
    @Test
    void aProgramThatItsPublisherDidNotPublishIsRefused() throws Exception {
        bundle.items.removeFirst();
        bundle.files.remove("k3s/v1.34.1+k3s1/k3s");
        bundle.items.removeIf(item -> item.kind().equals("k3s-images"));
        bundle.files.remove("k3s/v1.34.1+k3s1/k3s-airgap-images-amd64.tar.zst");
        bundle.add("k3s", TestBundles.K3S, "amd64", "k3s", TestBundles.bytes("another"), Map.of());
        isRefused(bundle.tar(), "does not match the publisher's checksum");
        bundle = new TestBundles();
        bundle.items.removeIf(item -> item.kind().equals("etcd-checksums"));
        bundle.files.remove("etcd/v3.5.16/SHA256SUMS");
        isRefused(bundle.tar(), "does not contain the publisher's checksums");
    }

    @Test
    void imagesWithoutTheirProgramAreRefused() throws Exception {
        bundle.items.removeFirst();
        bundle.files.remove("k3s/v1.34.1+k3s1/k3s");
        isRefused(bundle.tar(), "K3s images but not the K3s binary");
    }

    private void set(byte[] content, String why) throws IOException {
        bundle = new TestBundles();
        var item = bundle.items.removeLast();
        bundle.files.remove(item.path());
        bundle.add(
                item.kind(),
                item.version(),
                item.arch(),
                item.fileName(),
                content,
                item.packages());
        isRefused(bundle.tar(), why);
    }

    @Test
    void aSetOfPackagesThatIsNotWhatItsIndexSaysIsRefused() throws Exception {
        set(
                TestBundles.set(text -> text.replace("Version: 2.6.12-1", "Version: 9")),
                "the manifest says");
        set(
                TestBundles.set(text -> text.replace("./haproxy", "./../haproxy")),
                "its package index lists the file \"../haproxy");
        set(
                TestBundles.set(text -> text.replace("SHA256: ", "SHA256: 0")),
                "does not match the package index");
        set(
                TestBundles.set(text -> text.replace("Architecture: amd64", "Architecture: arm64")),
                "is for the wrong architecture arm64");
        set(
                TestBundles.set(text -> text.substring(text.indexOf("\n\n") + 2)),
                "does not list the file haproxy");
        set(
                TestBundles.set(text ->
                        text
                                + PackageIndex.paragraph(
                                        TestBundles.control("more", "1"),
                                        "more_1_amd64.deb",
                                        1,
                                        "00")),
                "does not contain more_1_amd64.deb");
        set(TestBundles.set(text -> text + text), "twice");
        set(TestBundles.bytes("no tar"), "the archive is truncated");
        set(
                TestBundles.tar(Map.of("haproxy_1_amd64.deb", new byte[1])),
                "does not begin with Packages");
    }

    @Test
    void whatIsLeftOfAnUploadGoesAtTheNextStart() throws Exception {
        Path left = store.incoming(10).file();
        assertThat(left).exists();
        new ArtifactStore(directory.resolve("artifacts"), catalog, new Room());
        assertThat(left).doesNotExist();
        assertThat(List.of(store.held())).hasSize(1);
    }
}
