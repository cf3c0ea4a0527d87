package io.davit.controller.security.access;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Every method that exists, with who may call it. A method without a row keeps the controller from
 * starting; a path without a method is answered with UNIMPLEMENTED before any of our code runs.
 */
public final class AccessTable {

    private static final Duration QUICK = Duration.ofSeconds(30);
    private static final Duration PLANNING = Duration.ofMinutes(10);
    private static final Duration FETCHING = Duration.ofHours(2);

    private final Map<String, Rule> rules = new LinkedHashMap<>();

    /** The table of this version. */
    public AccessTable() {
        agent("davit.agent.v1.AgentGateway/Session", Optional.empty());
        agent("davit.agent.v1.AgentGateway/FetchArtifact", Optional.of(FETCHING));

        agent("davit.agent.v1.AgentGateway/PutBlob", Optional.of(FETCHING));
        agent("davit.agent.v1.AgentGateway/Renew", Optional.of(QUICK));

        enrolling("davit.agent.v1.Enrollment/Begin");
        enrolling("davit.agent.v1.Enrollment/Finish");
        enrolling("davit.agent.v1.Enrollment/Rejoin");

        String clusters = "davit.operator.v1.Clusters/";
        operator(clusters + "Plan", AccessLevel.VIEWER, Optional.of(PLANNING));
        operator(clusters + "Apply", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(clusters + "Status", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(clusters + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(clusters + "Remove", AccessLevel.ADMIN, Optional.of(PLANNING));
        operator(clusters + "RemoveHosts", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(clusters + "RebootHosts", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(clusters + "RepairHost", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(clusters + "GetSpec", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(clusters + "Kubeconfig", AccessLevel.VIEWER, Optional.of(QUICK));

        String snapshots = "davit.operator.v1.EtcdSnapshots/";
        operator(snapshots + "Take", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(snapshots + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(snapshots + "Remove", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(snapshots + "Restore", AccessLevel.ADMIN, Optional.of(PLANNING));

        String etcd = "davit.operator.v1.EtcdMaintenance/";
        operator(etcd + "Status", AccessLevel.VIEWER, Optional.of(PLANNING));
        operator(etcd + "Defragment", AccessLevel.MAINTAINER, Optional.of(PLANNING));

        String operations = "davit.operator.v1.Operations/";
        operator(operations + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(operations + "Watch", AccessLevel.VIEWER, Optional.empty());
        operator(operations + "Approve", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(operations + "Resume", AccessLevel.MAINTAINER, Optional.of(PLANNING));
        operator(operations + "Cancel", AccessLevel.MAINTAINER, Optional.of(QUICK));
        operator(operations + "Pause", AccessLevel.MAINTAINER, Optional.of(QUICK));

        String health = "davit.operator.v1.Health/";
        operator(health + "Why", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(health + "Events", AccessLevel.VIEWER, Optional.of(QUICK));

        operator("davit.operator.v1.Logs/Read", AccessLevel.MAINTAINER, Optional.of(QUICK));

        String secrets = "davit.operator.v1.Secrets/";
        operator(secrets + "Set", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(secrets + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(secrets + "Remove", AccessLevel.ADMIN, Optional.of(QUICK));

        String hosts = "davit.operator.v1.Hosts/";
        operator(hosts + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(hosts + "Approve", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(hosts + "Remove", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(hosts + "Evict", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(hosts + "Readmit", AccessLevel.ADMIN, Optional.of(QUICK));

        String agents = "davit.operator.v1.Agents/";
        operator(agents + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(agents + "Upgrade", AccessLevel.ADMIN, Optional.of(PLANNING));
        operator(agents + "Cancel", AccessLevel.ADMIN, Optional.of(QUICK));

        String tokens = "davit.operator.v1.Tokens/";
        operator(tokens + "Create", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(tokens + "List", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(tokens + "Revoke", AccessLevel.ADMIN, Optional.of(QUICK));

        String artifacts = "davit.operator.v1.Artifacts/";
        operator(artifacts + "List", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(artifacts + "Fetch", AccessLevel.MAINTAINER, Optional.of(FETCHING));
        operator(artifacts + "Remove", AccessLevel.MAINTAINER, Optional.of(QUICK));
        operator(artifacts + "ImportBundle", AccessLevel.ADMIN, Optional.of(FETCHING));

        String operators = "davit.operator.v1.Operators/";
        operator(operators + "List", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(operators + "Add", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(operators + "Renew", AccessLevel.VIEWER, Optional.of(QUICK));
        operator(operators + "Remove", AccessLevel.ADMIN, Optional.of(QUICK));

        String authorities = "davit.operator.v1.Authorities/";
        operator(authorities + "Status", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(authorities + "Rotate", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(authorities + "GoBack", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(authorities + "Finish", AccessLevel.ADMIN, Optional.of(QUICK));

        String audit = "davit.operator.v1.Audit/";
        operator(audit + "List", AccessLevel.ADMIN, Optional.of(QUICK));
        operator(audit + "Verify", AccessLevel.ADMIN, Optional.of(PLANNING));

        operator("davit.operator.v1.Releases/Versions", AccessLevel.VIEWER, Optional.of(PLANNING));

        operator("davit.operator.v1.Controller/Version", AccessLevel.VIEWER, Optional.of(QUICK));

        String adoption = "davit.operator.v1.Adoption/";
        operator(adoption + "Differences", AccessLevel.VIEWER, Optional.of(PLANNING));
        operator(adoption + "Confirm", AccessLevel.ADMIN, Optional.of(PLANNING));

        local("davit.operator.v1.Local/NewAdmin");
        local("davit.operator.v1.Local/ListOperators");
        local("davit.operator.v1.Local/RemoveOperator");
        local("davit.operator.v1.Local/Status");
        local("davit.operator.v1.Local/ImportAgent");
        local("davit.operator.v1.LocalSnapshots/Import", FETCHING);

        openWithinClusters();
        answeredWhileAdopting();
    }

    /** What asks for each cluster, or each thing of one, whether its caller has to do with it. */
    private void openWithinClusters() {
        change(
                Rule::openWithinClusters,
                List.of(
                        "davit.operator.v1.Clusters/Plan",
                        "davit.operator.v1.Clusters/Apply",
                        "davit.operator.v1.Clusters/Status",
                        "davit.operator.v1.Clusters/GetSpec",
                        "davit.operator.v1.Clusters/List",
                        "davit.operator.v1.Clusters/RemoveHosts",
                        "davit.operator.v1.Clusters/RebootHosts",
                        "davit.operator.v1.Clusters/RepairHost",
                        "davit.operator.v1.Clusters/Kubeconfig",
                        "davit.operator.v1.EtcdMaintenance/Status",
                        "davit.operator.v1.EtcdMaintenance/Defragment",
                        "davit.operator.v1.EtcdSnapshots/Take",
                        "davit.operator.v1.EtcdSnapshots/List",
                        "davit.operator.v1.Operations/List",
                        "davit.operator.v1.Operations/Watch",
                        "davit.operator.v1.Operations/Approve",
                        "davit.operator.v1.Operations/Resume",
                        "davit.operator.v1.Operations/Cancel",
                        "davit.operator.v1.Operations/Pause",
                        "davit.operator.v1.Health/Why",
                        "davit.operator.v1.Health/Events",
                        "davit.operator.v1.Logs/Read",
                        "davit.operator.v1.Secrets/List",
                        "davit.operator.v1.Hosts/List",
                        "davit.operator.v1.Operators/Renew",
                        "davit.operator.v1.Releases/Versions",
                        "davit.operator.v1.Controller/Version"));
    }

    /**
     * What looks and touches no host, what leads out of adopt mode, and who may do that: a restored
     * state brings removed operators back, and knows hosts by certificates that they have no more.
     */
    private void answeredWhileAdopting() {
        change(
                Rule::answeredWhileAdopting,
                List.of(
                        "davit.agent.v1.AgentGateway/Session",
                        "davit.agent.v1.Enrollment/Begin",
                        "davit.agent.v1.Enrollment/Rejoin",
                        "davit.operator.v1.Clusters/Plan",
                        "davit.operator.v1.Clusters/List",
                        "davit.operator.v1.Clusters/Status",
                        "davit.operator.v1.Clusters/GetSpec",
                        "davit.operator.v1.EtcdSnapshots/List",
                        "davit.operator.v1.EtcdMaintenance/Status",
                        "davit.operator.v1.Operations/List",
                        "davit.operator.v1.Operations/Watch",
                        "davit.operator.v1.Health/Why",
                        "davit.operator.v1.Health/Events",
                        "davit.operator.v1.Logs/Read",
                        "davit.operator.v1.Secrets/List",
                        "davit.operator.v1.Hosts/List",
                        "davit.operator.v1.Agents/List",
                        "davit.operator.v1.Tokens/List",
                        "davit.operator.v1.Artifacts/List",
                        "davit.operator.v1.Operators/List",
                        "davit.operator.v1.Operators/Add",
                        "davit.operator.v1.Operators/Renew",
                        "davit.operator.v1.Operators/Remove",
                        "davit.operator.v1.Authorities/Status",
                        "davit.operator.v1.Audit/List",
                        "davit.operator.v1.Audit/Verify",
                        "davit.operator.v1.Releases/Versions",
                        "davit.operator.v1.Controller/Version",
                        "davit.operator.v1.Adoption/Differences",
                        "davit.operator.v1.Adoption/Confirm",
                        "davit.operator.v1.Local/NewAdmin",
                        "davit.operator.v1.Local/ListOperators",
                        "davit.operator.v1.Local/RemoveOperator",
                        "davit.operator.v1.Local/Status"));
    }

    private void change(UnaryOperator<Rule> change, List<String> methods) {
        for (String method : methods) {
            rules.compute(method, (_, row) -> change.apply(Objects.requireNonNull(row)));
        }
    }

    private void agent(String method, Optional<Duration> deadline) {
        add(new Rule(method, PeerClass.AGENT, Optional.empty(), deadline, false, false));
    }

    private void enrolling(String method) {
        add(
                new Rule(
                        method,
                        PeerClass.ENROLLING,
                        Optional.empty(),
                        Optional.of(QUICK),
                        false,
                        false));
    }

    private void operator(String method, AccessLevel needed, Optional<Duration> deadline) {
        add(new Rule(method, PeerClass.OPERATOR, Optional.of(needed), deadline, false, false));
    }

    private void local(String method) {
        local(method, QUICK);
    }

    private void local(String method, Duration deadline) {
        add(
                new Rule(
                        method,
                        PeerClass.LOCAL,
                        Optional.empty(),
                        Optional.of(deadline),
                        false,
                        false));
    }

    private void add(Rule rule) {
        rules.put(rule.method(), rule);
    }

    /** The row of a method. */
    public Optional<Rule> find(String method) {
        return Optional.ofNullable(rules.get(method));
    }

    /** All rows. */
    public Collection<Rule> rows() {
        return List.copyOf(rules.values());
    }

    /**
     * Checks that a listener's services are all in the table, each for this listener's peers.
     *
     * @throws IllegalStateException naming the methods that are not
     */
    public void requireRows(PeerClass listener, List<ServerServiceDefinition> services) {
        List<String> missing =
                services.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .map(AccessTable::nameOf)
                        .filter(method -> find(method).map(Rule::peers).orElse(null) != listener)
                        .sorted()
                        .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException(
                    "cannot start: no row for %s in the access table of %s"
                            .formatted(missing, listener));
        }
    }

    private static String nameOf(ServerMethodDefinition<?, ?> method) {
        return method.getMethodDescriptor().getFullMethodName();
    }
}
