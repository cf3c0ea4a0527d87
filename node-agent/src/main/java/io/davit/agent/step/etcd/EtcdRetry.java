package io.davit.agent.step.etcd;

import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import java.io.IOException;
import java.time.Duration;

/** Repeats a call to etcd, which rejects requests for a while during elections and changes. */
final class EtcdRetry {

    private static final Duration POLL = Duration.ofSeconds(1);

    /** One attempt. An {@link IOException} means that a later attempt may succeed. */
    interface Attempt<T> {
        T make() throws StepEnded, IOException, InterruptedException;
    }

    private EtcdRetry() {}

    /** Repeats the attempt until it succeeds, the step's deadline passes or it is cancelled. */
    static <T> T untilDeadline(StepContext work, String doing, Attempt<T> attempt)
            throws StepEnded, InterruptedException {
        String reported = "";
        while (true) {
            String why;
            try {
                return attempt.make();
            } catch (IOException e) {
                why = String.valueOf(e.getMessage());
            }
            if (work.overdue()) {
                throw StepEnded.failed("cannot %s: %s".formatted(doing, why));
            }
            work.endIfCancelled(why);
            if (!why.equals(reported)) {
                work.progress(why);
                reported = why;
            }
            work.pause(POLL);
        }
    }
}
