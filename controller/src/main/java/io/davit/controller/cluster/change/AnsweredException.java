package io.davit.controller.cluster.change;

import io.davit.controller.plan.step.Blocker;
import java.util.List;

/** Ends a request before its last step: the answer is known. */
final class AnsweredException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient ClusterLifecycle.Answer answer;

    AnsweredException(ClusterLifecycle.Answer answer) {
        super(answer.toString(), null, false, false);
        this.answer = answer;
    }

    static AnsweredException refused(Blocker why) {
        return new AnsweredException(new ClusterLifecycle.Refused(List.of(why)));
    }

    ClusterLifecycle.Answer answer() {
        return answer;
    }
}
