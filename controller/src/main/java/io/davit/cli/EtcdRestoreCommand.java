package io.davit.cli;

import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.RestoreSnapshotRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Takes a cluster's data back to a snapshot. */
@Command(
        name = "restore",
        description = {
            "Takes a cluster back to a snapshot that the controller holds: all that was written to"
                    + " its API since is lost, and the API is away meanwhile. Shows the plan and"
                    + " asks first.",
            "The machines may be the same, or others that have taken their places (--replace)."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit etcd restore 20261123-160501-k7qm",
            "  davit etcd restore 20261123-160501-k7qm --yes --replace e1 --replace e2=192.0.2.22"
        })
final class EtcdRestoreCommand implements Callable<Integer> {

    @Parameters(paramLabel = "SNAPSHOT", description = "Its name; davit etcd snapshots lists them.")
    private String name = "";

    @Option(
            names = "--replace",
            paramLabel = "HOST[=ADDRESS]",
            description =
                    "The machine of this host is gone for good, and another one has its address, or"
                            + " this one: it takes the place. May be given more than once.")
    private List<String> replace = new ArrayList<>();

    @Option(
            names = "--off",
            paramLabel = "HOST",
            description =
                    "This server, or worker, is away, and its machine is switched off: restore"
                            + " without it. May be given more than once.")
    private List<String> off = new ArrayList<>();

    @Option(
            names = "--with-versions",
            description =
                    "K3s and etcd go back, too, to the versions that they had when it was taken:"
                            + " the way back from an upgrade.")
    private boolean withVersions;

    @Option(
            names = "--yes",
            description =
                    "Do not ask. Needed where there is no terminal to type the cluster's name at.")
    private boolean yes;

    @Mixin private OutputOptions output = new OutputOptions();

    @Mixin private StartOptions start = new StartOptions();

    @Override
    public Integer call() {
        try (Connection connection = Connection.usual()) {
            return restore(connection);
        }
    }

    private int restore(Connection controller) {
        Output out = output.out();
        var answer = ask(controller, "");
        if (answer.hasNeedsApproval()) {
            Plan plan = answer.getNeedsApproval();
            if (!Confirmation.ofPlan(out, plan, yes, plan.getCluster(), "data are lost")) {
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
