package io.davit.controller.server.api;

import io.davit.common.HostId;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.reconcile.PoolJoinReconciler;
import io.davit.controller.cluster.status.ClusterCondition;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.cluster.status.ClusterReadings;
import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.cluster.status.RoleHealth;
import io.davit.controller.cluster.status.ServiceLog;
import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.StepRecord;
import io.davit.controller.engine.operation.StepState;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import io.davit.proto.operator.v1.Finding;
import io.davit.proto.operator.v1.WhyResponse;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a host, a cluster or an operation waits for or lacks, with what is behind it.
 *
 * <ol>
 *   <li>An operation: the steps that run, are tried again, or ended badly.
 *   <li>A cluster: the same of the operation that runs on it; its roles that are not ok, with the
 *       last lines of their service's log; what is wrong beside the roles.
 *   <li>A host: what of the cluster's findings is about it; of one in no cluster what it waits for.
 * </ol>
 */
final class Explanations {

    private static final Set<StepState> TELLING =
            EnumSet.of(
                    StepState.RUNNING,
                    StepState.RETRYING,
                    StepState.BLOCKED,
                    StepState.FAILED,
                    StepState.UNKNOWN);

    private final AcceptedClusters clusters;
    private final StoredPoolMembers members;
    private final StoredOperations operations;
    private final Operations running;
    private final ClusterObserver observer;
    private final Agents agents;
    private final FreeHosts free;
    private final WhyMessages messages;

    Explanations(
            AcceptedClusters clusters,
            StoredPoolMembers members,
            StoredOperations operations,
            Operations running,
            ClusterObserver observer,
            Agents agents,
            FreeHosts free,
            WhyMessages messages) {
        this.clusters = clusters;
        this.members = members;
        this.operations = operations;
        this.running = running;
        this.observer = observer;
        this.agents = agents;
        this.free = free;
        this.messages = messages;
    }

    /**
     * @param subject an operation's id, a cluster's name, or a host: its name, CLUSTER/NAME, or the
     *     first digits of its id
     * @param seen clusters that may be told of
     * @return empty if nothing has that name
     */
    Optional<WhyResponse> of(String subject, Predicate<String> seen) throws InterruptedException {
        var operation = operations.find(subject).filter(it -> it.isOn(seen));
        if (operation.isPresent()) {
            return Optional.of(operation(operation.get()));
        }
        var cluster = clusters.find(subject).filter(_ -> seen.test(subject));
        if (cluster.isPresent()) {
            return Optional.of(cluster(cluster.get()));
        }
        for (AcceptedCluster each : clusters.all(seen)) {
            for (HostSpec host : each.spec().cluster().hosts()) {
                if (names(subject, each, host)) {
                    return Optional.of(host(each, host));
                }
            }
        }
        return free.of(subject, seen);
    }

    /** What may be asked about by name: clusters and their hosts, and hosts in none. */
    List<String> subjects(Predicate<String> seen) {
        var inClusters =
                clusters.all(seen).stream()
                        .map(each -> each.spec().cluster())
                        .flatMap(cluster ->
                                Stream.concat(
                                        Stream.of(cluster.name()),
                                        cluster.hosts().stream().map(HostSpec::name)));
        return Stream.concat(inClusters, free.subjects(seen).stream()).distinct().toList();
    }

    private static boolean names(String subject, AcceptedCluster cluster, HostSpec host) {
        String id = cluster.bindings().host(host.name()).map(HostId::value).orElse("");
        return Hosts.isIdPrefix(subject, id)
                || new HostBinding(cluster.record().cluster(), host.name()).isNamed(subject);
    }

    private WhyResponse operation(OperationRecord operation) {
        List<Finding> findings = findings(operation);
        String state = operation.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return WhyResponse.newBuilder()
                .setSubject("operation " + operation.id())
                .setSummary(
                        "operation %s on cluster %s: %s"
                                .formatted(operation.id(), operation.cluster(), state))
                .addAllFindings(findings)
                .build();
    }

    private List<Finding> findings(OperationRecord operation) {
        var findings = new ArrayList<Finding>();
        for (StepRecord step : running.steps(operation.id())) {
            if (TELLING.contains(step.state())) {
                findings.add(messages.step(step));
            }
        }
        if (findings.isEmpty()) {
            operation.causes().forEach(cause -> findings.add(messages.blocker(cause)));
        }
        return findings;
    }

    private WhyResponse cluster(AcceptedCluster cluster) throws InterruptedException {
        ClusterReadings readings = observer.of(List.of(cluster)).getFirst();
        var condition = ClusterCondition.of(readings);
        String name = cluster.spec().cluster().name();
        return WhyResponse.newBuilder()
                .setSubject("cluster " + name)
                .setSummary(
                        "cluster %s is %s; %s"
                                .formatted(
                                        name,
                                        condition.health().text(),
                                        condition.faultTolerance().text()))
                .addAllFindings(findings(readings, condition))
                .build();
    }

    static String rolesSummary(List<RoleHealth> roles) {
        var unhealthy = roles.stream().filter(it -> !it.ok()).map(it -> it.role().text()).toList();
        return unhealthy.isEmpty()
                ? "its roles are healthy"
                : "unhealthy roles: " + String.join(", ", unhealthy);
    }

    private WhyResponse host(AcceptedCluster cluster, HostSpec host) throws InterruptedException {
        ClusterReadings readings = observer.of(List.of(cluster)).getFirst();
        return WhyResponse.newBuilder()
                .setSubject("host " + host.name())
                .setSummary(
                        "host %s of cluster %s is %s; %s"
                                .formatted(
                                        host.name(),
                                        cluster.spec().cluster().name(),
                                        new HostMessages(readings)
                                                .connection(host)
                                                .replace("away", "offline"),
                                        rolesSummary(readings.roles(host))))
                .addAllFindings(
                        findings(readings, ClusterCondition.of(readings)).stream()
                                .filter(finding -> finding.getHost().equals(host.name()))
                                .toList())
                .build();
    }

    private List<Finding> findings(ClusterReadings readings, ClusterCondition condition)
            throws InterruptedException {
        var findings = new ArrayList<Finding>();
        readings.running().flatMap(operations::find).ifPresent(it -> findings.addAll(findings(it)));
        if (readings.running().isEmpty()) {
            notJoined(readings.cluster()).forEach(findings::add);
        }
        for (var found : condition.findings()) {
            findings.add(
                    found instanceof RoleNotOk role
                            ? messages.role(role, ServiceLog.read(agents, readings, role))
                            : messages.problem(found));
        }
        return findings;
    }

    /** Members of pools that were tried and are no workers yet. */
    private Stream<Finding> notJoined(AcceptedCluster cluster) {
        return members.owed().stream()
                .map(StoredPoolMembers.Owed::join)
                .filter(join -> join.cluster().equals(cluster.spec().cluster().name()))
                .filter(join -> join.attempts() > 0)
                .map(join ->
                        messages.blocker(
                                Blocker.of(
                                                PoolJoinReconciler.failure(join, operations),
                                                join.attempts() < PoolJoinReconciler.MAX_ATTEMPTS
                                                        ? "Davit retries automatically"
                                                        : "fix the cause, then run `davit apply`")
                                        .at(join.name(), Role.WORKER.text())));
    }
}
