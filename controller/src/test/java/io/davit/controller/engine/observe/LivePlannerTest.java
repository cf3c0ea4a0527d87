package io.davit.controller.engine.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.Bench;
import io.davit.controller.Facts;
import io.davit.controller.Specs;
import io.davit.controller.engine.ports.ArtifactCatalog;
import io.davit.controller.engine.ports.BlobStore;
import io.davit.controller.engine.run.AwayAgents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.model.version.K3sVersion;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Whom it asks about what, whatever hosts say that they are. */
final class LivePlannerTest {

    /** "w1" comes before "x1". */
    private static final String SPEC = Specs.SMALL.replace("name: s1", "name: x1");

    private final Bench bench = new Bench(Specs.read(SPEC), 1);
    private final List<HostId> asked = new ArrayList<>();
    private final List<Set<String>> archs = new ArrayList<>();

    /** The fleet, which cannot tell anything of the cluster. */
    private final class Asked extends AwayAgents {

        @Override
        public List<ObservedHost> hosts() {
            return bench.fleet.hosts();
        }

        @Override
        public ObservedHost observe(HostId host, Duration deadline) throws HostAwayException {
            return bench.fleet.observe(host, deadline);
        }

        @Override
        public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
                throws HostAwayException {
            asked.add(host);
            return super.probe(host, role, probe, deadline);
        }
    }

    private final class Published implements ArtifactCatalog {

        @Override
        public Catalog catalog(K3sVersion k3s, EtcdVersion etcd, Set<String> wanted) {
            archs.add(wanted);
            return Bench.catalog(bench.spec);
        }

        @Override
        public Catalog known(K3sVersion k3s, EtcdVersion etcd, Set<String> wanted) {
            return catalog(k3s, etcd, wanted);
        }
    }

    private Plan plan() throws InterruptedException {
        var bindings = Bindings.none();
        for (var host : bench.spec.cluster().hosts()) {
            bindings = bindings.with(host.name(), bench.id(host.name()), host.roles());
        }
        return new LivePlanner(
                        new Asked(),
                        bench.material,
                        new Published(),
                        bench.planner,
                        BlobStore.NONE,
                        bench.timer,
                        (_, _) -> {})
                .plan(
                        bench.spec,
                        bindings,
                        bench.record.withFirstServer(new FirstServer.Started("x1", bench.id("x1"))),
                        Approval.of(false));
    }

    @Test
    void aWorkerThatSaysItIsAServerIsNotAskedWhichNodesThereAre() throws Exception {
        bench.fleet.claims(bench.id("w1"), "control-plane", "k3s");
        bench.fleet.claims(bench.id("x1"), "control-plane", "k3s");

        plan();

        assertThat(asked).containsExactly(bench.id("x1"));
    }

    @Test
    void whatCannotBeIsFetchedForNobodyAndTheHostThatSaysItCountsAsAway() throws Exception {
        bench.fleet.facts(bench.id("w1"), facts -> ofArchitecture(facts, "../zzz"));

        var plan = plan();

        assertThat(archs).containsExactly(Set.of("amd64"));
        assertThat(plan.blockers()).isEmpty();
        assertThat(plan.away()).containsExactly("w1");
        assertThat(plan.warnings())
                .anyMatch(it ->
                        it.startsWith("w1: the host is treated as offline")
                                && it.contains("../zzz"));
        assertThat(plan.steps()).extracting(Step::host).contains("e1", "x1", "w2");
    }

    private static HostFacts ofArchitecture(HostFacts facts, String arch) {
        return Facts.with(facts, Map.of("arch", arch));
    }
}
