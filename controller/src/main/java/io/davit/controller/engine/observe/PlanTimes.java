package io.davit.controller.engine.observe;

import java.time.Duration;

/** Receives the duration of each plan, for monitoring. */
public interface PlanTimes {

    /**
     * Records one plan.
     *
     * @param observing the time to collect the planner's input from hosts, probes and catalogs
     * @param computing the time in the pure planner
     */
    void planned(Duration observing, Duration computing);
}
