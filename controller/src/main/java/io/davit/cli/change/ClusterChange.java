package io.davit.cli.change;

import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.view.PlanText;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.Removal;
import java.util.List;

/**
 * A change of a cluster, from asking for it to its end: a person approves the hosts that leave and
 * what may break, and sees the operation or why there is none.
 *
 * @param approved all that was approved on the command line
 * @param word what a person types to approve them
 * @param option that approves them on the command line
 */
public record ClusterChange(
        Connection controller,
        Output out,
        StartOptions start,
        boolean approved,
        String word,
        String option) {

    /** Asks the controller once. */
    @FunctionalInterface
    public interface Call {

        /**
         * @param planDigest of the plan that a person saw; empty: none yet
         * @param removals ids of the hosts whose removal is approved
         */
        ChangeResponse ask(String planDigest, List<String> removals);
    }

    /** Returns the exit code. */
    public int make(Call call) {
        var answer = call.ask("", List.of());
        if (answer.hasNeedsApproval()) {
            Plan plan = answer.getNeedsApproval();
            if (approved) {
                Confirmation.tell(out, plan, start.verbose());
            } else if (!Confirmation.ofChange(out, plan, start.verbose(), word, option)) {
                return ExitCode.FAILED;
            }
            var removals = plan.getRemovalsList().stream().map(Removal::getHostId).toList();
            answer = call.ask(plan.getDigest(), removals);
        }
        return show(answer);
    }

    /** Follows the operation, or says why there is none; the exit code. */
    public int show(ChangeResponse received) {
        ChangeResponse answer = withDeprecatedFields(received);
        return switch (answer.getAnswerCase()) {
            case OPERATION_ID -> start.follow(answer.getOperationId(), answer, controller, out);
            case NOTHING_TO_DO -> {
                Plan plan = answer.getNothingToDo();
                out.show(
                        answer,
                        () -> {
                            out.line(PlanText.of(plan, start.verbose()).stripTrailing());
                            if (plan.getOwnCni()) {
                                NextSteps.tell(out, controller, plan.getCluster());
                            }
                        });
                yield ExitCode.OK;
            }
            case NEEDS_APPROVAL ->
                    failed(
                            answer,
                            "The list of hosts to remove is no longer the one that you approved, so"
                                + " nothing was changed. Run the command again to review them.\n"
                                    + PlanText.removals(answer.getNeedsApproval()));
            case REFUSED -> failed(answer, PlanText.refused(answer.getRefused().getWhyList()));
            case INVALID ->
                    failed(answer, PlanText.problems(answer.getInvalid().getProblemsList()));
            case ANSWER_NOT_SET -> throw new IllegalStateException("the controller did not answer");
        };
    }

    /** Adds the fields that scripts for release 6719f907 read from the JSON output. */
    public static ChangeResponse withDeprecatedFields(ChangeResponse answer) {
        var both = answer.toBuilder().addAllProblems(answer.getInvalid().getProblemsList());
        if (answer.hasNothingToDo()) {
            both.setPlan(answer.getNothingToDo());
        } else if (answer.hasNeedsApproval()) {
            both.setPlan(answer.getNeedsApproval());
        }
        return both.build();
    }

    private int failed(ChangeResponse answer, String text) {
        out.show(answer, () -> out.line(text.stripTrailing()));
        return ExitCode.FAILED;
    }
}
