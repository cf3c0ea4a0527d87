package io.davit.controller.cluster.status;

import io.davit.common.ProbeDetails.LogLines;
import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;

/** Reads the log excerpt of the service whose probe failed. */
public final class ServiceLog {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private ServiceLog() {}

    /** Returns no lines if the host is offline. */
    public static List<String> read(Agents agents, ClusterReadings readings, RoleNotOk finding)
            throws InterruptedException {
        var host = readings.connected(finding.host());
        if (host.isEmpty()) {
            return List.of();
        }
        var role = finding.health();
        String probe =
                role.probe().equals(Watched.VIRTUAL_IP) ? Watched.KEEPALIVED_LOG : Watched.LOG;
        try {
            var reading =
                    agents.probe(host.get(), role.role().text(), ProbeCall.of(probe), TIMEOUT);
            return reading.details() instanceof LogLines log ? log.lines() : List.of();
        } catch (HostAwayException e) {
            return List.of();
        }
    }
}
