package io.davit.cli.host;

import io.davit.cli.change.DowntimeOption;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.Connection;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.spec.SpecFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Gives the place of a lost machine to another one. */
@Command(
        name = "replace",
        description = {
            "Replace a lost host with another machine.",
            "The replacement is the machine that now connects from the lost host's address. If"
                    + " there is none, it is a spare machine. The command then applies the spec. A"
                    + " spare machine is enrolled and belongs to no cluster.",
            "If a spare machine is used, its address is written to the spec file. The rest of the"
                    + " file is unchanged."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit replace e2 -f cluster.yaml",
            "  davit replace worker-2 -f cluster.yaml --with 3f9a01c2 --yes"
        })
public final class ReplaceCommand extends OutputCommand {

    @Parameters(paramLabel = "NAME", description = "The host's name in the spec.")
    private String name = "";

    @Mixin private SpecFile file = new SpecFile();

    @Option(
            names = "--with",
            paramLabel = "HOST",
            description =
                    "The replacement machine, by ID, ID prefix or hostname (default: the machine at"
                            + " the lost host's address, or else the spare machine that enrolled"
                            + " first).")
    private String with = "";

    @Option(
            names = "--rotate-credentials",
            description =
                    "Rotate the cluster credentials that the lost machine had. This restarts etcd"
                            + " members, servers and workers in sequence.")
    private boolean rotateCredentials;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Option(
            names = "--dry-run",
            description =
                    "Show the plan and change nothing, not even the spec file. Exit codes are those"
                            + " of davit plan.")
    private boolean dryRun;

    @Mixin private DowntimeOption downtime = new DowntimeOption();

    @Mixin private StartOptions start = new StartOptions();

    @Override
    protected int run(Output out) {
        try (Connection connection = Connection.usual()) {
            return new Replacement(
                            connection,
                            out,
                            start,
                            file,
                            yes,
                            rotateCredentials,
                            downtime.isAllowed(),
                            dryRun)
                    .run(name, with);
        }
    }
}
