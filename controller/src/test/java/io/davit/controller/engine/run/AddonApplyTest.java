package io.davit.controller.engine.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.controller.Specs;
import io.davit.controller.engine.operation.OperationState;
import io.davit.controller.engine.preflight.Preflight;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.Drift;
import io.davit.controller.plan.step.Step;
import io.davit.controller.simulate.SimulatedAddons;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class AddonApplyTest {
    private static final String SPEC =
            """
            apiVersion: davit/v1
            kind: Cluster
            metadata: {name: small}
            spec:
              k3s: {version: v1.34.1+k3s1}
              etcd: {version: 3.5.16}
              network: {cni: CNI}
              addons: [ADDONS]
              hosts:
                - {name: s1, address: 198.18.0.11, roles: [etcd, control-plane]}
                - {name: w1, address: 198.18.0.12, roles: [worker]}
            """;
    private static final String WEB =
            "{name: web, chart: {name: 'oci://example.test/web', version: 1.0.0}, values: {a: 1}}";
    private static final String MAP =
            "{name: map, manifest: '{apiVersion: v1, kind: ConfigMap, metadata: {name: one}}'}";

    private ExecutorBench bench = new ExecutorBench(spec("flannel"), 1);

    private static ValidSpec spec(String cni, String... addons) {
        return Specs.read(SPEC.replace("CNI", cni).replace("ADDONS", String.join(",", addons)));
    }

    private SimulatedAddons cluster() {
        return bench.bench.fleet.addons();
    }

    private void want(String... addons) {
        bench.accept(spec("flannel", addons).withGeneration(bench.bench.spec.generation() + 1));
    }

    private void apply() throws InterruptedException {
        var operation = bench.apply();
        assertThat(operation.state()).as(operation.toString()).isEqualTo(OperationState.DONE);
        assertThat(bench.plan(false).steps()).isEmpty();
    }

    private Drift drift() throws InterruptedException {
        return Drift.of(bench.planner.planQuietly(bench.clusters.load("small")), List.of())
                .orElseThrow();
    }

    @Test
    void aClusterWithoutAddonsIsNeverAskedAboutThem() throws Exception {
        bench.bench.fleet.withoutFeatures(bench.bench.id("s1"));
        apply();
        assertThat(cluster().readings).isZero();

        want(WEB);
        assertThat(bench.plan(false).blockers())
                .extracting(Blocker::remedy)
                .containsExactly("run `davit agents upgrade` first");
    }

    @Test
    void installsInOrderAndThenOnlyWhatChanged() throws Exception {
        bench = new ExecutorBench(spec("flannel", WEB, MAP), 1);
        apply();
        want(WEB.replace("a: 1", "a: 2"), MAP);
        apply();
        assertThat(cluster().changes).containsExactly("web", "map", "web");
    }

    @Test
    void aFailureStopsTheLaterAddons() throws Exception {
        bench = new ExecutorBench(spec("flannel", WEB, MAP), 1);
        cluster().failing.add("web");
        assertThat(bench.apply().causes())
                .extracting(Blocker::cause)
                .containsExactly("the release failed");
        assertThat(cluster().changes).isEmpty();
        apply();
    }

    @Test
    void installsCiliumBeforeItWaitsForReadyNodes() throws Exception {
        bench =
                new ExecutorBench(
                        spec(
                                "cilium",
                                MAP,
                                "{name: cilium, chart: {repo: 'https://helm.cilium.io', name:"
                                        + " cilium, version: 1.18.2}, values: {operator: {replicas:"
                                        + " 3}}}"),
                        1);
        cluster().network = "cilium";
        var steps = bench.plan(false).steps();
        assertThat(steps)
                .extracting(Step::id)
                .endsWith(
                        "cluster/addon/cilium",
                        "cluster/await-node/s1",
                        "cluster/await-node/w1",
                        "cluster/addon/map");
        var work = steps.get(steps.size() - 4).as(AgentWork.EnsureAddon.class).orElseThrow();
        var chart = JsonMapper.shared().readTree(work.objects()).at("/0/spec");
        var values = JsonMapper.shared().readTree(chart.path("valuesContent").asString());
        assertThat(chart.path("bootstrap").asBoolean()).isTrue();
        assertThat(values.at("/ipam/operator/clusterPoolIPv4PodCIDRList/0").asString())
                .isEqualTo("10.42.0.0/16");
        assertThat(values.path("operator").toString())
                .contains("\"replicas\":3", "CriticalAddonsOnly");
        assertThat(steps.toString()).containsPattern("flannel-backend: .?none");

        apply();
        assertThat(cluster().changes).containsExactly("cilium", "map");
    }

    @Test
    void reportsDriftAndUnhealthyWorkloads() throws Exception {
        want(WEB, MAP);
        apply();
        cluster().report("map", List.of("ConfigMap default/one was deleted"), List.of());
        cluster().report("web", List.of(), List.of("0 of 1 Pods"));

        assertThat(drift().hosts().get(""))
                .singleElement()
                .asString()
                .contains("add-on map", "one was deleted");
        assertThat(drift().unhealthyAddons()).isEqualTo(Map.of("web", "0 of 1 Pods"));
    }

    @Test
    void onceIgnoresLaterChanges() throws Exception {
        String once = WEB.replace("values:", "once: true, values:");
        want(once);
        apply();
        want(once.replace("a: 1", "a: 2"));
        assertThat(bench.plan(false).steps()).isEmpty();
    }

    @Test
    void removalIsExplicitAndNeedsConfirmation() throws Exception {
        want(MAP);
        apply();
        want();
        assertThat(bench.plan(false).steps()).isEmpty();

        want("{name: map, remove: true}");
        var plan =
                new Preflight(bench.bench.fleet)
                        .look(
                                bench.plan(false),
                                bench.bench.spec,
                                bench.clusters.bindings,
                                Approval.of(false));
        assertThat(plan.concerns())
                .extracting(Blocker::cause)
                .containsExactly("add-on map: the apply deletes ConfigMap default/one");
        apply();
    }

    @Test
    void secretsAreResolvedOnlyWhenTheStepIsSent() throws Exception {
        apply();
        want(WEB.replace("a: 1", "a: [{secret: db}]"));
        assertThat(bench.plan(false).blockers())
                .singleElement()
                .asString()
                .contains("davit secret set small db");
        bench.bench.material.userSecrets.put("db", "hunter2");
        assertThat(bench.plan(false).toString())
                .contains("valuesSecrets")
                .doesNotContain("hunter2");
        apply();
        assertThat(cluster().secretValues).contains("\"hunter2\"");

        bench.bench.material.userSecrets.put("db", "other");
        apply();
        assertThat(cluster().secretValues).contains("\"other\"");
    }
}
