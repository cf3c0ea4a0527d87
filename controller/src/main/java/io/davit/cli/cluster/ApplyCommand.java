package io.davit.cli.cluster;

import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.DowntimeOption;
import io.davit.cli.change.RemovalOptions;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.Connection;
import io.davit.cli.common.OutputOptions;
import io.davit.proto.operator.v1.ApplyRequest;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Makes it so, and shows how it goes. */
@Command(
        name = "apply",
        description =
                "Create or update a cluster to match its spec. Shows the progress."
                        + " Ctrl-C detaches; the operation continues on the controller.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit apply -f cluster.yaml",
            "  davit apply -f cluster.yaml --dry-run",
            "  davit apply -f cluster.yaml -y --timeout 20m",
            "  davit apply -f cluster.yaml --detach",
            "  davit apply -f cluster.yaml --yes --unreachable worker-3",
            "  davit apply -f cluster.yaml --replace worker-2"
        })
public final class ApplyCommand implements Callable<Integer> {

    @Mixin private SpecOptions spec = new SpecOptions();

    @Mixin private DowntimeOption downtime = new DowntimeOption();

    @Option(
            names = "--plan-digest",
            paramLabel = "DIGEST",
            description =
                    "Apply only if the plan still has this digest, as printed by `davit plan -o"
                            + " json`.")
    private String planDigest = "";

    @Option(
            names = "--dry-run",
            description =
                    "Show the plan and change nothing. The output and the exit codes are those of"
                            + " `davit plan`: 2 means that there are changes.")
    private boolean dryRun;

    @Mixin private RemovalOptions removal = new RemovalOptions();

    @Mixin private OutputOptions output = new OutputOptions();

    @Mixin private StartOptions start = new StartOptions();

    @Override
    public Integer call() {
        try (Connection connection = Connection.usual()) {
            return apply(connection);
        }
    }

    int apply(Connection controller) {
        if (dryRun) {
            var plan = PlanCommand.request(spec, downtime, removal);
            return PlanCommand.show(
                    controller.ask(c -> c.clusters().plan(plan)), output.out(), start.verbose());
        }
        var request =
                ApplyRequest.newBuilder()
                        .setSpecYaml(spec.yaml())
                        .setFileName(spec.fileName())
                        .setAllowDowntime(downtime.isAllowed())
                        .setForceDrain(removal.forceDrain())
                        .setEraseVolumes(removal.eraseVolumes())
                        .addAllUnreachable(removal.unreachable())
                        .setRotateCredentials(spec.rotateCredentials())
                        .setRotateAgentToken(spec.rotateAgentToken())
                        .addAllReplace(spec.replace())
                        .setIdempotencyKey(UUID.randomUUID().toString())
                        .build();
        return new ClusterChange(controller, output.out(), start, removal.yes(), "yes", "--yes")
                .make((digest, removals) ->
                        controller.ask(c ->
                                c.clusters()
                                        .apply(
                                                request.toBuilder()
                                                        .setPlanDigest(
                                                                digest.isEmpty()
                                                                        ? planDigest
                                                                        : digest)
                                                        .addAllRemovals(removals)
                                                        .build())));
    }
}
