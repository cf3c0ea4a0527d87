package io.davit.cli.change;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.view.PlanText;
import io.davit.proto.operator.v1.ChangeResponse;
import picocli.CommandLine.Option;

/** The option of changes that the controller starts only after it has returned their plan. */
public final class DryRunOption {

    @Option(
            names = "--dry-run",
            description = "Show the plan and change nothing. Exits with 2 if there are changes.")
    private boolean requested;

    public boolean isRequested() {
        return requested;
    }

    /** Prints the plan of an answer that needs approval, and returns the exit code. */
    public static int show(ChangeResponse answer, Output out, boolean verbose) {
        out.show(
                ClusterChange.withDeprecatedFields(answer),
                () -> out.line(PlanText.of(answer.getNeedsApproval(), verbose).stripTrailing()));
        return ExitCode.CHANGES;
    }
}
