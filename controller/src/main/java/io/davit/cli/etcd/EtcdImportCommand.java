package io.davit.cli.etcd;

import com.google.protobuf.ByteString;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.client.Refusals;
import io.davit.cli.common.ConfigOptions;
import io.davit.cli.common.FileErrors;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.PassphraseOptions;
import io.davit.common.Secret;
import io.davit.controller.backup.archive.ExportedSnapshot;
import io.davit.controller.backup.s3.Bucket;
import io.davit.controller.backup.s3.ObjectPath;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import io.davit.controller.server.startup.SnapshotSettings;
import io.davit.controller.state.files.NewFile;
import io.davit.proto.operator.v1.ImportSnapshotRequest;
import io.davit.proto.operator.v1.ImportSnapshotResponse;
import io.davit.proto.operator.v1.SnapshotFiles;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes back a snapshot that was exported, or copied to the second place. */
@Command(
        name = "import",
        description = {
            "Import an exported snapshot or an off-site copy.",
            "Run this as root on the controller machine. Then restore the snapshot with davit etcd"
                    + " restore.",
            "If the cluster does not exist on this controller, the controller takes the cluster's"
                + " keys and tokens from the file. In that case, create the cluster on new machines"
                + " with davit apply, then restore the snapshot."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit etcd import /mnt/copies/prod-20261123-160501-k7qm.snapshot",
            "  davit etcd import s3://backup/davit/prod-20261123-160501-k7qm.snapshot",
            "  davit etcd import prod.snapshot --spec prod.yaml     # also extract the spec"
        })
final class EtcdImportCommand extends OutputCommand {

    private static final int CHUNK = 256 << 10;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "The encrypted file, or s3://BUCKET/KEY in the bucket that the controller uses"
                            + " for off-site copies.")
    private String file = "";

    @Option(
            names = "--spec",
            paramLabel = "FILE",
            description =
                    "Write the cluster's spec from the time of the snapshot to this file, which"
                            + " must not exist.")
    private Optional<Path> spec = Optional.empty();

    @Mixin private ConfigOptions config = new ConfigOptions();

    @Mixin private PassphraseOptions passphrase = new PassphraseOptions();

    @Override
    protected int run(Output out) throws InterruptedException {
        if (spec.isPresent() && Files.exists(spec.get())) {
            throw new CliException(
                    ExitCode.USAGE, "cannot write " + spec.get() + ": the file already exists", "");
        }
        var settings = settings();
        try (InputStream stored = open(settings);
                Connection connection = Connection.local(settings.socket())) {
            ImportSnapshotResponse answer = send(connection, stored);
            out.show(answer, () -> tell(answer, out));
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED, "cannot import %s: %s".formatted(file, FileErrors.of(e)), "");
        }
    }

    private ControllerConfig settings() {
        try {
            return ControllerConfigReader.read(config.file());
        } catch (BadConfigException | IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    e instanceof IOException file
                            ? FileErrors.of(file)
                            : String.valueOf(e.getMessage()),
                    "run this as root on the controller machine");
        }
    }

    private InputStream open(ControllerConfig settings) throws IOException {
        if (!file.startsWith(ObjectPath.SCHEME)) {
            return Files.newInputStream(Path.of(file));
        }
        var object = ObjectPath.parse(file);
        var bucket =
                settings.snapshots()
                        .copies()
                        .map(SnapshotSettings.Copies::where)
                        .filter(SnapshotSettings.InBucket.class::isInstance)
                        .map(SnapshotSettings.InBucket.class::cast)
                        .map(SnapshotSettings.InBucket::settings)
                        .filter(it -> object.filter(path -> it.holds(path)).isPresent());
        if (bucket.isPresent()) {
            return new Bucket(bucket.get(), Clock.systemUTC()).open(object.orElseThrow().key());
        }
        throw new CliException(
                ExitCode.USAGE,
                "cannot import %s: this bucket is not configured for off-site copies"
                        .formatted(file),
                "set snapshots.copies in %s, or download the file with an S3 client"
                        .formatted(config.file()));
    }

    private static void tell(ImportSnapshotResponse answer, Output out) {
        var snapshot = answer.getSnapshot();
        out.line(
                "%s snapshot %s of cluster %s, taken %s"
                        .formatted(
                                answer.getWasHeld() ? "the controller already has" : "imported",
                                snapshot.getName(),
                                snapshot.getCluster(),
                                EtcdCommand.at(snapshot)));
        if (answer.getWithoutCluster()) {
            out.line(
                    "cluster %s does not exist yet; run davit apply -f FILE to create it with its original keys"
                            .formatted(snapshot.getCluster()));
        }
        out.line("to restore the data, run davit etcd restore " + snapshot.getName());
    }

    private ImportSnapshotResponse send(Connection connection, InputStream stored)
            throws IOException, InterruptedException {
        var sending = new Sending(connection.snapshotsOnThisHost().import_());
        try {
            ExportedSnapshot.read(file, stored, passphrase.known(), sending);
            ImportSnapshotResponse answer = sending.answer();
            if (spec.isPresent()) {
                NewFile.write(spec.get(), out -> out.write(sending.spec));
            }
            return answer;
        } catch (StatusException e) {
            throw Refusals.explain(
                    e.getStatus().asRuntimeException(e.getTrailers()), connection.address());
        } finally {
            // of a call that has ended well nothing is left to cancel
            sending.call.cancel("the upload is incomplete", null);
        }
    }

    /** Sends what is read; a controller that wants no more of it has answered. */
    private static final class Sending implements ExportedSnapshot.Reader {

        private final BlockingClientCall<ImportSnapshotRequest, ImportSnapshotResponse> call;
        private boolean open = true;
        private byte[] spec = {};

        Sending(BlockingClientCall<ImportSnapshotRequest, ImportSnapshotResponse> call) {
            this.call = call;
        }

        @Override
        public void files(Map<String, Secret> files) throws IOException {
            spec = ExportedSnapshot.spec(files).map(Secret::reveal).orElse(spec);
            var start = SnapshotFiles.newBuilder();
            files.forEach(
                    (name, content) -> start.putFiles(name, ByteString.copyFrom(content.reveal())));
            write(ImportSnapshotRequest.newBuilder().setStart(start).build());
        }

        @Override
        public void snapshot(InputStream content) throws IOException {
            byte[] chunk = content.readNBytes(CHUNK);
            while (open && chunk.length > 0) {
                write(
                        ImportSnapshotRequest.newBuilder()
                                .setChunk(ByteString.copyFrom(chunk))
                                .build());
                chunk = content.readNBytes(CHUNK);
            }
        }

        private void write(ImportSnapshotRequest request) throws IOException {
            try {
                open = open && call.write(request);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            } catch (StatusException e) {
                open = false; // its answer says why
            }
        }

        ImportSnapshotResponse answer() throws IOException, InterruptedException, StatusException {
            if (open) {
                call.halfClose();
            }
            ImportSnapshotResponse answer = call.read();
            if (answer == null) {
                throw new IOException("the controller did not answer");
            }
            return answer;
        }
    }
}
