package io.davit.cli.artifact;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.proto.operator.v1.Artifact;
import io.davit.proto.operator.v1.FetchArtifactsRequest;
import io.davit.proto.operator.v1.FetchArtifactsResponse;
import io.davit.proto.operator.v1.ListArtifactsRequest;
import io.davit.proto.operator.v1.ListArtifactsResponse;
import io.davit.proto.operator.v1.RemoveArtifactsRequest;
import io.davit.proto.operator.v1.RemoveArtifactsResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The files that the controller holds for hosts: without a subcommand, their list. */
@Command(
        name = "artifacts",
        description = {
            "Manage cached downloads and air-gap bundles.",
            "Without a subcommand, lists the files that the controller caches for hosts: K3s, its"
                    + " images, etcd and OS packages."
        },
        subcommands = {
            ArtifactsCommand.Fetch.class,
            ArtifactsCommand.Remove.class,
            ArtifactsExportCommand.class,
            ArtifactsImportCommand.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit artifacts", "  davit artifacts fetch --k3s v1.34.1+k3s1"})
public final class ArtifactsCommand extends OutputCommand {

    @Override
    protected int run(Output out) {
        ListArtifactsResponse answer =
                ControllerCall.controller(connection ->
                        connection.artifacts().list(ListArtifactsRequest.getDefaultInstance()));
        out.show(
                answer, () -> table(out, answer.getArtifactsList(), "no artifacts are cached yet"));
        return ExitCode.OK;
    }

    static void table(Output out, List<Artifact> artifacts, String none) {
        if (artifacts.isEmpty()) {
            out.line(none);
            return;
        }
        var rows = new ArrayList<List<String>>();
        for (Artifact a : artifacts) {
            rows.add(
                    List.of(
                            a.getArtifact().isEmpty() ? "(unknown)" : a.getArtifact(),
                            a.getVersion().isEmpty() ? "-" : a.getVersion(),
                            a.getArch().isEmpty() ? "-" : a.getArch(),
                            String.format(Locale.ROOT, "%.1f MiB", a.getSizeBytes() / 1048576.0),
                            out.wide()
                                    ? a.getSha256()
                                    : a.getSha256()
                                            .substring(0, Math.min(16, a.getSha256().length())),
                            Times.relative(a.getSince(), Instant.now()),
                            a.getClustersCount() == 0
                                    ? "-"
                                    : String.join(",", a.getClustersList())));
        }
        out.table(
                List.of("ARTIFACT", "VERSION", "ARCH", "SIZE", "SHA-256", "SINCE", "CLUSTERS"),
                rows);
        for (Artifact a : artifacts) {
            if (a.getPackagesCount() > 0) {
                out.line(
                        "%s %s: %s"
                                .formatted(
                                        a.getVersion(),
                                        a.getArch(),
                                        new TreeMap<>(a.getPackagesMap())
                                                .entrySet().stream()
                                                        .map(p -> p.getKey() + " " + p.getValue())
                                                        .collect(Collectors.joining(", "))));
            }
        }
    }

    @Command(
            name = "fetch",
            description = {
                "Download a K3s release to the controller in advance.",
                "Each file is verified against its published SHA-256."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit artifacts fetch --k3s v1.34.1+k3s1",
                "  davit artifacts fetch --k3s v1.34.1+k3s1 --arch amd64,arm64"
            })
    static final class Fetch extends OutputCommand {

        @Option(
                names = "--k3s",
                required = true,
                paramLabel = "VERSION",
                description =
                        "The K3s version, such as v1.34.1+k3s1. Run davit versions for a list.")
        private String k3s = "";

        @Option(
                names = "--etcd",
                paramLabel = "VERSION",
                description =
                        "The etcd version (default: the version that matches this K3s version).")
        private String etcd = "";

        @Option(
                names = "--arch",
                paramLabel = "ARCH",
                split = ",",
                description =
                        "Architectures: amd64, arm64 (default: those of the enrolled hosts, or"
                                + " amd64 if there are none).")
        private List<String> archs = List.of();

        @Override
        protected int run(Output out) {
            var request =
                    FetchArtifactsRequest.newBuilder()
                            .setK3SVersion(k3s)
                            .setEtcdVersion(etcd)
                            .addAllArchs(archs)
                            .build();
            FetchArtifactsResponse answer =
                    ControllerCall.controller(connection -> connection.artifacts().fetch(request));
            out.show(
                    answer,
                    () ->
                            table(
                                    out,
                                    answer.getArtifactsList(),
                                    "no files are published for this release"));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove one cached file, or all unused files.",
                "Files that a cluster needs are never removed."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit artifacts remove --unused", "  davit artifacts remove 4f0e2a91"})
    static final class Remove extends OutputCommand {

        @Parameters(
                arity = "0..1",
                paramLabel = "SHA256",
                description = "The file's SHA-256, or at least its first 8 digits.")
        private String sha256 = "";

        @Option(names = "--unused", description = "Remove all files that no cluster needs.")
        private boolean unused;

        @Override
        protected int run(Output out) {
            if (unused != sha256.isEmpty()) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot remove artifacts: expected either a SHA-256 or --unused",
                        "run davit artifacts to list the files");
            }
            var request =
                    RemoveArtifactsRequest.newBuilder().setSha256(sha256).setUnused(unused).build();
            RemoveArtifactsResponse answer =
                    ControllerCall.controller(connection -> connection.artifacts().remove(request));
            out.show(
                    answer,
                    () -> {
                        table(out, answer.getArtifactsList(), "nothing to remove");
                        if (answer.getArtifactsCount() > 0) {
                            out.line("removed");
                        }
                    });
            return ExitCode.OK;
        }
    }
}
