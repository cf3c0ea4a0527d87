package io.davit.cli.etcd;

import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.Confirmation;
import io.davit.cli.change.DryRunOption;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.RestoreSnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a cluster's data back to a snapshot. */
@Command(
        name = "restore",
        description = {
            "Restore a cluster's data from a snapshot.",
            "All changes made through the Kubernetes API since the snapshot are lost, and the API"
                + " is unavailable during the restore. Shows the plan and asks for confirmation.",
            "You can restore onto the same machines, or onto replacements with --replace."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit etcd restore 20261123-160501-k7qm",
            "  davit etcd restore 20261123-160501-k7qm --yes --replace e1 --replace e2=192.0.2.22"
        })
final class EtcdRestoreCommand extends OutputCommand {

    @Parameters(
            paramLabel = "SNAPSHOT",
            description = "The snapshot's name, from davit etcd snapshots.")
    private String name = "";

    @Option(
            names = "--replace",
            paramLabel = "HOST[=ADDRESS]",
            description =
                    "Replace this permanently lost host with a new machine. The new machine is at"
                            + " ADDRESS if you give one, and otherwise at the old address. Can be"
                            + " repeated.")
    private List<String> replace = new ArrayList<>();

    @Option(
            names = {"--unreachable", "--off"},
            paramLabel = "HOST",
            description =
                    "Restore without this offline server or worker. Its machine must be powered"
                            + " off, not only disconnected. Can be repeated.")
    private List<String> off = new ArrayList<>();

    @Option(
            names = "--with-versions",
            description =
                    "Also roll back K3s and etcd to their versions at the time of the snapshot. Use"
                            + " this to undo an upgrade.")
    private boolean withVersions;

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation. Required without a terminal.")
    private boolean yes;

    @Mixin private DryRunOption dryRun = new DryRunOption();

    @Mixin private StartOptions start = new StartOptions();

    @Override
    protected int run(Output out) {
        try (Connection connection = Connection.usual()) {
            return restore(out, connection);
        }
    }

    private int restore(Output out, Connection controller) {
        var answer = ask(controller, "");
        if (answer.hasNeedsApproval()) {
            if (dryRun.isRequested()) {
                return DryRunOption.show(answer, out, start.verbose());
            }
            Plan plan = answer.getNeedsApproval();
            if (!Confirmation.ofPlan(
                    out,
                    plan,
                    start.verbose(),
                    yes,
                    plan.getCluster(),
                    "the restore discards newer data (all changes since the snapshot)")) {
                return ExitCode.FAILED;
            }
            answer = ask(controller, plan.getDigest());
        }
        return new ClusterChange(controller, out, start, yes, "", "").show(answer);
    }

    private ChangeResponse ask(Connection controller, String planDigest) {
        return controller.ask(c ->
                c.snapshots()
                        .restore(
                                RestoreSnapshotRequest.newBuilder()
                                        .setName(name)
                                        .setPlanDigest(planDigest)
                                        .addAllReplace(replace)
                                        .addAllOff(off)
                                        .setWithVersions(withVersions)
                                        .build()));
    }
}
