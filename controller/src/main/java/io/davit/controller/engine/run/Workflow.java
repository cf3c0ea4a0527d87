package io.davit.controller.engine.run;

import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.operation.OperationRecord;
import java.time.Instant;

/** Observes and plans for a kind of operation, and runs each plan with a {@link GraphRun}. */
public interface Workflow {

    /**
     * Runs the operation until it ends or pauses, and returns the stored result.
     *
     * @param afterRestart the controller has just started, so hosts get time to reconnect
     */
    OperationRecord run(OperationFeed feed, Cancellation cancellation, boolean afterRestart)
            throws InterruptedException;

    /** Returns the record to store after {@link #run} has failed with an internal error. */
    OperationRecord aborted(OperationRecord operation, String cause, Instant now);
}
