package io.davit.controller.fleet.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class WatchedTest {

    /** Names as they are on the wire; the agent's own test holds its profiles to this file. */
    private static final Path AGENTS = Path.of("../node-agent/src/test/resources/catalogue.txt");

    private static final String HOST = "host";

    /** The probes that agents run continuously, by role. */
    private static final Map<String, List<String>> BY_ROLE =
            Map.of(
                    Watched.ETCD, List.of(Watched.ETCD_HEALTH, Watched.ETCD_NUMBERS),
                    Watched.LOAD_BALANCER,
                            List.of(Watched.HAPROXY, Watched.BACKENDS, Watched.VIRTUAL_IP),
                    Watched.CONTROL_PLANE,
                            List.of(Watched.READYZ, Watched.KUBELET, Watched.WORKLOADS),
                    Watched.WORKER, List.of(Watched.KUBELET));

    /** The probes that the controller requests outside of plans, by role. */
    private static final Map<String, List<String>> ASKED =
            Map.of(
                    HOST,
                    List.of(Watched.ADDRESS_TAKEN),
                    Watched.ETCD,
                    List.of(Watched.LOG, Watched.MEMBER, Watched.LOCAL_DATA),
                    Watched.LOAD_BALANCER,
                    List.of(Watched.LOG),
                    Watched.CONTROL_PLANE,
                    List.of(
                            Watched.LOG,
                            Watched.NODE_STATES,
                            Watched.NODE_PAGE,
                            Watched.PERSISTENT_VOLUMES,
                            Watched.LOCAL_DATA,
                            Watched.READYZ,
                            Watched.REQUESTED_APIS,
                            Watched.WEBHOOKS,
                            Watched.PACKAGED_CHARTS,
                            Watched.HELD_PODS),
                    Watched.WORKER,
                    List.of(Watched.LOG, Watched.LOCAL_DATA));

    @Test
    void theNamesAreThoseOfTheAgentsProfiles() throws IOException {
        var here = new TreeSet<String>();
        BY_ROLE.forEach(
                (role, probes) -> probes.forEach(probe -> here.add(role + " watched " + probe)));
        ASKED.forEach(
                (role, probes) -> probes.forEach(probe -> here.add(role + " probe " + probe)));
        assertThat(Files.readAllLines(AGENTS)).containsAll(here);
    }
}
