package io.davit.cli.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.ListHostsResponse;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class HostListTest {

    private static final String ID = "0123456789abcdef0123";

    private static String listed(String... options) {
        var list = new HostList();
        var out = new StringWriter();
        new CommandLine(list).setOut(new PrintWriter(out)).parseArgs(options);
        list.show(
                ListHostsResponse.newBuilder()
                        .addHosts(
                                Host.newBuilder().setHostId(ID).setCluster("prod").setOs("debian"))
                        .addHosts(Host.newBuilder().setHostname("spare").setCluster("unassigned"))
                        .build());
        return out.toString();
    }

    @Test
    void wideOutputAddsColumnsAndTheFullId() {
        assertThat(listed()).contains("offline").doesNotContain(ID, "debian");
        assertThat(listed("-o", "wide")).contains(ID, "AGENT", "debian");
    }

    @Test
    void theClusterFilterAppliesToEveryFormat() {
        assertThat(listed("--cluster", "prod")).contains("prod").doesNotContain("spare");
        assertThat(listed("--cluster", "unassigned", "-o", "json"))
                .contains("spare")
                .doesNotContain(ID);
    }

    @Test
    void aRetiredHostIsNoSpareAndIsNeverSeenInTheFuture() {
        var list = new HostList();
        var out = new StringWriter();
        new CommandLine(list).setOut(new PrintWriter(out)).parseArgs();
        var host = Host.newBuilder().setState("retired (wiped)").setCluster("unassigned");
        host.getLastSeenBuilder().setSeconds(Instant.now().getEpochSecond() + 60);

        list.show(ListHostsResponse.newBuilder().addHosts(host).build());

        assertThat(out.toString()).contains(" 0s ago").doesNotContain("unassigned");
    }
}
