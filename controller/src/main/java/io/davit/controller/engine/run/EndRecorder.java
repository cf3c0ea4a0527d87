package io.davit.controller.engine.run;

import io.davit.controller.engine.ports.Timer;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The end of something that ran, which has to be stored: else it runs for ever in the store. */
public final class EndRecorder {

    private static final Logger LOG = LoggerFactory.getLogger(EndRecorder.class);

    private static final Duration PAUSE = Duration.ofSeconds(5);

    private EndRecorder() {}

    /**
     * Stores it. Where the store is what fails (a full disk), it is asked again until it takes it,
     * or until this thread is interrupted: then it runs on at the next start of the controller.
     *
     * @param what ended, for the log
     * @param storing throws where the store does not take it
     */
    public static void store(String what, Timer timer, Runnable storing) {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                storing.run();
                return;
            } catch (RuntimeException e) {
                LOG.error("cannot store the result of {}; retrying", what, e);
            }
            try {
                timer.sleep(PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
