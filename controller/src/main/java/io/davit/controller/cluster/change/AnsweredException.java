package io.davit.controller.cluster.change;

/** Ends a request before its last step: the answer is known. */
final class AnsweredException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient ClusterLifecycle.Answer answer;

    AnsweredException(ClusterLifecycle.Answer answer) {
        super(answer.toString(), null, false, false);
        this.answer = answer;
    }

    ClusterLifecycle.Answer answer() {
        return answer;
    }
}
