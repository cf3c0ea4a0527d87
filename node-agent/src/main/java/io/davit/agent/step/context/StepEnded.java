package io.davit.agent.step.context;

import com.google.protobuf.Duration;
import io.davit.proto.agent.v1.Blocked;
import io.davit.proto.agent.v1.Failed;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.Retry;
import java.util.List;

/** A step cannot go on: the outcome says what is to be done about it, and by whom. */
public final class StepEnded extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Outcome outcome;

    private final boolean refused;

    private StepEnded(String why, Outcome outcome) {
        this(why, outcome, false);
    }

    private StepEnded(String why, Outcome outcome, boolean refused) {
        super(why);
        this.refused = refused;
        this.outcome = outcome;
    }

    /** A person has to do something first. */
    public static StepEnded blocked(String why, String remedy) {
        return new StepEnded(
                why,
                Outcome.newBuilder()
                        .setBlocked(Blocked.newBuilder().setWhy(why).setRemedy(remedy))
                        .build());
    }

    public static StepEnded failed(String why) {
        return failed(why, List.of());
    }

    public static StepEnded failed(String why, List<String> logLines) {
        return failed(Failed.newBuilder().setWhy(why).addAllLogLines(logLines));
    }

    /** It fails whatever is so on the host: this agent does not accept such a step. */
    public static StepEnded refused(String why) {
        return new StepEnded(why, failed(why).outcome, true);
    }

    public boolean isRefused() {
        return refused;
    }

    /** The host is not what the plan was made on. */
    public static StepEnded stale(String why) {
        return failed(Failed.newBuilder().setWhy("the plan is out of date: " + why).setStale(true));
    }

    private static StepEnded failed(Failed.Builder failed) {
        return new StepEnded(failed.getWhy(), Outcome.newBuilder().setFailed(failed).build());
    }

    /** Worth another try soon, by itself. */
    public static StepEnded retry(java.time.Duration after, String why) {
        return new StepEnded(
                why,
                Outcome.newBuilder()
                        .setRetry(
                                Retry.newBuilder()
                                        .setAfter(
                                                Duration.newBuilder().setSeconds(after.toSeconds()))
                                        .setWhy(why))
                        .build());
    }

    public Outcome outcome() {
        return outcome;
    }
}
