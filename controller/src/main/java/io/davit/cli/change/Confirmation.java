package io.davit.cli.change;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.view.PlanText;
import io.davit.proto.operator.v1.Plan;
import java.io.Console;
import java.util.Optional;

/** Asks a person before hosts go, or change. */
public final class Confirmation {

    private Confirmation() {}

    /** Prints the impact and the warnings of a plan that was approved on the command line. */
    static void tell(Output out, Plan plan, boolean verbose) {
        if (!out.json()) {
            out.line(PlanText.notices(plan, verbose) + "\n");
        }
    }

    /**
     * Shows a plan and returns true if the user approves it, at the prompt or with {@code --yes}.
     *
     * @param word what a person types to approve
     * @param what they approve: "hosts reboot"
     */
    public static boolean ofPlan(
            Output out, Plan plan, boolean verbose, boolean yes, String word, String what) {
        if (yes) {
            tell(out, plan, verbose);
            return true;
        }
        return approved(
                out,
                PlanText.of(plan, verbose).stripTrailing(),
                word,
                "approval is required (" + what + ")",
                "review the plan above, then run the command again with --yes");
    }

    /**
     * Whether a change may begin by which hosts go, or something may break.
     *
     * @param word what a person types to approve
     * @param option that says so on the command line
     */
    static boolean ofChange(Output out, Plan plan, boolean verbose, String word, String option) {
        return approved(
                out,
                PlanText.of(plan, verbose).stripTrailing(),
                word,
                plan.getRemovalsCount() > 0
                        ? "approval is required to remove hosts or nodes"
                        : "approval is required because the change may break workloads or clients",
                "review the plan above, then run the command again with " + option);
    }

    /**
     * Shows what would happen, and asks the person at the terminal.
     *
     * @param word what a person types to approve
     * @param why it cannot go on when there is no person
     * @param remedy what to say on the command line instead
     */
    public static boolean approved(
            Output out, String shown, String word, String why, String remedy) {
        Optional<Console> person =
                out.json()
                        ? Optional.empty()
                        : Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (person.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED, "cannot continue: " + why + "\n" + shown, remedy);
        }
        out.line(shown);
        if (word.equals(person.get().readLine("Type %s to continue: ", word))) {
            return true;
        }
        out.line("Not approved; nothing was changed.");
        return false;
    }
}
