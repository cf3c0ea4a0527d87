package io.davit.controller.server.api;

import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.cluster.status.KnownCauses;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.security.access.Answers;
import io.davit.proto.operator.v1.Finding;
import java.util.List;
import java.util.Locale;

/** Findings as messages, each with what is known to be behind it. */
public final class WhyMessages {

    private final KnownCauses known;

    public WhyMessages(KnownCauses known) {
        this.known = known;
    }

    /** A step that runs or ended badly; its own remedy goes before what the table has. */
    public Finding step(StepRecord record) {

        var finding =
                Finding.newBuilder()
                        .setHost(record.step().host())
                        .setRole(record.step().role())
                        .setStep(record.step().id())
                        .setWhat(
                                "%s (%s)"
                                        .formatted(
                                                StepTitles.of(record.step()),
                                                record.state().name().toLowerCase(Locale.ROOT)))
                        .setError(record.detail())
                        .addAllLogLines(record.logLines());
        record.startedAt()
                .ifPresent(at -> {
                    finding.setSince(Answers.timestamp(at));
                    if (record.endedAt().isEmpty()) {
                        finding.setDeadline(Answers.timestamp(at.plus(record.step().deadline())));
                    }
                });
        explain(finding);
        if (!record.remedy().isEmpty()) {
            finding.setRemedy(record.remedy());
        }
        return finding.build();
    }

    /** A reason why an operation did not reach its end. */
    public Finding blocker(Blocker blocker) {
        var message = PlanMessages.blocker(blocker);
        var finding =
                Finding.newBuilder()
                        .setHost(message.getHost())
                        .setRole(message.getRole())
                        .setStep(message.getStep())
                        .setError(message.getCause());
        explain(finding);
        if (!message.getRemedy().isEmpty()) {
            finding.setRemedy(message.getRemedy());
        }
        return finding.build();
    }

    /** A role that is not ok. */
    public Finding role(RoleNotOk found, List<String> logLines) {
        var role = found.health();
        var finding =
                Finding.newBuilder()
                        .setHost(found.host())
                        .setRole(role.role().text())
                        .setWhat(role.serves() ? "waiting for a CNI" : "unhealthy")
                        .setProbe(role.probe())
                        .setError(role.text())
                        .setSeverity(found.severity().text())
                        .addAllLogLines(logLines);
        found.since().ifPresent(since -> finding.setSince(Answers.timestamp(since)));
        return explain(finding).build();
    }

    /** What is wrong beside the roles. */
    public Finding problem(io.davit.controller.cluster.status.Finding found) {
        var finding = StatusMessages.finding(found).toBuilder();
        known.of(found.said(), List.of()).ifPresent(it -> finding.setCause(it.cause()));
        return finding.build();
    }

    private Finding.Builder explain(Finding.Builder finding) {
        known.of(finding.getError(), finding.getLogLinesList())
                .ifPresent(it -> finding.setCause(it.cause()).setRemedy(it.remedy()));
        return finding;
    }
}
