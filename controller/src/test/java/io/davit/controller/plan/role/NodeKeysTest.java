package io.davit.controller.plan.role;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ConfigYaml;
import io.davit.controller.Bench;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.step.AgentWork.WriteFile;
import io.davit.controller.plan.step.Effect;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What nodes get of k3s' keys, from the spec and from what their agents see. */
class NodeKeysTest {

    private static final String SERVER = "s1/control-plane/file.control-plane.config";
    private static final String WORKER = "w1/worker/file.worker.config";

    private static Bench bench(String k3s) {
        return new Bench(
                Specs.read(Specs.SMALL.replace("    version: v1.34.1+k3s1\n", k3s.indent(4))), 42);
    }

    private static Map<String, Object> file(Bench bench, String stepId) {
        var plan = bench.plan();
        assertThat(plan.blockers()).isEmpty();
        var step = plan.steps().stream().filter(s -> s.id().equals(stepId)).findFirst();
        var content = ((WriteFile) step.orElseThrow().work()).content();
        return ConfigYaml.parse(((Content.Literal) content.parts().getFirst()).text());
    }

    @Test
    void serversGetTheListsOfEveryNodeAndTheirOwn() {
        var bench =
                bench(
                        """
                        version: v1.34.1+k3s1
                        agent:
                          kubelet-arg: [max-pods=200, fail-cgroupv1=false]
                          kube-proxy-arg: proxy-mode=nftables
                          snapshotter: native
                        server:
                          kubelet-arg: [v=2, max-pods=50]
                          kube-proxy-arg: v=2
                          snapshotter: overlayfs
                        """);

        assertThat(file(bench, SERVER))
                .containsEntry(
                        "kubelet-arg",
                        List.of("max-pods=200", "fail-cgroupv1=false", "v=2", "max-pods=50"))
                .containsEntry("kube-proxy-arg", List.of("proxy-mode=nftables", "v=2"))
                .containsEntry("snapshotter", "overlayfs");
        assertThat(file(bench, WORKER))
                .containsEntry("kubelet-arg", List.of("max-pods=200", "fail-cgroupv1=false"))
                .containsEntry("kube-proxy-arg", List.of("proxy-mode=nftables"))
                .containsEntry("snapshotter", "native");
    }

    /** The example of docs.k3s.io/installation/configuration, and that of the hardening guide. */
    @Test
    void whatK3sDocumentsIsTakenAsItStandsThere() {
        var bench =
                bench(
                        """
                        version: v1.34.1+k3s1
                        server:
                          write-kubeconfig-mode: "0644"
                          tls-san:
                            - "foo.local"
                          secrets-encryption: true
                          kube-apiserver-arg:
                            - "enable-admission-plugins=NodeRestriction,EventRateLimit"
                            - 'audit-log-path=/var/lib/rancher/k3s/server/logs/audit.log'
                            - 'audit-log-maxage=30'
                          kube-controller-manager-arg:
                            - 'terminated-pod-gc-threshold=100'
                          kubelet-arg: "--max-pods=200"
                        """);

        assertThat(file(bench, SERVER))
                .containsEntry("write-kubeconfig-mode", "0644")
                .containsEntry("tls-san", List.of("198.18.0.14", "foo.local"))
                .containsEntry("secrets-encryption", true)
                .containsEntry("kubelet-arg", List.of("--max-pods=200"))
                .containsEntry(
                        "kube-apiserver-arg",
                        List.of(
                                "enable-admission-plugins=NodeRestriction,EventRateLimit",
                                "audit-log-path=/var/lib/rancher/k3s/server/logs/audit.log",
                                "audit-log-maxage=30"));
    }

    @Test
    void flannelIsOnTheInterfaceThatHasTheHostsAddress() {
        var bench = bench("version: v1.34.1+k3s1\n");
        bench.fleet.facts(bench.id("w1"), f -> with(f, "nat0 10.0.2.15", "ens19 198.18.0.15"));
        bench.fleet.facts(bench.id("w2"), f -> with(f, "ens3 10.0.0.5"));

        assertThat(file(bench, SERVER)).containsEntry("flannel-iface", "eth0");
        assertThat(file(bench, WORKER)).containsEntry("flannel-iface", "ens19");
        assertThat(file(bench, WORKER.replace("w1", "w2"))).doesNotContainKey("flannel-iface");

        var own = bench("version: v1.34.1+k3s1\nagent: {flannel-iface: wg0}\n");
        for (var host : own.spec.cluster().hosts()) {
            own.fleet.facts(
                    own.id(host.name()), f -> with(f, "eth0 " + host.address(), "wg0 10.0.0.5"));
        }
        assertThat(file(own, SERVER)).containsEntry("flannel-iface", "wg0");
        assertThat(file(own, WORKER)).containsEntry("flannel-iface", "wg0");
    }

    @Test
    void anAddressThatIsNotTheFirstOfItsInterfaceIsNotFlannelsAndThePlanSaysSo() {
        var bench = bench("version: v1.34.1+k3s1\n");
        bench.fleet.facts(
                bench.id("w1"), f -> with(f, "eth0 198.18.0.100 1", "eth0 198.18.0.15 2", "b 9 1"));
        assertThat(bench.plan().warnings()).as("a virtual IP before it").isEmpty();
        bench.fleet.facts(bench.id("w1"), f -> with(f, "eth0 198.18.0.15", "eth0 10.0.0.5"));
        assertThat(bench.plan().warnings()).as("an agent that does not tell").isEmpty();

        bench.fleet.facts(bench.id("w1"), f -> with(f, "eth0 198.18.0.15 2", "eth0 10.0.0.5 1"));

        assertThat(bench.plan().warnings())
                .singleElement()
                .asString()
                .contains("w1: flannel uses 10.0.0.5, the first address of eth0", "198.18.0.15");
        bench = bench("version: v1.34.1+k3s1\nagent: {flannel-iface: wg0}\n");
        bench.fleet.facts(bench.id("w1"), f -> with(f, "eth0 198.18.0.15 2", "eth0 10.0.0.5 1"));
        assertThat(bench.plan().warnings()).isEmpty();
    }

    /**
     * Let go with the host's address, the virtual IP never comes before it, where flannel looks.
     */
    @Test
    void keepalivedFindsItsSourceAddressItselfWhereThereIsNoChoice() {
        var bench = new Bench(Specs.ha(), 42);
        bench.fleet.facts(
                bench.id("e1"), f -> with(f, "eth0 198.18.0.100", "eth0 198.18.0.11", "eth0 ::1"));
        bench.fleet.facts(bench.id("e2"), f -> with(f, "eth0 198.18.0.12", "eth0 198.18.0.112"));

        assertThat(keepalived(bench, "e1")).doesNotContain("unicast_src_ip");
        assertThat(keepalived(bench, "e2")).contains("unicast_src_ip 198.18.0.12\n");
    }

    private static String keepalived(Bench bench, String host) {
        String id = host + "/load-balancer/file.load-balancer.keepalived-config";
        var step = bench.plan().steps().stream().filter(s -> s.id().equals(id)).findFirst();
        var content = ((WriteFile) step.orElseThrow().work()).content();
        return ((Content.Literal) content.parts().getFirst()).text();
    }

    private static HostFacts with(HostFacts f, String... interfaces) {
        var cards =
                List.of(interfaces).stream()
                        .map(text -> text.split(" ", -1))
                        .map(words ->
                                new NetworkInterface(
                                        words[0],
                                        words[1],
                                        words[1].endsWith(".100") ? 32 : 24,
                                        words.length > 2 ? Integer.parseInt(words[2]) : 0))
                        .toList();
        return Facts.with(f, Map.of("interfaces", cards));
    }

    @Test
    void etcdsSettingsAreThoseOfEveryMember() {
        var spec =
                Specs.read(
                        Specs.SMALL.replace(
                                "version: 3.5.16",
                                "version: 3.5.16\n"
                                        + "    election-timeout: 5000\n"
                                        + "    heartbeat-interval: 500\n"
                                        + "    quota-backend-bytes: 8589934592"));
        var bench = new Bench(spec, 42);

        for (String host : List.of("e1", "e2", "e3")) {
            assertThat(file(bench, host + "/etcd/file.etcd.config"))
                    .containsEntry("election-timeout", 5_000L)
                    .containsEntry("heartbeat-interval", 500L)
                    .containsEntry("quota-backend-bytes", 8L << 30);
        }
    }

    @Test
    void changedSettingsOfEtcdRestartOneMemberAfterAnother() {
        var bench = new Bench(Specs.small(), 42);
        bench.run(bench.plan(), 10_000);
        bench.accept(
                Specs.read(
                        Specs.SMALL.replace(
                                "version: 3.5.16", "version: 3.5.16\n    election-timeout: 5000")));

        var steps = bench.plan().steps();
        var restarts = steps.stream().filter(s -> s.id().endsWith("/service.etcd")).toList();
        assertThat(restarts).hasSize(3).allMatch(step -> step.effect() == Effect.RESTART);
        for (int i = 1; i < restarts.size(); i++) {
            assertThat(restarts.get(i).dependsOn())
                    .contains(restarts.get(i - 1).host() + "/etcd/await");
        }
        assertThat(steps).noneMatch(step -> step.role().equals("control-plane"));
    }
}
