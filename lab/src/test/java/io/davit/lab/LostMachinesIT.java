package io.davit.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * The machine of each role loses its power for good and is replaced, under a client that asks every
 * 100 ms on a new connection.
 */
@Tag("long")
@Tag("real")
class LostMachinesIT {

    @Test
    void noMachineIsSpecial() throws Exception {
        try (var cluster = ExampleCluster.registered("it-lost", Example.HIGHLY_AVAILABLE)) {
            cluster.apply(cluster.spec()).ok();
            String holder =
                    cluster.outside
                            .holders(ScaledCluster.VIRTUAL_IP, List.of("e1", "e2"))
                            .getFirst();

            for (String host : List.of("s1", holder, "e3", "w1")) {
                dies(cluster, host, host.equals(holder));
                try (var client = Bystander.ofApi(cluster)) {
                    assertThat(
                                    cluster.davit(
                                                    "replace",
                                                    host,
                                                    "-f",
                                                    cluster.spec().toString(),
                                                    "--yes")
                                            .ok())
                            .contains("New hosts", "Unless its disk was erased, it still has");
                    client.noticedNothing(host + " is replaced");
                }
                assertThat(cluster.apply(cluster.spec()).out()).contains("Nothing to do");
                assertThat(cluster.kubectl("get", "nodes", "--no-headers").lines())
                        .hasSize(5)
                        .allMatch(line -> line.contains(" Ready "));
            }

            cluster.assertMembers(ExampleCluster.ETCD);
        }
    }

    /**
     * And an empty one is at its address. No new connection fails unless the virtual IP moves. What
     * had reached the machine ends with it: the client asks one thing at a time.
     */
    private static void dies(ExampleCluster cluster, String host, boolean holder) throws Exception {
        try (var client = Bystander.ofApi(cluster)) {
            await().until(() -> cluster.kubectl("get", "configmap", "notices").exitCode() == 0);
            cluster.lab.lab("kill", host).ok();
            double dead = System.currentTimeMillis() / 1e3;
            cluster.lab.lab("reset", host).ok();
            cluster.lab.tool("lab/stage", "agents", host).ok();
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> cluster.plan(cluster.spec(), "--replace", host).exitCode() == 2);
            JsonNode noticed = client.noticed(host + " dies");
            noticed.path("failures").forEach(System.out::println);
            if (!holder) {
                assertThat(noticed.path("failures"))
                        .as("it was dead at %.3f", dead)
                        .hasSizeLessThanOrEqualTo(1)
                        .allMatch(it -> Double.parseDouble(it.asString().split(" ", 2)[0]) < dead);
            }
            assertThat(noticed.path("lost")).as(noticed.toString()).isEmpty();
        }
    }
}
