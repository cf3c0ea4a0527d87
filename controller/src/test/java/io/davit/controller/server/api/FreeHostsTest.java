package io.davit.controller.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.cluster.change.ClusterBench;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.proto.operator.v1.Finding;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FreeHostsTest {

    private static final HostId ID = new HostId("3f9a01c2000000000000000000000000");

    private ClusterBench bench;
    private FreeHosts free;

    @BeforeEach
    void lay() throws Exception {
        bench = new ClusterBench();
        free = new FreeHosts(bench.hosts(), bench.fleet());
    }

    @AfterEach
    void close() {
        bench.close();
    }

    private static HostRecord host(HostId id, HostState state) {
        return ClusterBench.host(id, state, "vm7");
    }

    private void put(HostRecord host) {
        bench.changes.make(
                new Change(Actor.controller(), "test", "host", ""),
                transaction -> {
                    transaction.put(HostRecord.TABLE, host.id(), host);
                    return host;
                });
    }

    private Finding finding(String subject) {
        return free.of(subject, _ -> true).orElseThrow().getFindings(0);
    }

    @Test
    void oneThatWaitsForAPersonIsToldWithItsWords() {
        put(host(ID, HostState.PENDING));

        assertThat(free.of("3f9a01", _ -> true).orElseThrow().getSummary())
                .isEqualTo("host vm7 (3f9a01c20000) is not in a cluster");
        assertThat(finding("vm7").getWhat()).isEqualTo("3f9a01c20000 is pending");
        assertThat(finding("vm7").getRemedy())
                .contains("able baker")
                .endsWith("`davit hosts approve 3f9a01c20000`");
    }

    @Test
    void oneThatIsFreeIsToldAsAway() {
        put(host(ID, HostState.ACTIVE));

        assertThat(finding("vm7").getError()).isEqualTo("the host's agent is offline");
    }

    @Test
    void oneThatWasGivenUpIsToldWithItsCluster() {
        var host = host(ID, HostState.ACTIVE);
        bench.changes.make(
                new Change(Actor.controller(), "test", "host", ""),
                transaction -> {
                    Retirement.begin(transaction, host, new HostBinding("small", "w2"), true);
                    return host;
                });

        assertThat(finding("vm7").getError())
                .isEqualTo(
                        "the host was force-removed from cluster small, where it was named w2; it"
                            + " has not reconnected since, and may still be running that cluster's"
                            + " services");
        assertThat(finding("vm7").getRemedy()).startsWith("`davit hosts remove 3f9a01c20000` ");
    }

    @Test
    void severalOfOneNameAreTold() {
        put(host(ID, HostState.BANNED));
        put(host(new HostId("4f9a01c2000000000000000000000000"), HostState.ACTIVE));

        assertThat(free.of("vm7", _ -> true).orElseThrow().getFindingsCount()).isEqualTo(2);
        assertThat(free.of("4f9a01", _ -> true).orElseThrow().getFindingsCount()).isOne();
    }

    @Test
    void oneInAClusterIsNotFree() {
        put(host(ID, HostState.ACTIVE));
        bench.changes.make(
                new Change(Actor.controller(), "test", "host", ""),
                transaction -> {
                    transaction.put(HostBinding.TABLE, ID.value(), new HostBinding("small", "w2"));
                    return ID;
                });

        assertThat(free.of("vm7", _ -> true)).isEmpty();
        assertThat(free.subjects(_ -> true)).isEmpty();
    }
}
