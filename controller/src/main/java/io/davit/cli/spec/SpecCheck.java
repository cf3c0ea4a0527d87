package io.davit.cli.spec;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.view.PlanText;
import io.davit.common.K3sKeys;
import io.davit.controller.model.spec.OfflineVersions;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.server.api.PlanMessages;
import io.davit.proto.operator.v1.PlanResponse;

/**
 * Reads a spec as the controller would, without one. A class of its own: picocli looks at every
 * method of a command, and would load all this for each start of any command.
 */
final class SpecCheck {

    private SpecCheck() {}

    static int run(SpecFile file, Output out) {
        String shown = file.shown();
        var versions = new OfflineVersions();
        var read = new SpecReader(K3sKeys.standard()).read(file.readComplete(), versions);
        // the same JSON as that of davit plan, which reports the same problems
        var answer = PlanResponse.newBuilder();
        answer.addAllProblems(PlanMessages.problems(shown, read.problems()));
        out.show(
                answer.build(),
                () -> {
                    if (answer.getProblemsCount() > 0) {
                        out.line(PlanText.problems(answer.getProblemsList()).stripTrailing());
                        return;
                    }
                    out.line(shown + " is valid");
                    read.notes().warnings().forEach(warning -> out.line("warning: " + warning));
                    versions.notChecked().forEach(what -> out.line("not checked: " + what));
                    out.line("next: davit plan -f " + file.name());
                });
        return answer.getProblemsCount() > 0 ? ExitCode.FAILED : ExitCode.OK;
    }
}
