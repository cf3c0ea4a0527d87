package io.davit.controller.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.controller.Bench;
import io.davit.controller.Specs;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.SpecComparison;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Hosts get other roles at random, several times, and wherever that stops. Then the last file is
 * applied to its end.
 */
class RandomRolesTest {

    private static final int WORLDS = Integer.getInteger("davit.test.rounds", 150);
    private static final int ALL = 10_000;
    private static final int HOSTS = 7;

    /**
     * What a person is told who asks for too much at once; all of it before anything is touched.
     */
    private static final List<String> REFUSALS =
            List.of(
                    "no remaining load balancer is running",
                    "port in use",
                    "do not change which hosts have the role etcd",
                    "etcd was started with the members",
                    "may have started to initialize the cluster");

    private long generation;
    private int changes;
    private int refused;
    private int interrupted;

    /** Some endpoint, and for each host any roles; most of it is refused by the rules of specs. */
    private static ReadSpec any(Random random, String endpoint) {
        var text = new StringBuilder(Specs.SMALL.replaceAll("(?s)  hosts:.*", endpoint));
        text.append("  loadBalancer: {port: 8443}\n  hosts:\n");
        for (int i = 1; i <= HOSTS; i++) {
            var roles = new ArrayList<String>();
            for (Role role : Role.values()) {
                if (random.nextInt(5) < 2) {
                    roles.add(role.text());
                }
            }
            if (!roles.isEmpty()) {
                text.append(
                        "    - {name: h%d, address: 198.18.0.%d, roles: [%s]}\n"
                                .formatted(i, 10 + i, String.join(", ", roles)));
            }
        }
        return new SpecReader(K3sKeys.standard())
                .read(text.toString().getBytes(StandardCharsets.UTF_8));
    }

    private ValidSpec next(Random random, String endpoint, Optional<ValidSpec> before) {
        while (true) {
            var read = any(random, endpoint);
            if (read.spec().isPresent()
                    && before.filter(it ->
                                    !SpecComparison.of(it, read, Set.of()).problems().isEmpty())
                            .isEmpty()) {
                return read.spec().get().withGeneration(++generation);
            }
        }
    }

    private static String endpoint(Random random) {
        return switch (random.nextInt(3)) {
            case 0 -> "  endpoint: {virtualIp: 198.18.0.100}\n";
            case 1 -> "  endpoint: {names: [api.example.test]}\n";
            default -> "";
        };
    }

    /** Starts of what runs on hosts that have its role before and after. */
    private static TreeMap<String, Integer> starts(Bench bench, ValidSpec other) {
        var starts = new TreeMap<String, Integer>();
        for (HostSpec host : bench.spec.cluster().hosts()) {
            var then = other.cluster().host(host.name());
            if (host.has(Role.LOAD_BALANCER)
                    && then.filter(it -> it.has(Role.LOAD_BALANCER)).isPresent()) {
                starts.put(
                        host.name() + " haproxy",
                        bench.fleet.starts(bench.id(host.name()), "load-balancer", "haproxy"));
            }
            if (host.has(Role.ETCD) && then.filter(it -> it.has(Role.ETCD)).isPresent()) {
                starts.put(
                        host.name() + " etcd",
                        bench.fleet.starts(bench.id(host.name()), "etcd", "etcd"));
            }
        }
        return starts;
    }

    private static boolean isRefused(Plan plan) {
        var why = new ArrayList<>(plan.blockers());
        why.addAll(plan.postponed());
        assertThat(why)
                .extracting(blocker -> blocker.cause() + "; " + blocker.remedy())
                .allMatch(text -> REFUSALS.stream().anyMatch(text::contains));
        return !why.isEmpty();
    }

    private void change(Bench bench, Random random, String endpoint, boolean whole) {
        var before = bench.spec;
        var record = bench.record;
        var bindings = bench.bindings;
        var next = next(random, endpoint, Optional.of(before));
        var starts = starts(bench, next);
        bench.accept(next);
        var plan = bench.plan();
        if (isRefused(plan)) {
            refused++;
            bench.spec = before;
            bench.record = record;
            bench.bindings = bindings;
            return;
        }
        changes++;
        int steps = whole ? ALL : random.nextInt(plan.steps().size() + 1);
        interrupted += whole ? 0 : 1;
        assertThat(bench.run(plan, steps)).isEmpty();
        if (whole) {
            assertThat(starts(bench, before)).as("what stays runs on").containsAllEntriesOf(starts);
        }
    }

    /** Nothing of a role is on a host that has it no more. */
    private static List<String> leftovers(Bench bench) {
        return bench.fleet.hosts().stream()
                .flatMap(host -> {
                    var wanted =
                            bench.spec.cluster().hosts().stream()
                                    .filter(it -> it.address().equals(host.peerAddress()))
                                    .flatMap(it -> BoundHost.ownRoles(it.roles()).stream())
                                    .map(Role::text)
                                    .collect(Collectors.toSet());
                    return host.observation().orElseThrow().roles().values().stream()
                            .filter(RoleInventory::installed)
                            .filter(role -> !wanted.contains(role.role()))
                            .map(role -> host.peerAddress() + " " + role.role());
                })
                .toList();
    }

    @Test
    void whateverHostsAreToBeTheyBecomeItAndNothingElseNotices() {
        for (long seed = 0; seed < WORLDS; seed++) {
            var random = new Random(seed);
            String endpoint = endpoint(random);
            var bench = new Bench(next(random, endpoint, Optional.empty()), -1 - seed);
            bench.allowDowntime = true;
            try {
                assertThat(bench.run(bench.plan(), random.nextInt(8) == 0 ? 60 : ALL)).isEmpty();
                for (int i = 1 + random.nextInt(3); i > 0; i--) {
                    change(
                            bench,
                            random,
                            endpoint,
                            bench.plan().converged() && random.nextBoolean());
                }
                for (int i = 0; i < 4 && !bench.plan().converged(); i++) {
                    assertThat(isRefused(bench.plan())).isFalse();
                    assertThat(bench.run(bench.plan(), ALL)).isEmpty();
                }
                assertThat(bench.plan().steps()).extracting(Step::id).isEmpty();
                assertThat(bench.plan().converged()).isTrue();
                assertThat(leftovers(bench)).isEmpty();
                assertThat(bench.fleet.violations()).isEmpty();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        System.out.printf(
                "planner: %d clusters whose hosts got other roles %d times, %d of them cut off, and"
                        + " %d were refused%n",
                WORLDS, changes, interrupted, refused);
        assertThat(changes).isGreaterThan(WORLDS);
    }
}
