package io.davit.cli.etcd;

import io.davit.cli.change.StartOptions;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ConfigOptions;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.PassphraseOptions;
import io.davit.cli.common.Times;
import io.davit.cli.view.PlanText;
import io.davit.controller.backup.archive.SnapshotExport;
import io.davit.controller.server.startup.ControllerConfig;
import io.davit.controller.server.startup.ControllerConfigReader;
import io.davit.controller.server.startup.ControllerConfigReader.BadConfigException;
import io.davit.controller.server.startup.Version;
import io.davit.controller.state.store.StoreException;
import io.davit.proto.operator.v1.ListSnapshotsRequest;
import io.davit.proto.operator.v1.ListSnapshotsResponse;
import io.davit.proto.operator.v1.RemoveSnapshotRequest;
import io.davit.proto.operator.v1.RemoveSnapshotResponse;
import io.davit.proto.operator.v1.Snapshot;
import io.davit.proto.operator.v1.TakeSnapshotRequest;
import io.davit.proto.operator.v1.TakeSnapshotResponse;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What is done to clusters' etcd by itself. */
@Command(
        name = "etcd",
        description = "Check, defragment, back up and restore a cluster's etcd.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            EtcdStatusCommand.class,
            EtcdDefragCommand.class,
            EtcdCommand.Take.class,
            EtcdCommand.Snapshots.class,
            EtcdRestoreCommand.class,
            EtcdCommand.Export.class,
            EtcdImportCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit etcd status prod",
            "  davit etcd snapshot prod",
            "  davit etcd snapshots prod"
        })
public final class EtcdCommand {

    private EtcdCommand() {}

    static String at(Snapshot snapshot) {
        return Instant.ofEpochSecond(snapshot.getTakenAt().getSeconds()).toString();
    }

    /** "held, copied, tried 3h ago" */
    private static String state(Snapshot snapshot, Instant now) {
        String held = snapshot.getMissing() ? "missing" : "stored";
        String copied = snapshot.getCopied() ? ", copied off-site" : "";
        String tried =
                !snapshot.hasTriedAt()
                        ? ""
                        : (snapshot.getTrialProblem().isEmpty()
                                        ? ", restore tested "
                                        : ", restore test failed ")
                                + Times.relative(snapshot.getTriedAt(), now);
        return held + copied + tried;
    }

    private static void table(Output out, List<Snapshot> snapshots) {
        Instant now = Instant.now();
        var rows = new ArrayList<List<String>>();
        for (Snapshot snapshot : snapshots) {
            rows.add(
                    List.of(
                            snapshot.getCluster(),
                            snapshot.getName(),
                            at(snapshot),
                            snapshot.getHost(),
                            snapshot.getEtcdVersion(),
                            snapshot.getK3SVersion(),
                            Long.toUnsignedString(snapshot.getRevision()),
                            Long.toUnsignedString(snapshot.getTotalKeys()),
                            size(snapshot),
                            state(snapshot, now)));
        }
        out.table(
                List.of(
                        "CLUSTER",
                        "SNAPSHOT",
                        "TAKEN",
                        "FROM",
                        "ETCD",
                        "K3S",
                        "REVISION",
                        "KEYS",
                        "SIZE",
                        "STATE"),
                rows);
    }

    private static String size(Snapshot snapshot) {
        return "%.1f MiB".formatted(snapshot.getSizeBytes() / 1024.0 / 1024.0);
    }

    /** What writes into files on the controller's host. */
    private static final class Exporting {

        private final Path config;
        private final PassphraseOptions passphrase;

        Exporting(Path config, PassphraseOptions passphrase) {
            this.config = config;
            this.passphrase = passphrase;
        }

        /**
         * Whether this can write such a file here at all, before anything is done.
         *
         * @throws CliException if not
         */
        void check(Path file) {
            ControllerConfig read = read();
            if (Files.exists(file)) {
                throw new CliException(
                        ExitCode.FAILED, "cannot write " + file + ": the file already exists", "");
            }
            if (!Files.isReadable(read.keyFile())) {
                throw onTheController("cannot read " + read.keyFile());
            }
        }

        private static CliException onTheController(String what) {
            return new CliException(
                    ExitCode.FAILED,
                    what,
                    "only root on the controller machine can export a snapshot; run this command"
                            + " there as root");
        }

        private ControllerConfig read() {
            try {
                return ControllerConfigReader.read(config);
            } catch (NoSuchFileException | AccessDeniedException e) {
                throw onTheController("cannot read " + e.getFile());
            } catch (BadConfigException | IOException e) {
                throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), "");
            }
        }

        void write(String snapshot, Path file, Output out) {
            ControllerConfig read = read();
            try {
                var exported =
                        SnapshotExport.run(
                                read.state(),
                                read.keyFile(),
                                snapshot,
                                file.toAbsolutePath(),
                                passphrase.fresh(),
                                Version.current(),
                                Clock.systemUTC());
                if (!out.json()) {
                    out.line(
                            "wrote snapshot %s of cluster %s, with the cluster's tokens and CAs, to %s"
                                    .formatted(exported.name(), exported.cluster(), file));
                    out.line("to extract it without Davit, run: gpg --decrypt FILE | tar x");
                }
            } catch (AccessDeniedException e) {
                throw onTheController("cannot read " + e.getFile());
            } catch (IOException | StoreException e) {
                throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), "");
            }
        }
    }

    @Command(
            name = "snapshot",
            description = {
                "Take an etcd snapshot of a cluster.",
                "The snapshot is taken from a healthy etcd member and stored, encrypted, on the"
                        + " controller.",
                "With --out, the snapshot is also written to a file, with everything that a restore"
                        + " needs. This requires root on the controller machine."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit etcd snapshot prod",
                "  davit etcd snapshot prod --out /root/prod.snapshot --passphrase-file words"
            })
    static final class Take extends OutputCommand {

        @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
        private String cluster = "";

        @Option(
                names = "--out",
                paramLabel = "FILE",
                description = "The encrypted file to write; it must not exist.")
        private @Nullable Path file;

        @Mixin private ConfigOptions config = new ConfigOptions();

        @Mixin private PassphraseOptions passphrase = new PassphraseOptions();

        @Mixin private StartOptions start = new StartOptions();

        @Override
        protected int run(Output out) {
            Optional<Path> target = Optional.ofNullable(file);
            var exporting = new Exporting(config.file(), passphrase);
            if (target.isPresent() && start.detaches()) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot combine --out with --detach",
                        "omit --detach, or export the snapshot later with davit etcd export");
            }
            target.ifPresent(exporting::check);
            try (Connection controller = Connection.usual()) {
                TakeSnapshotResponse answer =
                        controller.ask(c ->
                                c.snapshots()
                                        .take(
                                                TakeSnapshotRequest.newBuilder()
                                                        .setCluster(cluster)
                                                        .build()));
                if (answer.getRefusedCount() > 0) {
                    out.show(answer, () -> out.line(PlanText.refused(answer.getRefusedList())));
                    return ExitCode.FAILED;
                }
                String name = answer.getOperationId();
                if (start.detaches()) {
                    return start.follow(name, answer, controller, out);
                }
                int code = start.watch(controller, out).untilWell(name);
                if (code == ExitCode.OK) {
                    tell(controller, name, out);
                    target.ifPresent(path -> exporting.write(name, path, out));
                }
                return code;
            }
        }

        private void tell(Connection controller, String name, Output out) {
            var held =
                    controller
                            .ask(c ->
                                    c.snapshots()
                                            .list(
                                                    ListSnapshotsRequest.newBuilder()
                                                            .setCluster(cluster)
                                                            .build()))
                            .getSnapshotsList()
                            .stream()
                            .filter(snapshot -> snapshot.getName().equals(name))
                            .findFirst()
                            .orElseThrow(() ->
                                    new CliException(
                                            ExitCode.FAILED,
                                            "snapshot "
                                                    + name
                                                    + " is no longer stored on the controller",
                                            "list the snapshots with davit etcd snapshots "
                                                    + cluster));
            out.show(held, () -> tell(held, out));
        }

        private static void tell(Snapshot held, Output out) {
            out.line("snapshot  " + held.getName());
            out.line("member    %s on %s".formatted(held.getMemberId(), held.getHost()));
            out.line("revision  " + Long.toUnsignedString(held.getRevision()));
            out.line("keys      " + Long.toUnsignedString(held.getTotalKeys()));
            out.line("size      %d bytes".formatted(held.getSizeBytes()));
            out.line("sha256    " + held.getSha256());
            out.line("stored in " + held.getPath() + " on the controller machine, encrypted");
        }
    }

    @Command(
            name = "snapshots",
            description = "List and remove the snapshots on the controller.",
            subcommands = {Remove.class},
            footerHeading = "%nExamples:%n",
            footer = {"  davit etcd snapshots", "  davit etcd snapshots prod -o json"})
    static final class Snapshots extends OutputCommand {

        @Parameters(
                arity = "0..1",
                paramLabel = "CLUSTER",
                description = "List only the snapshots of this cluster.")
        private String cluster = "";

        @Override
        protected int run(Output out) {
            ListSnapshotsResponse answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .snapshots()
                                    .list(
                                            ListSnapshotsRequest.newBuilder()
                                                    .setCluster(cluster)
                                                    .build()));
            out.show(
                    answer,
                    () -> {
                        if (answer.getSnapshotsCount() == 0) {
                            out.line("no snapshots; take one with davit etcd snapshot CLUSTER");
                        } else {
                            table(out, answer.getSnapshotsList());
                        }
                    });
            return ExitCode.OK;
        }
    }

    @Command(
            name = "remove",
            description = "Delete a snapshot permanently.",
            footerHeading = "%nExamples:%n",
            footer = "  davit etcd snapshots remove 20261123-160501-k7qm")
    static final class Remove extends OutputCommand {

        @Parameters(paramLabel = "SNAPSHOT", description = "The snapshot's name.")
        private String name = "";

        @Override
        protected int run(Output out) {
            RemoveSnapshotResponse answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .snapshots()
                                    .remove(
                                            RemoveSnapshotRequest.newBuilder()
                                                    .setName(name)
                                                    .build()));
            out.show(
                    answer,
                    () ->
                            out.line(
                                    "removed snapshot %s of cluster %s"
                                            .formatted(
                                                    answer.getSnapshot().getName(),
                                                    answer.getSnapshot().getCluster())));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "export",
            description = {
                "Export a snapshot to an encrypted file.",
                "The file also contains the cluster's tokens and CAs. Run this as root on the"
                        + " controller machine; the controller can be running or stopped.",
                "Keep the file on another machine, and store the passphrase separately. Together"
                        + " they give access to all of the cluster's secrets."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit etcd export 20261123-160501-k7qm /root/prod.snapshot",
                "  gpg --decrypt /root/prod.snapshot | tar x     # extract it without Davit"
            })
    static final class Export implements Callable<Integer> {

        @Parameters(
                index = "0",
                paramLabel = "SNAPSHOT",
                description = "The snapshot's name, from davit etcd snapshots.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "FILE",
                description = "The file to write; it must not exist.")
        private Path file = Path.of("");

        @Mixin private ConfigOptions config = new ConfigOptions();

        @Mixin private PassphraseOptions passphrase = new PassphraseOptions();

        @Spec private CommandSpec command = CommandSpec.create();

        @Override
        public Integer call() {
            var exporting = new Exporting(config.file(), passphrase);
            exporting.check(file);
            exporting.write(
                    name, file, new Output(command.commandLine().getOut(), Output.Format.text));
            return ExitCode.OK;
        }
    }
}
