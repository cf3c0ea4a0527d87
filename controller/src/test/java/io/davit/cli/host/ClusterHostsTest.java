package io.davit.cli.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.proto.operator.v1.Host;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterHostsTest {

    private final ClusterHosts hosts =
            new ClusterHosts(List.of(host("a", "w1"), host("b", "w1"), host("b", "w2")));

    private static Host host(String cluster, String name) {
        return Host.newBuilder().setCluster(cluster).setNameInCluster(name).build();
    }

    @Test
    void aNameMatchesInEveryClusterAndAFullNameInOne() {
        assertThat(hosts.named("w1", "repair"))
                .map(ClusterHosts::fullName)
                .containsExactly("a/w1", "b/w1");
        assertThat(hosts.named("b/w1", "repair"))
                .map(ClusterHosts::fullName)
                .containsExactly("b/w1");
    }

    @Test
    void anUnknownNameFailsWithTheCommandsAction() {
        assertThatThrownBy(() -> hosts.named("a/w2", "reboot"))
                .hasMessage("cannot reboot a/w2: no cluster has a host with this name");
    }
}
