package io.davit.controller.plan.step;

import java.util.Map;

/**
 * That a cluster's data were taken from snapshots, and what the last one brought.
 *
 * @param times how often
 * @param revision that etcd had right after the last one; clients may have seen higher ones before
 * @param serverToken version of the server token with which k3s' bootstrap data opened then
 */
public record Restored(int times, long revision, int serverToken) {

    /** The data are the cluster's own from its first day on. */
    public static final Restored NEVER = new Restored(0, 0, 0);

    /**
     * What the units of k3s are told, so that those restart which run since before the last one;
     * nothing where there was none.
     */
    public Map<String, String> parameters() {
        return times == 0 ? Map.of() : Map.of("restores", "" + times);
    }

    /** What runs or ran with these parameters has not been started since the last one. */
    public boolean isNewTo(Map<String, String> unit) {
        return !unit.entrySet().containsAll(parameters().entrySet());
    }
}
