package io.davit.controller.cluster.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.spec.HostReference;
import io.davit.controller.plan.step.Blocker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The plan checks the addresses, interfaces and files that the spec names. */
class HostReferencesTest {

    private static final String AUDIT =
            "server: {kube-apiserver-arg: [audit-policy-file=/etc/k3s/audit.yaml]}";

    private final ClusterBench bench = new ClusterBench();

    HostReferencesTest() throws IOException {}

    @AfterEach
    void close() {
        bench.close();
    }

    private static String with(String settings) {
        return Specs.SMALL.replace("v1.34.1+k3s1\n", "v1.34.1+k3s1\n    " + settings + "\n");
    }

    private List<Blocker> blockers(String yaml) throws InterruptedException {
        return bench.planned(yaml).plan().blockers();
    }

    private HostId at(String address) {
        return bench.fleet().hosts().stream()
                .filter(it -> it.peerAddress().equals(address))
                .findFirst()
                .orElseThrow()
                .hostId();
    }

    @Test
    void bothAddressesOfAHostBehindNatAreRefused() throws Exception {
        bench.fleet()
                .facts(
                        at("198.18.0.15"),
                        it -> Facts.with(it, Map.of("addresses", List.of("198.18.0.25"))));

        assertThat(blockers(Specs.SMALL))
                .singleElement()
                .satisfies(it ->
                        assertThat(it.cause())
                                .startsWith("hosts[w1].address: 198.18.0.15 is on none"))
                .extracting(Blocker::remedy)
                .isEqualTo(HostFacts.NAT_REMEDY);
        assertThat(blockers(Specs.SMALL.replace("198.18.0.15", "198.18.0.25")))
                .extracting(Blocker::remedy)
                .containsExactly(HostFacts.NAT_REMEDY);
    }

    @Test
    void anInterfaceMustExistOnEveryNode() throws Exception {
        assertThat(blockers(with("agent: {flannel-iface: eth0}"))).isEmpty();
        assertThat(blockers(with("agent: {flannel-iface: eth1}")))
                .allMatch(it -> it.cause().matches("k3s.agent.flannel-iface: \"eth1\" .* has eth0"))
                .extracting(Blocker::host)
                .containsExactly("s1", "w1", "w2");
    }

    @Test
    void aBindAddressMustBeOnTheHost() throws Exception {
        assertThat(blockers(with("agent: {kube-proxy-arg: [metrics-bind-address=0.0.0.0]}")))
                .isEmpty();
        assertThat(
                        blockers(
                                with(
                                        "agent: {kube-proxy-arg:"
                                                + " ['metrics-bind-address=198.18.0.14:10249']}")))
                .extracting(Blocker::host)
                .containsExactly("w1", "w2");
    }

    @Test
    void aMissingFileBlocksAStartAndOtherwiseWarns() throws Exception {
        bench.apply(with(AUDIT), bench.planned(with(AUDIT)));
        bench.idle();
        bench.fleet().withoutFile(at("198.18.0.14"), "/etc/k3s/audit.yaml");
        String cause =
                "k3s.server.kube-apiserver-arg: audit-policy-file: \"/etc/k3s/audit.yaml\" does not"
                        + " exist on this host";

        assertThat(blockers(with(AUDIT))).isEmpty();
        assertThat(bench.planned(with(AUDIT)).plan().warnings()).anyMatch(it -> it.contains(cause));
        assertThat(blockers(with(AUDIT.replace("]}", ", v=2]}"))))
                .extracting(Blocker::cause)
                .contains(cause);
    }

    @Test
    void outputsAndFilesThatK3sCreatesAreNotReferences() {
        var spec =
                Specs.read(
                                with(
                                        "server: {resolv-conf: /etc/k3s/resolv.conf,"
                                            + " kube-apiserver-arg:"
                                            + " [audit-log-path=/var/log/audit.log,"
                                            + " tls-cert-file=/etc/a.crt,"
                                            + " tls-cert-file=/var/lib/rancher/k3s/server/tls/a.crt],"
                                            + " kubelet-arg: [root-dir=/data/kubelet,"
                                            + " lock-file=/run/a.lock,"
                                            + " --config=/etc/k3s/kubelet.yaml]}"))
                        .cluster();

        assertThat(HostReference.of(spec, spec.host("s1").orElseThrow()))
                .extracting(HostReference::value)
                .containsExactlyInAnyOrder("/etc/k3s/resolv.conf", "/etc/k3s/kubelet.yaml");
        assertThat(HostReference.of(spec, spec.host("w1").orElseThrow())).isEmpty();
    }
}
