package io.davit.controller.server.startup;

import io.davit.common.HostId;
import io.davit.controller.fleet.health.HealthReports.Reported;
import io.davit.controller.fleet.session.AgentBuilds.RunningAgent;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.security.pki.ControllerCertificate;
import io.davit.controller.server.metrics.ClusterSource;
import io.davit.controller.server.metrics.FleetView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** What monitoring sees of a running controller. */
final class MonitoredFleet implements FleetView {

    private final Foundation base;
    private final ClusterSource clusters;
    private final ControllerCertificate certificate;
    private final Supplier<Map<String, Integer>> refusedConnections;

    /**
     * @param refusedConnections since the start, by port
     */
    MonitoredFleet(
            Foundation base,
            ClusterSource clusters,
            ControllerCertificate certificate,
            Supplier<Map<String, Integer>> refusedConnections) {
        this.base = base;
        this.clusters = clusters;
        this.certificate = certificate;
        this.refusedConnections = refusedConnections;
    }

    @Override
    public ClusterSource clusters() {
        return clusters;
    }

    @Override
    public List<ObservedHost> hosts() {
        return base.agents().hosts();
    }

    @Override
    public Optional<Reported> report(HostId host) {
        return base.agents().health().find(host);
    }

    @Override
    public Optional<String> agentVersion(HostId host) {
        return base.agents()
                .agent(host)
                .map(RunningAgent::version)
                .filter(version -> !version.isEmpty());
    }

    @Override
    public Controller controller() {
        return new Controller(
                Version.current(),
                base.epoch().number(),
                certificate.shown().leaf().getNotAfter().toInstant(),
                refusedConnections.get());
    }
}
