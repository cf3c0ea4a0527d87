package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.controller.Specs;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SpecComparisonTest {

    private static SpecComparison compare(String old, String next) {
        var read =
                new SpecReader(K3sKeys.standard())
                        .read(Specs.SMALL.replace(old, next).getBytes(StandardCharsets.UTF_8));
        assertThat(read.problems()).isEmpty();
        return SpecComparison.of(Specs.small(), read, Set.of());
    }

    @Test
    void theSameSpecHasNoChange() {
        assertThat(compare("", ""))
                .isEqualTo(new SpecComparison(java.util.List.of(), java.util.List.of()));
    }

    @Test
    void passthroughAndNewWorkersAreLive() {
        var live =
                compare(
                        "- {name: w2,",
                        "- {name: w3, address: 198.18.0.17, roles: [worker]}\n    - {name: w2,");
        assertThat(live.problems()).isEmpty();
        assertThat(live.changes())
                .containsExactly(
                        new FieldChange("hosts[w3].address", "", "198.18.0.17"),
                        new FieldChange("hosts[w3].roles", "", "[worker]"));
        assertThat(compare("v1.34.1+k3s1", "v1.34.1+k3s1\n    agent: {debug: true}").problems())
                .isEmpty();
        assertThat(
                        compare("  hosts:", "  endpoint: {names: [api.example.test]}\n  hosts:")
                                .problems())
                .isEmpty();
    }

    @Test
    void aNewHostDoesNotMoveTheLoadBalancersPort() {
        String next =
                Specs.HA
                        + "    - {name: s4, address: 198.18.0.19, roles: [load-balancer,"
                        + " control-plane]}\n";
        var read = new SpecReader(K3sKeys.standard()).read(next.getBytes(StandardCharsets.UTF_8));

        assertThat(SpecComparison.of(Specs.ha(), read, Set.of()).problems())
                .extracting(Problem::message)
                .containsExactly(
                        "the default load balancer port would change from 6443 to 8443, because it"
                            + " depends on whether a load balancer shares a host with a server");
        String written = next.replace("  hosts:", "  loadBalancer: {port: 8443}\n  hosts:");
        assertThat(
                        SpecComparison.of(
                                        Specs.ha(),
                                        new SpecReader(K3sKeys.standard())
                                                .read(written.getBytes(StandardCharsets.UTF_8)),
                                        Set.of())
                                .problems())
                .isEmpty();
    }

    @Test
    void fixedFieldsAreRefusedWithOldAndNewValue() {
        assertThat(compare("198.19.0.0/17", "198.19.0.0/18").problems())
                .containsExactly(
                        new Problem(
                                13,
                                19,
                                "network.clusterCidrs",
                                "fixed",
                                "network.clusterCidrs cannot change after the cluster is created:"
                                    + " it is [198.19.0.0/17], and would become [198.19.0.0/18]",
                                "keep [198.19.0.0/17]"));
        assertThat(compare("198.18.0.16", "198.18.0.17").problems())
                .extracting(Problem::line, Problem::code)
                .containsExactly(org.assertj.core.groups.Tuple.tuple(21, "address"));
    }

    /** Which may follow depends on what runs. */
    @Test
    void versionsAreThePlannersToJudge() {
        assertThat(compare("3.5.16", "3.5.17").problems()).isEmpty();
        assertThat(compare("v1.34.1", "v1.33.1").problems()).isEmpty();
        assertThat(compare("v1.34.1", "v1.34.2").changes())
                .containsExactly(new FieldChange("k3s.version", "v1.34.1+k3s1", "v1.34.2+k3s1"));
    }

    @Test
    void hostsLeaveAndTheirLabelsAndTaintsAreLive() {
        assertThat(
                        compare("    - {name: w2, address: 198.18.0.16, roles: [worker]}\n", "")
                                .problems())
                .isEmpty();
        assertThat(compare("disk: ssd", "disk: hdd").problems()).isEmpty();
        assertThat(compare("labels: {disk: ssd}", "taints: [\"a=b:NoSchedule\"]").problems())
                .isEmpty();
    }

    @Test
    void rolesComeAndGoOnHostsThatStay() {
        assertThat(compare("roles: [control-plane]", "roles: [control-plane, worker]").problems())
                .isEmpty();
        assertThat(compare("15, roles: [worker]", "15, roles: [worker, load-balancer]").problems())
                .isEmpty();

        String e3 = "    - {name: e3, address: 198.18.0.13, roles: [etcd]}\n";
        assertThat(compare(e3, "").problems()).isEmpty();
        assertThat(compare(e3, e3 + e3.replace("e3", "e4").replace(".13", ".19")).problems())
                .isEmpty();
        assertThat(compare("roles: [worker]", "roles: [worker, etcd]").problems()).isEmpty();
        assertThat(compare("roles: [control-plane]", "roles: [etcd, control-plane]").problems())
                .isEmpty();
    }

    @Test
    void aQuotaOfEtcdOnlyGrows() {
        String large = "version: 3.5.16\n    quota-backend-bytes: 8589934592";
        assertThat(compare("version: 3.5.16", large).problems()).isEmpty();

        var accepted = Specs.read(Specs.SMALL.replace("version: 3.5.16", large));
        var next =
                new SpecReader(K3sKeys.standard())
                        .read(Specs.SMALL.getBytes(StandardCharsets.UTF_8));
        assertThat(SpecComparison.of(accepted, next, Set.of()).problems())
                .extracting(Problem::line, Problem::message, Problem::remedy)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                9,
                                "etcd.quota-backend-bytes cannot shrink from 8589934592 to"
                                    + " 2147483648: etcd stops all writes when its data is larger"
                                    + " than this limit",
                                "keep 8589934592"));
    }
}
