package io.davit.cli.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Timestamps;
import io.davit.cli.client.CliException;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.proto.operator.v1.Host;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SpareHostsTest {

    private static final HostSpec E2 = Specs.small().cluster().host("e2").orElseThrow();

    private final List<Host> hosts = new ArrayList<>();

    private Host spare(String id, String address) {
        return Host.newBuilder()
                .setHostId(id)
                .setHostname("vm-" + id)
                .setAddress(address)
                .setState("active")
                .setConnected(true)
                .setCluster("unassigned")
                .setEnrolledAt(Timestamps.fromSeconds(1000 - hosts.size()))
                .build();
    }

    private String found(String with) {
        return new SpareHosts(hosts, Specs.small().cluster()).forPlaceOf(E2, with).getHostId();
    }

    @Test
    void whoHasTheAddressComesFirstThenWhoWaitsLongest() {
        hosts.add(spare("aa01", "198.18.0.50"));
        hosts.add(spare("aa02", "198.18.0.51"));
        hosts.add(spare("aa03", "198.18.0.16")); // w2's machine, before its first apply
        assertThat(found("")).isEqualTo("aa02");
        hosts.add(spare("aa04", E2.address()));
        assertThat(found("")).isEqualTo("aa04");
        assertThat(found("aa01")).isEqualTo("aa01");
        assertThat(found("vm-aa01")).isEqualTo("aa01");
        assertThatThrownBy(() -> found("aa0"))
                .isInstanceOf(CliException.class)
                .hasMessage("cannot replace e2: 4 machines match \"aa0\"");
    }

    @Test
    void whoIsAwayOrTakenIsNotSpare() {
        hosts.add(spare("aa02", "198.18.0.51").toBuilder().setConnected(false).build());
        hosts.add(spare("aa03", "198.18.0.52").toBuilder().setCluster("small").build());
        hosts.add(spare("aa04", "198.18.0.53").toBuilder().setState("pending").build());
        assertThatThrownBy(() -> found(""))
                .isInstanceOf(CliException.class)
                .hasMessage(
                        "cannot replace e2: no spare machine is available (an enrolled machine that"
                                + " is in no cluster)");
        assertThatThrownBy(() -> found("aa03"))
                .hasMessage(
                        "cannot replace e2: machine aa03 is not a spare (state: active, agent:"
                                + " connected, cluster: small)");
    }
}
