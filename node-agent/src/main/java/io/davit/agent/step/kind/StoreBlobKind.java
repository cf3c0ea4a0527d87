package io.davit.agent.step.kind;

import io.davit.agent.health.Etcd;
import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Blob;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.BlobDirectory;
import io.davit.agent.step.context.BlobSink;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.etcd.SnapshotSaving;
import io.davit.agent.system.FileDigest;
import io.davit.agent.system.HostSystem;
import io.davit.common.Names;
import io.davit.proto.agent.v1.BlobHead;
import io.davit.proto.agent.v1.EtcdSnapshot;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Makes a file of what the profile names, sends it to the controller and removes it again.
 *
 * <ol>
 *   <li>What earlier tries left is removed.
 *   <li>The file is made and looked at ({@link SnapshotSaving}).
 *   <li>It is sent; the controller holds it to its size and digest.
 *   <li>It is removed, however this ended.
 * </ol>
 *
 * A controller that is away is worth another try, with a new file: what a later one finds is newer.
 */
final class StoreBlobKind implements StepKind {

    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}");
    private static final Duration AGAIN = Duration.ofSeconds(5);
    private static final long TELL_EVERY = 4L << 20;

    private final SnapshotSaving snapshots;

    StoreBlobKind(HostSystem system) {
        this.snapshots = new SnapshotSaving(new Etcd(system.files(), system.processes()));
    }

    @Override
    public boolean always() {
        return true;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host) throws StepEnded {
        var store = step.getStoreBlob();
        var blob = blob(store.getBlob(), store.getName(), profile);
        return new Comparison.Unclear("the content of " + blob.name() + " is not known in advance");
    }

    /** What the profile has under this name, if the file's own name is one. */
    static Blob blob(String blob, String file, Profile profile) throws StepEnded {
        if (!NAME.matcher(file).matches()) {
            throw StepEnded.failed(
                    "cannot create the upload \"%s\": its name does not match %s"
                            .formatted(Names.printable(file), NAME));
        }
        return profile.blob(blob)
                .orElseThrow(() ->
                        StepEnded.refused(
                                "cannot create \"%s\": role %s has no such upload"
                                        .formatted(Names.printable(blob), profile.role())));
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        var directory = BlobDirectory.of(work.stateDirectory());
        var store = step.getStoreBlob();
        Blob blob = blob(store.getBlob(), store.getName(), profile);
        directory.prepare();
        try {
            return switch (blob) {
                case Blob.EtcdSnapshot _ -> Optional.of(snapshot(step, directory, work));
            };
        } finally {
            directory.clear();
        }
    }

    private String snapshot(Step step, BlobDirectory directory, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        String name = step.getStoreBlob().getName();
        Path file = directory.path().resolve(name);
        EtcdSnapshot saved = snapshots.save(directory, file, work);
        long size = Files.size(file);
        send(
                BlobHead.newBuilder()
                        .setOperationId(work.operationId())
                        .setStepId(step.getStepId())
                        .setAttempt(step.getAttempt())
                        .setName(name)
                        .setSizeBytes(size)
                        .setSha256(FileDigest.of(file))
                        .setEtcdSnapshot(saved)
                        .build(),
                file,
                work);
        return "snapshot %s: revision %d, %d keys, %d bytes"
                .formatted(name, saved.getRevision(), saved.getTotalKeys(), size);
    }

    private static void send(BlobHead head, Path file, StepContext work)
            throws StepEnded, InterruptedException {
        String what = "cannot send snapshot " + head.getName() + " to the controller: ";
        var told = new Told(head.getSizeBytes(), work);
        try {
            told.sent(0);
            work.ports().blobs().put(head, file, work.left(), told::sent);
        } catch (BlobSink.RefusedException e) {
            throw e.full()
                    ? StepEnded.blocked(
                            what + e.getMessage(), "free up disk space on the controller host")
                    : StepEnded.failed(what + e.getMessage());
        } catch (IOException e) {
            throw StepEnded.retry(AGAIN, what + e.getMessage());
        }
    }

    private static final class Told {

        private final long size;
        private final StepContext work;
        private long next;

        Told(long size, StepContext work) {
            this.size = size;
            this.work = work;
        }

        void sent(long bytes) {
            if (bytes >= next || bytes == size) {
                next = bytes + TELL_EVERY;
                work.progress("sent %d of %d KiB".formatted(bytes >> 10, size >> 10));
            }
        }
    }
}
