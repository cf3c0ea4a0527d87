package io.davit.agent.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.FakeHost;
import io.davit.agent.system.Finished;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProbesTest {

    @TempDir Path directory;
    private FakeHost host;
    private Probes probes;

    @BeforeEach
    void open() throws IOException {
        host = new FakeHost(directory);
        probes = new Probes(Catalogue.compiledIn(), host.system());
    }

    private ProbeReading read(String role, String probe, Map<String, String> arguments)
            throws InterruptedException {
        return probes.read(
                role,
                ProbeCall.newBuilder().setProbe(probe).putAllArgs(arguments).build(),
                Duration.ofSeconds(5));
    }

    private void etcdctl(String command, String json) {
        host.processes()
                .when(
                        argv ->
                                argv.getFirst().equals("/usr/local/bin/etcdctl")
                                        && argv.contains(command),
                        argv -> new Finished(0, json, ""));
    }

    @Test
    void anAddressIsTakenWhereAnybodyAnswers() throws Exception {
        var printer = Map.of("address", "198.18.0.90");
        assertThat(read("host", "address-taken", printer).error())
                .isEqualTo("no host responds at 198.18.0.90");
        host.network().stranger("198.18.0.90");
        assertThat(read("host", "address-taken", printer).ok()).isTrue();
    }

    @Test
    void aMemberTellsItsIdsInHexAsEtcdctlPrintsThem() throws Exception {
        host.write("/etc/etcd/etcd.yaml", "advertise-client-urls: \"https://198.18.0.11:2379\"\n");
        etcdctl(
                "status",
                """
                [{"Endpoint":"https://198.18.0.11:2379","Status":{"header":{"cluster_id":1,
                "member_id":15602266747374959584,"revision":1,"raft_term":2},"version":"3.4.23",
                "dbSize":20480,"leader":15602266747374959584,"raftIndex":9,"raftTerm":2}}]
                """);
        etcdctl(
                "list",
                """
                {"members":[{"ID":15602266747374959584,"name":"a","peerURLs":["https://p:2380"],
                "clientURLs":["https://198.18.0.11:2379"]},
                {"ID":7,"peerURLs":["https://q:2380"],"isLearner":true}]}
                """);
        etcdctl("get", "{\"kvs\":[]}");

        ProbeReading reading = read("etcd", "member", Map.of());

        assertThat(reading.error()).isEmpty();
        assertThat(reading.details())
                .isEqualTo(
                        new ProbeDetails.EtcdMember(
                                "d88662f1402c7be0",
                                "d88662f1402c7be0",
                                false,
                                9,
                                20480,
                                true,
                                List.of(
                                        new ProbeDetails.ListedMember(
                                                "d88662f1402c7be0", "a", false),
                                        new ProbeDetails.ListedMember("7", "", true)),
                                ""));
        var etcd = new Etcd(host.system().files(), host.system().processes());
        assertThat(etcd.status(etcd.ownEndpoint(), Duration.ofSeconds(5)))
                .isEqualTo(
                        new Etcd.Status(
                                "d88662f1402c7be0",
                                "d88662f1402c7be0",
                                false,
                                9,
                                "3.4.23",
                                20480,
                                1,
                                "",
                                ""));
        assertThat(etcd.members(etcd.ownEndpoint(), Duration.ofSeconds(5)))
                .isEqualTo(
                        List.of(
                                new Etcd.Member(
                                        "d88662f1402c7be0",
                                        "a",
                                        "https://p:2380",
                                        "https://198.18.0.11:2379",
                                        false),
                                new Etcd.Member("7", "", "https://q:2380", "", true)));
        assertThat(read("etcd", "bootstrap-key", Map.of()).error())
                .isEqualTo("etcd has no key /bootstrap/…");
        etcdctl("get", "{\"kvs\":[{\"key\":\"L2Jvb3RzdHJhcC94\"}],\"count\":1}");
        assertThat(read("etcd", "bootstrap-key", Map.of()).ok()).isTrue();
    }

    @Test
    void etcdctlsErrorIsTakenOutOfItsLogLine() throws Exception {
        host.write("/etc/etcd/etcd.yaml", "advertise-client-urls: \"https://198.18.0.11:2379\"\n");
        host.processes()
                .when(
                        argv -> argv.contains("get"),
                        argv ->
                                new Finished(
                                        1,
                                        "",
                                        "{\"level\":\"warn\",\"error\":\"deadline exceeded\"}\n"));
        assertThat(read("etcd", "bootstrap-key", Map.of()).error()).isEqualTo("deadline exceeded");
    }

    @Test
    void aNodeIsRegisteredBeforeItIsReady() throws Exception {
        host.kubeApi()
                .answer(
                        "GET /api/v1/nodes/w1",
                        200,
                        """
                        {"metadata":{"uid":"u-1"},"status":{"nodeInfo":
                        {"kubeletVersion":"v1.34.1+k3s1","bootID":"b-2"},"conditions":[
                        {"type":"MemoryPressure","status":"False"},
                        {"type":"Ready","status":"False","reason":"KubeletNotReady",
                        "message":"cni plugin not initialized"}]}}
                        """);
        var name = Map.of("name", "w1");

        ProbeReading registered = read("control-plane", "node-registered", name);
        ProbeReading ready = read("control-plane", "node-ready", name);

        assertThat(registered.ok()).isTrue();
        assertThat(read("control-plane", "node-version", at("v1.34.1+k3s1")).ok()).isTrue();
        assertThat(read("control-plane", "node-version", at("v1.34.2+k3s1")).error())
                .isEqualTo("node w1 still runs v1.34.1+k3s1");
        assertThat(read("control-plane", "node-booted", Map.of("name", "w1", "before", "b-1")).ok())
                .isTrue();
        assertThat(read("control-plane", "node-booted", Map.of("name", "w1", "before", "b-2")).ok())
                .isFalse();
        assertThat(ready.ok()).isFalse();
        assertThat(ready.error()).isEqualTo("node w1 is not ready: cni plugin not initialized");
        assertThat(ready.details())
                .isEqualTo(
                        new ProbeDetails.Node(
                                "u-1",
                                "v1.34.1+k3s1",
                                new NodeReady(
                                        "False", "KubeletNotReady", "cni plugin not initialized")));
    }

    private static Map<String, String> at(String version) {
        return Map.of("name", "w1", "version", version);
    }

    @Test
    void aServerThatIsNotReadyNamesItsFailingChecks() throws Exception {
        host.kubeApi()
                .answer(
                        "GET /readyz?verbose",
                        500,
                        """
                        [+]ping ok
                        [-]etcd failed: reason withheld
                        [-]poststarthook/rbac/bootstrap-roles failed: not finished
                        readyz check failed
                        """);
        assertThat(read("control-plane", "readyz", Map.of()).error())
                .isEqualTo(
                        "GET /readyz answered 500: etcd failed,"
                                + " poststarthook/rbac/bootstrap-roles failed: not finished");
        host.kubeApi().answer("GET /readyz?verbose", 401, "{\"message\":\"Unauthorized\"}");
        assertThat(read("control-plane", "readyz", Map.of()).error())
                .isEqualTo("GET /readyz answered 401: Unauthorized");
        host.kubeApi().answer("GET /readyz?verbose", 503, "starting");
        assertThat(read("control-plane", "readyz", Map.of()).error())
                .isEqualTo("GET /readyz answered 503: starting");
        host.kubeApi().answer("GET /readyz?verbose", 200, "[+]ping ok\nreadyz check passed\n");
        assertThat(read("control-plane", "readyz", Map.of()).ok()).isTrue();
    }

    @Test
    void unknownProbesAndBadArgumentsAreReadingsToo() throws Exception {
        assertThat(read("etcd", "nothing", Map.of()).error())
                .isEqualTo("role etcd has no probe \"nothing\"");
        assertThat(read("host", "reaches", Map.of("address", "198.18.0.12")).error())
                .isEqualTo("expected the arguments [address, port]");
        assertThat(read("control-plane", "node-ready", Map.of("name", "--kubeconfig=/x")).error())
                .isEqualTo("argument name has the invalid value \"--kubeconfig=/x\"");
        assertThat(host.processes().ran()).isEmpty();
    }

    @Test
    void aHostThatNothingIsHeardFromMayBeBehindAFirewall() throws Exception {
        host.network().cut("198.18.0.12");
        var there = Map.of("address", "198.18.0.12", "port", "2380");
        assertThat(read("host", "reaches", there).error())
                .isEqualTo("connect timed out: firewall?");
        host.network().heal("198.18.0.12");
        assertThat(read("host", "reaches", there).ok()).isTrue();
    }
}
