package io.davit.cli.artifact;

import com.google.protobuf.ByteString;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.client.Refusals;
import io.davit.cli.common.FileErrors;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.common.Digests;
import io.davit.proto.operator.v1.BundleStart;
import io.davit.proto.operator.v1.ImportBundleRequest;
import io.davit.proto.operator.v1.ImportBundleResponse;
import io.grpc.StatusException;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Import an air-gap bundle into the controller.",
            "Create the bundle with davit artifacts export. The controller verifies the whole"
                    + " bundle before it stores any file, and afterwards uses the imported files"
                    + " instead of downloading them.",
            "The bundle's contents run as root on every host. Compare its SHA-256 with the one that"
                    + " davit artifacts export printed."
        },
        footerHeading = "%nExamples:%n",
        footer = "  davit artifacts import davit-bundle-2026-11-29.tar")
final class ArtifactsImportCommand extends OutputCommand {

    private static final int CHUNK = 256 << 10;

    @Parameters(paramLabel = "FILE", description = "The bundle.")
    private Path file = Path.of("");

    @Option(
            names = "--sha256",
            paramLabel = "SHA256",
            description =
                    "The SHA-256 that davit artifacts export printed (default: show the SHA-256 and"
                            + " ask for confirmation).")
    private String sha256 = "";

    @Override
    protected int run(Output out) throws InterruptedException {
        if (!sha256.isEmpty() && !sha256.matches("[0-9a-f]{64}")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot import: the SHA-256 is not 64 lower-case hex digits",
                    "use the SHA-256 that davit artifacts export printed");
        }
        try {
            String actual = Digests.sha256Hex(file);
            if (sha256.isEmpty()) {
                confirm(actual);
            } else if (!actual.equals(sha256)) {
                throw new CliException(
                        ExitCode.FAILED,
                        "cannot import %s: its SHA-256 is %s, which does not match --sha256"
                                .formatted(file, actual),
                        "this is a different bundle, or it was corrupted in transit; copy it"
                                + " again");
            }
            ImportBundleResponse answer;
            try (Connection connection = Connection.usual()) {
                answer = send(connection, actual);
            }
            out.show(
                    answer,
                    () -> {
                        ArtifactsCommand.table(
                                out, answer.getArtifactsList(), "the bundle is empty");
                        out.line(
                                "imported the bundle created on %s (Davit %s): %d of %d files are new"
                                        .formatted(
                                                answer.getMadeOn(),
                                                answer.getMadeBy(),
                                                answer.getNewArtifacts(),
                                                answer.getArtifactsCount()));
                    });
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot import %s: %s".formatted(file, FileErrors.of(e)),
                    "to create a bundle, run davit artifacts export on a machine with internet"
                            + " access");
        }
    }

    private void confirm(String actual) {
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot import %s: there is no terminal to confirm its SHA-256".formatted(file),
                    "add --sha256 SHA256 with the value that davit artifacts export printed");
        }
        String said =
                console.readLine(
                        "SHA-256 of %s:%n  %s%nDoes this match the output of davit artifacts"
                                + " export? [y/N] ",
                        file, actual);
        if (said == null || !said.strip().equalsIgnoreCase("y")) {
            throw new CliException(ExitCode.FAILED, "the bundle was not imported", "");
        }
    }

    private ImportBundleResponse send(Connection connection, String actual)
            throws IOException, InterruptedException {
        var call = connection.uploads().importBundle();
        try (InputStream in = Files.newInputStream(file)) {
            boolean open =
                    call.write(
                            ImportBundleRequest.newBuilder()
                                    .setStart(
                                            BundleStart.newBuilder()
                                                    .setSha256(actual)
                                                    .setSizeBytes(Files.size(file)))
                                    .build());
            byte[] chunk = in.readNBytes(CHUNK);
            while (open && chunk.length > 0) {
                open =
                        call.write(
                                ImportBundleRequest.newBuilder()
                                        .setChunk(ByteString.copyFrom(chunk))
                                        .build());
                chunk = in.readNBytes(CHUNK);
            }
            if (open) {
                call.halfClose();
            }
            ImportBundleResponse answer = call.read();
            if (answer == null) {
                throw new CliException(
                        ExitCode.FAILED, "cannot import: the controller did not answer", "");
            }
            return answer;
        } catch (StatusException e) {
            throw Refusals.explain(
                    e.getStatus().asRuntimeException(e.getTrailers()), connection.address());
        }
    }
}
