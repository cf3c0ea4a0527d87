package io.davit.controller.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.Node;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.common.ProbeDetails.VirtualIp;
import io.davit.controller.Specs;
import io.davit.controller.cluster.snapshot.Safekeeping;
import io.davit.controller.cluster.status.Finding.VirtualIpMisplaced;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What is found wrong by asking roles, with hosts that answer as the agents do. */
class RoleProbesTest {

    private static final Instant NOW = Instant.parse("2026-11-23T12:00:00Z");

    private static final String NO_CNI =
            "container runtime network not ready: NetworkReady=false"
                    + " reason:NetworkPluginNotReady message:Network plugin returns error: cni"
                    + " plugin not initialized";

    private static final String WITHOUT_CNI =
            Specs.SMALL
                    .replace("cni: flannel", "cni: none")
                    .replace("    flannelBackend: vxlan\n", "");

    private static final String ONE_HOST =
            WITHOUT_CNI.replaceAll("(?s)  hosts:.*", "")
                    + "  hosts: [{name: a, address: 198.18.0.11, roles: [etcd, control-plane,"
                    + " worker]}]\n";

    private static final String ONE_HOST_BALANCED =
            ONE_HOST.replace("[etcd, control-plane,", "[etcd, load-balancer, control-plane,");

    /** What the agents' profiles have, of what is asked here. */
    private static final Map<String, Set<String>> PROBES =
            Map.of(
                    "etcd", Set.of("health", "numbers"),
                    "load-balancer", Set.of("haproxy-serving", "backends", "virtual-ip"),
                    "control-plane", Set.of("readyz", "kubelet", "node-ready"),
                    "worker", Set.of("kubelet"));

    private final Set<String> unwell = new HashSet<>();

    /** Node name → message of its condition; a node that is not here is Ready. */
    private final Map<String, String> notReady = new HashMap<>();

    private boolean apiReady = true;

    /** HostId's last digit → it has the virtual IP. */
    private final Set<String> holders = new HashSet<>(Set.of("1"));

    private ClusterCondition condition(String spec) throws InterruptedException {
        var valid = Specs.read(spec);
        var bindings = Bindings.none();
        int number = 0;
        for (var host : valid.cluster().hosts()) {
            bindings = bindings.with(host.name(), new HostId("%032x".formatted(++number)));
        }
        var cluster =
                new AcceptedCluster(
                        valid, bindings, ClusterRecord.fresh(valid.cluster().name(), 1));
        var read = new RoleProbes(new Answering()).read(cluster);
        return ClusterCondition.of(
                new ClusterReadings(
                        cluster,
                        Map.of(),
                        Map.of(),
                        read.roles(),
                        read.virtualIpHolders(),
                        "https://198.18.0.14:6443",
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        Optional.empty(),
                        List.of(),
                        Safekeeping.Problems.NONE,
                        List.of(),
                        NOW));
    }

    private static List<String> texts(ClusterCondition condition) {
        return condition.findings().stream().map(Finding::text).toList();
    }

    @Test
    void nodesThatLackOnlyACniWaitForIt() throws InterruptedException {
        for (String node : List.of("s1", "w1", "w2")) {
            notReady.put(node, NO_CNI);
        }
        var condition = condition(WITHOUT_CNI);
        assertThat(condition.health()).isEqualTo(Health.WAITING_FOR_CNI);
        assertThat(condition.faultTolerance().text())
                .isEqualTo("can lose 1 of 3 etcd members and 0 of 1 servers");
        assertThat(texts(condition)).contains("w2 worker: " + NO_CNI);
    }

    @Test
    void oneHostWithAllRolesWaitsToo() throws InterruptedException {
        notReady.put("a", NO_CNI);
        assertThat(condition(ONE_HOST).health()).isEqualTo(Health.WAITING_FOR_CNI);
        notReady.clear();
        assertThat(condition(ONE_HOST).health()).isEqualTo(Health.HEALTHY);
    }

    @Test
    void anotherCauseIsNoWaiting() throws InterruptedException {
        notReady.put("w1", NO_CNI);
        notReady.put("w2", "PLEG is not healthy");
        var condition = condition(WITHOUT_CNI);
        assertThat(condition.health()).isEqualTo(Health.DEGRADED);
        assertThat(texts(condition))
                .contains("w2 worker: node w2 is not ready: PLEG is not healthy");
    }

    @Test
    void withoutItsApiAClusterIsDown() throws InterruptedException {
        notReady.put("w1", NO_CNI);
        apiReady = false;
        assertThat(condition(WITHOUT_CNI).health()).isEqualTo(Health.DOWN);
    }

    @Test
    void whereK3sBringsTheNetworkNobodyHasToInstallOne() throws InterruptedException {
        notReady.put("w1", NO_CNI);
        assertThat(condition(Specs.SMALL).health()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void aLoadBalancerIsAskedByTheProbesThatItHas() throws InterruptedException {
        assertThat(condition(Specs.HA).health()).isEqualTo(Health.HEALTHY);
        for (String probe : List.of("haproxy-serving", "virtual-ip")) {
            unwell.add(probe);
            assertThat(texts(condition(Specs.HA)))
                    .contains("e1 load-balancer: %1$s: %1$s is not ok".formatted(probe));
            unwell.clear();
        }
        assertThat(condition(ONE_HOST_BALANCED).health())
                .as("without a virtual IP nobody needs keepalived")
                .isEqualTo(Health.HEALTHY);
    }

    @Test
    void whoHasTheVirtualIpIsAskedOfEveryBalancer() throws InterruptedException {
        holders.addAll(Set.of("1", "2"));
        assertThat(condition(Specs.HA).findings())
                .containsExactly(new VirtualIpMisplaced("198.18.0.100", List.of("e1", "e2")));
    }

    /** Hosts that answer probes as the agents do, and do nothing else. */
    private final class Answering implements Agents {

        @Override
        public ProbeReading probe(HostId host, String role, ProbeCall call, Duration deadline) {
            if (!PROBES.getOrDefault(role, Set.of()).contains(call.probe())) {
                return reading(
                        role,
                        call,
                        false,
                        "role " + role + " has no probe \"" + call.probe() + "\"",
                        ProbeDetails.NONE);
            }
            if (unwell.contains(call.probe())) {
                return reading(role, call, false, call.probe() + " is not ok", ProbeDetails.NONE);
            }
            if (call.probe().equals("readyz")) {
                return reading(role, call, apiReady, "GET /readyz answered 503", ProbeDetails.NONE);
            }
            if (call.probe().equals("virtual-ip")) {
                boolean held = holders.contains(host.value().substring(31));
                return reading(role, call, true, "", new VirtualIp("198.18.0.100", held));
            }
            if (!call.probe().equals("node-ready")) {
                return reading(role, call, true, "", ProbeDetails.NONE);
            }
            String name = call.args().getOrDefault("name", "");
            String message = notReady.get(name);
            return message == null
                    ? reading(role, call, true, "", node("True", "", ""))
                    : reading(
                            role,
                            call,
                            false,
                            "node " + name + " is not ready: " + message,
                            node("False", "KubeletNotReady", message));
        }

        private static ProbeDetails node(String status, String reason, String message) {
            return new Node("", "", new NodeReady(status, reason, message));
        }

        private ProbeReading reading(
                String role, ProbeCall call, boolean ok, String error, ProbeDetails details) {
            return new ProbeReading(role, call.probe(), ok, error, details);
        }

        @Override
        public List<ObservedHost> hosts() {
            return List.of();
        }

        @Override
        public ObservedHost observe(HostId host, Duration deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<CheckResult> check(HostId host, List<Command> commands, Duration deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public BatchEnd execute(HostId host, Batch batch, BatchListener listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void cancel(HostId host, String operationId) {}

        @Override
        public boolean awaitConnected(HostId host, Duration deadline) {
            return true;
        }
    }

    @Test
    void theWorkerRoleOfAServerFollowsItsControlPlaneAndIsNoSecondFinding()
            throws InterruptedException {
        apiReady = false;
        var valid = Specs.read(ONE_HOST);
        var cluster =
                new AcceptedCluster(
                        valid,
                        Bindings.none().with("a", new HostId("%032x".formatted(1))),
                        ClusterRecord.fresh(valid.cluster().name(), 1));

        assertThat(new RoleProbes(new Answering()).read(cluster).roles().get("a"))
                .contains(RoleHealth.notOk(Role.WORKER, "same as control-plane"));
        assertThat(texts(condition(ONE_HOST)))
                .singleElement()
                .asString()
                .startsWith("a control-plane");
    }
}
