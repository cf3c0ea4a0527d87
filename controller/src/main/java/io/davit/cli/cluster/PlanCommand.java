package io.davit.cli.cluster;

import io.davit.cli.change.DowntimeOption;
import io.davit.cli.change.RemovalOptions;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.view.PlanText;
import io.davit.proto.operator.v1.PlanRequest;
import io.davit.proto.operator.v1.PlanResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows what apply would do; changes nothing anywhere. */
@Command(
        name = "plan",
        description =
                "Show what apply would change. The output first lists any downtime and data loss,"
                        + " and then the changes by role. Changes nothing.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit plan -f cluster.yaml",
            "  davit plan -f cluster.yaml --verbose",
            "  davit plan -f cluster.yaml -o json | jq .plan.steps"
        })
public final class PlanCommand extends OutputCommand {

    @Mixin private SpecOptions spec = new SpecOptions();

    @Mixin private DowntimeOption downtime = new DowntimeOption();

    @Mixin private RemovalOptions removal = new RemovalOptions();

    @Option(
            names = {"-v", "--verbose"},
            description = "Show every step with its reason and diff, and do not shorten tables.")
    private boolean verbose;

    @Override
    protected int run(Output out) {
        var request = request(spec, downtime, removal);
        return show(
                ControllerCall.controller(connection -> connection.clusters().plan(request)),
                out,
                verbose);
    }

    static PlanRequest request(SpecOptions spec, DowntimeOption downtime, RemovalOptions removal) {
        return PlanRequest.newBuilder()
                .setSpecYaml(spec.yaml())
                .setFileName(spec.fileName())
                .setAllowDowntime(downtime.isAllowed())
                .setForceDrain(removal.forceDrain())
                .setEraseVolumes(removal.eraseVolumes())
                .addAllUnreachable(removal.unreachable())
                .setRotateCredentials(spec.rotateCredentials())
                .setRotateAgentToken(spec.rotateAgentToken())
                .addAllReplace(spec.replace())
                .build();
    }

    /** Prints the plan and returns the exit code. */
    public static int show(PlanResponse answer, Output out, boolean verbose) {
        out.show(
                answer,
                () ->
                        out.line(
                                answer.getProblemsCount() > 0
                                        ? PlanText.problems(answer.getProblemsList())
                                                .stripTrailing()
                                        : PlanText.of(answer.getPlan(), verbose).stripTrailing()));
        if (answer.getProblemsCount() > 0 || answer.getPlan().getBlockersCount() > 0) {
            return ExitCode.FAILED;
        }
        boolean changes =
                answer.getPlan().getStepsCount() > 0 || answer.getPlan().getNewBindingsCount() > 0;
        if (!changes && answer.getPlan().getAwayCount() > 0) {
            return ExitCode.FAILED; // incomplete: nobody can say whether there is something to do
        }
        return changes ? ExitCode.CHANGES : ExitCode.OK;
    }
}
