package io.davit.cli;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.view.PlanText;
import io.davit.proto.operator.v1.Plan;
import java.io.Console;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks a person before hosts go, or change. */
final class Confirmation {

    private Confirmation() {}

    /** Prints what is to be known also by somebody who is not asked. */
    static void tell(Output out, Plan plan) {
        String notices = PlanText.notices(plan);
        if (!notices.isEmpty() && !out.json()) {
            out.line(notices + "\n");
        }
    }

    /**
     * Whether a plan may be carried out that a person sees whole, unless they have said {@code
     * --yes}.
     *
     * @param word what a person types to approve
     * @param what they approve: "hosts reboot"
     */
    static boolean ofPlan(Output out, Plan plan, boolean yes, String word, String what) {
        if (yes) {
            tell(out, plan);
            return true;
        }
        return approved(
                out,
                PlanText.of(plan).stripTrailing(),
                word,
                "nobody has approved that " + what,
                "say --yes");
    }

    /**
     * Whether a change may begin by which hosts go, or something may break.
     *
     * @param word what a person types to approve
     * @param option that says so on the command line
     */
    static boolean ofChange(Output out, Plan plan, String word, String option) {
        return approved(
                out,
                Stream.of(PlanText.removals(plan), PlanText.concerns(plan))
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining("\n"))
                        .stripTrailing(),
                word,
                plan.getRemovalsCount() > 0
                        ? "nobody has approved what goes"
                        : "nobody has approved what may break",
                "look at it with davit plan, then say " + option);
    }

    /**
     * Shows what would happen, and asks the person at the terminal.
     *
     * @param word what a person types to approve
     * @param why it cannot go on when there is no person
     * @param remedy what to say on the command line instead
     */
    static boolean approved(Output out, String shown, String word, String why, String remedy) {
        Optional<Console> person =
                out.json()
                        ? Optional.empty()
                        : Optional.ofNullable(System.console()).filter(Console::isTerminal);
        if (person.isEmpty()) {
            throw new CliException(ExitCode.FAILED, "cannot go on: " + why + "\n" + shown, remedy);
        }
        out.line(shown);
        if (word.equals(person.get().readLine("Type %s to go on: ", word))) {
            return true;
        }
        out.line("Not approved; nothing was touched.");
        return false;
    }
}
