package io.davit.controller.fleet.session;

import io.davit.common.Names;
import io.davit.controller.fleet.health.HostHealth;
import io.davit.controller.fleet.health.ProbeState;
import io.davit.controller.fleet.health.WatchedProbe;
import io.davit.proto.agent.v1.HealthReport;
import io.davit.proto.agent.v1.WatchedRole;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Health reports as our own types, bounded and printable whatever a host sends. */
final class HealthFromWire {

    private static final int MOST_ROLES = 8;
    private static final int MOST_PROBES = 16;
    private static final int MOST_FILE_SYSTEMS = 16;
    private static final int MOST_CERTIFICATES = 64;

    private HealthFromWire() {}

    static HostHealth report(HealthReport message) {
        Map<String, List<WatchedProbe>> roles = new HashMap<>();
        for (WatchedRole role : message.getRolesList().stream().limit(MOST_ROLES).toList()) {
            roles.put(
                    Names.printable(role.getRole()),
                    role.getProbesList().stream()
                            .limit(MOST_PROBES)
                            .map(HealthFromWire::probe)
                            .toList());
        }
        return new HostHealth(
                roles,
                message.getFileSystemsList().stream()
                        .limit(MOST_FILE_SYSTEMS)
                        .map(it ->
                                new HostHealth.FileSystem(
                                        Names.printable(it.getDirectory()),
                                        it.getSizeBytes(),
                                        it.getFreeBytes()))
                        .toList(),
                message.getMemoryBytes(),
                message.getMemoryAvailableBytes(),
                message.getCertificatesList().stream()
                        .limit(MOST_CERTIFICATES)
                        .map(it ->
                                new HostHealth.CertificateLife(
                                        Names.printable(it.getRole()),
                                        Names.printable(it.getSlot()),
                                        ForeignTime.instant(it.getNotAfterMs())))
                        .toList());
    }

    private static WatchedProbe probe(io.davit.proto.agent.v1.WatchedProbe message) {
        return new WatchedProbe(
                Names.printable(message.getProbe()),
                switch (message.getState()) {
                    case PROBE_STATE_OK -> ProbeState.OK;
                    case PROBE_STATE_FAILED -> ProbeState.FAILED;
                    case PROBE_STATE_UNSPECIFIED, UNRECOGNIZED -> ProbeState.UNKNOWN;
                },
                ForeignTime.length(message.getSinceMs()),
                message.getFailures(),
                message.getLastError(),
                ForeignTime.length(message.getLastErrorMs()),
                ProbeFromWire.details(
                        FirstReleaseAgents.details(
                                message.getProbe(),
                                message.getDetails(),
                                message.getTextDetailsMap())));
    }
}
