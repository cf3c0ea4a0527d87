package io.davit.controller.server.api;

import io.davit.common.Csr;
import io.davit.common.Keys;
import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.common.Pem;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.change.ApplySpec;
import io.davit.controller.cluster.change.ClusterLifecycle;
import io.davit.controller.cluster.change.RebootHosts;
import io.davit.controller.cluster.change.RemoveHosts;
import io.davit.controller.cluster.change.RepairHost;
import io.davit.controller.cluster.change.Request;
import io.davit.controller.cluster.change.TakeDownCluster;
import io.davit.controller.cluster.credentials.ClientCertificates;
import io.davit.controller.cluster.credentials.Kubeconfig;
import io.davit.controller.cluster.credentials.KubernetesUser;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.cluster.status.Finding;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.role.Endpoint;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.ApplyRequest;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.ClustersGrpc;
import io.davit.proto.operator.v1.GetSpecRequest;
import io.davit.proto.operator.v1.GetSpecResponse;
import io.davit.proto.operator.v1.KubeconfigRequest;
import io.davit.proto.operator.v1.KubeconfigResponse;
import io.davit.proto.operator.v1.ListClustersRequest;
import io.davit.proto.operator.v1.ListClustersResponse;
import io.davit.proto.operator.v1.PlanRequest;
import io.davit.proto.operator.v1.PlanResponse;
import io.davit.proto.operator.v1.RebootHostsRequest;
import io.davit.proto.operator.v1.RemoveClusterRequest;
import io.davit.proto.operator.v1.RemoveHostsRequest;
import io.davit.proto.operator.v1.RepairHostRequest;
import io.davit.proto.operator.v1.StatusRequest;
import io.davit.proto.operator.v1.StatusResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Clusters, for operators. */
public final class ClustersService extends ClustersGrpc.ClustersImplBase {

    private static final Duration USUAL_LIFE = Duration.ofDays(30);
    private static final Duration LONGEST_LIFE = Duration.ofDays(365);

    private final ClusterLifecycle lifecycle;
    private final AcceptedClusters clusters;
    private final StoredPoolMembers members;
    private final ClusterObserver readings;
    private final ClientCertificates certificates;
    private final Supplier<List<String>> notes;
    private final Clock clock;

    /**
     * @param notes about Davit itself, one line each
     */
    public ClustersService(
            ClusterLifecycle lifecycle,
            AcceptedClusters clusters,
            StoredPoolMembers members,
            ClusterObserver readings,
            ClientCertificates certificates,
            Supplier<List<String>> notes,
            Clock clock) {
        this.lifecycle = lifecycle;
        this.clusters = clusters;
        this.members = members;
        this.readings = readings;
        this.certificates = certificates;
        this.notes = notes;
        this.clock = clock;
    }

    @Override
    public void plan(PlanRequest request, StreamObserver<PlanResponse> observer) {
        var actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    var wanted =
                            new ApplySpec(
                                    request.getSpecYaml().toByteArray(),
                                    new Approval(
                                                    new Intent.Apply(),
                                                    request.getAllowDowntime(),
                                                    request.getForceDrain(),
                                                    names(request.getUnreachableList()))
                                            .erasingVolumes(request.getEraseVolumes()),
                                    Set.of(),
                                    CredentialRotation.of(
                                            request.getRotateCredentials(),
                                            request.getRotateAgentToken()),
                                    names(request.getReplaceList()),
                                    "",
                                    "");
                    var answer = PlanResponse.newBuilder();
                    switch (lifecycle.preview(actor, wanted)) {
                        case ClusterLifecycle.Invalid(var problems) ->
                                answer.addAllProblems(
                                        PlanMessages.problems(
                                                Names.printable(request.getFileName()), problems));
                        case ClusterLifecycle.Planned planned ->
                                answer.setPlan(
                                        PlanMessages.plan(
                                                planned.plan(),
                                                planned.checks(),
                                                planned.changes(),
                                                planned.spec(),
                                                planned.notes()));
                    }
                    return answer.build();
                });
    }

    @Override
    public void apply(ApplyRequest request, StreamObserver<ChangeResponse> observer) {
        run(
                observer,
                request.getFileName(),
                () ->
                        new ApplySpec(
                                request.getSpecYaml().toByteArray(),
                                new Approval(
                                                new Intent.Apply(),
                                                request.getAllowDowntime(),
                                                request.getForceDrain(),
                                                names(request.getUnreachableList()))
                                        .erasingVolumes(request.getEraseVolumes()),
                                Set.copyOf(request.getRemovalsList()),
                                CredentialRotation.of(
                                        request.getRotateCredentials(),
                                        request.getRotateAgentToken()),
                                names(request.getReplaceList()),
                                request.getPlanDigest(),
                                requestKey(request.getIdempotencyKey())));
    }

    @Override
    public void remove(RemoveClusterRequest request, StreamObserver<ChangeResponse> observer) {
        run(
                observer,
                "",
                () -> {
                    if (request.getKeepData() == request.getDestroyData()) {
                        throw Answers.refusal(
                                Status.INVALID_ARGUMENT,
                                "cannot remove the cluster: specify whether to keep or destroy its"
                                        + " data");
                    }
                    return new TakeDownCluster(
                            require(request.getCluster()).spec().cluster().name(),
                            request.getKeepData() ? Disposal.KEEP : Disposal.DESTROY,
                            names(request.getUnreachableList()),
                            Set.copyOf(request.getRemovalsList()));
                });
    }

    @Override
    public void removeHosts(RemoveHostsRequest request, StreamObserver<ChangeResponse> observer) {
        run(
                observer,
                "",
                () -> {
                    var hosts = names(request.getHostsList());
                    return new RemoveHosts(
                            clusterOf(hosts),
                            hosts,
                            request.getAllowDowntime(),
                            request.getForceDrain(),
                            request.getEraseVolumes(),
                            names(request.getUnreachableList()),
                            Set.copyOf(request.getRemovalsList()));
                });
    }

    @Override
    public void rebootHosts(RebootHostsRequest request, StreamObserver<ChangeResponse> observer) {
        run(
                observer,
                "",
                () ->
                        new RebootHosts(
                                require(request.getCluster()).spec().cluster().name(),
                                names(request.getHostsList()),
                                request.getAllowDowntime(),
                                request.getForceDrain(),
                                request.getPlanDigest()));
    }

    @Override
    public void repairHost(RepairHostRequest request, StreamObserver<ChangeResponse> observer) {
        run(
                observer,
                "",
                () ->
                        new RepairHost(
                                require(request.getCluster()).spec().cluster().name(),
                                names(List.of(request.getHost())).iterator().next(),
                                Set.copyOf(
                                        request.getRolesList().stream()
                                                .map(ClustersService::role)
                                                .toList()),
                                request.getAllowDowntime(),
                                request.getPlanDigest()));
    }

    private static Role role(String name) {
        return Role.of(name)
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.INVALID_ARGUMENT,
                                "invalid role \"%s\"; expected etcd, load-balancer, control-plane or worker"
                                        .formatted(Names.printable(name))));
    }

    /** Has a request done, and tells what came of it. */
    private void run(
            StreamObserver<ChangeResponse> observer, String fileName, Supplier<Request> request) {
        var actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    var asked = request.get();
                    return PlanMessages.answer(
                            withNotices(lifecycle.run(actor, asked)), Names.printable(fileName));
                });
    }

    /** Adds the findings that need a command other than apply, but leave the cluster healthy. */
    private ClusterLifecycle.Answer withNotices(ClusterLifecycle.Answer answer) {
        if (!(answer instanceof ClusterLifecycle.NothingToDo(var plan, var spec))) {
            return answer;
        }
        var notices =
                clusters.find(spec.name()).stream()
                        .flatMap(it -> readings.notices(it).stream())
                        .filter(it ->
                                !(it
                                        instanceof
                                        Finding.ServicesChangedByOthers)) // the plan warns of these
                        .map(it -> it.text() + "; " + it.remedy())
                        .toList();
        return new ClusterLifecycle.NothingToDo(plan.with(List.of(), List.of(), notices), spec);
    }

    @Override
    public void list(ListClustersRequest request, StreamObserver<ListClustersResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var answer = ListClustersResponse.newBuilder();
                    for (AcceptedCluster cluster : seen()) {
                        var spec = cluster.spec().cluster();
                        answer.addClustersBuilder()
                                .setName(spec.name())
                                .setGeneration(cluster.spec().generation())
                                .setHosts(spec.hosts().size())
                                .setK3SVersion(spec.k3sVersion().toString())
                                .setEtcdVersion(spec.etcdVersion().toString())
                                .setRunningOperation(clusters.running(spec.name()).orElse(""));
                    }
                    return answer.build();
                });
    }

    @Override
    public void getSpec(GetSpecRequest request, StreamObserver<GetSpecResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var spec =
                            require(
                                            request.getCluster().isEmpty()
                                                    ? onlyCluster()
                                                    : request.getCluster())
                                    .spec();
                    String name = spec.cluster().name();
                    return GetSpecResponse.newBuilder()
                            .setCluster(name)
                            .setGeneration(spec.generation())
                            .setSpecYaml(clusters.specYaml(name).orElseThrow())
                            .setK3SVersion(spec.cluster().k3sVersion().toString())
                            .setEtcdVersion(spec.cluster().etcdVersion().toString())
                            .build();
                });
    }

    private String onlyCluster() {
        List<String> names = seenNames();
        if (names.isEmpty()) {
            throw Answers.refusal(
                    Status.NOT_FOUND,
                    "there is no cluster yet",
                    "run `davit spec draft` to start a spec from the enrolled hosts");
        }
        if (names.size() > 1) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "there are %d clusters".formatted(names.size()),
                    "name one of them: " + String.join(", ", names));
        }
        return names.getFirst();
    }

    /** The one cluster whose pools have all of these, of those that the caller has to do with. */
    private String clusterOf(Set<String> hosts) {
        var found = new TreeSet<String>();
        var peer = Peer.current();
        for (String host : hosts) {
            var of = members.clustersOf(host).stream().filter(peer::sees).toList();
            if (of.isEmpty()) {
                throw Answers.refusal(
                        Status.NOT_FOUND,
                        "cannot remove host %s: %s"
                                .formatted(
                                        host,
                                        members.clusterOfAny(host)
                                                .filter(peer::sees)
                                                .map(cluster ->
                                                        "it is listed in the spec of cluster %s; remove it from the spec and apply"
                                                                .formatted(cluster))
                                                .orElse(
                                                        "no pool has a host with this name; run"
                                                            + " `davit hosts` to list the hosts")));
            }
            found.addAll(of);
        }
        if (found.size() != 1) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot remove the hosts: expected hosts of exactly one cluster, but found "
                            + (found.isEmpty() ? "no cluster" : String.join(" and ", found)));
        }
        return found.first();
    }

    /** Of hosts, as given on a command line. */
    static Set<String> names(List<String> given) {
        for (String name : given) {
            if (!Names.isLabel(name)) {
                throw Answers.refusal(
                        Status.INVALID_ARGUMENT,
                        "\"" + Names.printable(name) + "\" is not a valid host name");
            }
        }
        return Set.copyOf(given);
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    List<AcceptedCluster> asked =
                            request.getCluster().isEmpty()
                                    ? seen()
                                    : List.of(require(request.getCluster()));
                    var answer =
                            StatusResponse.newBuilder()
                                    .setAskedAt(Answers.timestamp(clock.instant()));
                    readings.of(asked).stream()
                            .map(StatusMessages::cluster)
                            .forEach(answer::addClusters);
                    return answer.addAllNotes(notes.get()).build();
                });
    }

    @Override
    public void kubeconfig(KubeconfigRequest request, StreamObserver<KubeconfigResponse> observer) {
        var peer = Peer.current();
        Answers.unary(
                observer,
                () -> {
                    var cluster = require(request.getCluster());
                    var name = cluster.spec().cluster().name();
                    var user = user(peer, request);
                    // Clients of release 6719f907 send no CSR and expect the key in the answer.
                    Optional<KeyPair> generated =
                            request.getCsr().isEmpty()
                                    ? Optional.of(Keys.newP256(new SecureRandom()))
                                    : Optional.empty();
                    PublicKey key =
                            generated
                                    .map(KeyPair::getPublic)
                                    .orElseGet(() ->
                                            Answers.valid(() ->
                                                    Csr.verifiedKey(
                                                            request.getCsr().toByteArray())));
                    var access =
                            certificates
                                    .issue(
                                            name,
                                            user,
                                            key,
                                            life(request.getLifetime().getSeconds()),
                                            peer.actor())
                                    .orElseThrow(() ->
                                            Answers.refusal(
                                                    Status.FAILED_PRECONDITION,
                                                    "cannot create a kubeconfig: cluster "
                                                            + name
                                                            + " has no CA yet; apply its spec"
                                                            + " first"));
                    String yaml =
                            Kubeconfig.of(
                                    name,
                                    Endpoint.of(cluster.spec().cluster()).url(),
                                    access.serverCaPem(),
                                    access.certificatePem());
                    return KubeconfigResponse.newBuilder()
                            .setKubeconfigYaml(
                                    generated
                                            .map(it ->
                                                    Kubeconfig.withKey(
                                                            yaml,
                                                            Pem.ofPrivateKey(it.getPrivate())))
                                            .orElse(yaml))
                            .setCommonName(user.name())
                            .setNotAfter(Answers.timestamp(access.notAfter()))
                            .build();
                });
    }

    /** An admin may be anybody; others are themselves, with what the cluster gives them. */
    private static KubernetesUser user(Peer peer, KubeconfigRequest request) {
        String operator = peer.operator().orElseThrow();
        var level = peer.access().orElseThrow();
        boolean itself = request.getUser().isEmpty() && request.getGroupsCount() == 0;
        if (level != AccessLevel.ADMIN) {
            if (!itself) {
                throw Answers.refusal(
                        Status.PERMISSION_DENIED,
                        "cannot create a kubeconfig for another user: this requires the access level admin, but %s has the level %s"
                                .formatted(peer.name(), level.text()),
                        "omit --user and --group");
            }
            return KubernetesUser.operator(operator, level.text());
        }
        return itself
                ? KubernetesUser.admin(operator)
                : Answers.valid(() ->
                        KubernetesUser.of(request.getUser(), request.getGroupsList(), operator));
    }

    /** Those that the caller has to do with. */
    private List<AcceptedCluster> seen() {
        return clusters.all(Peer.current()::sees);
    }

    private AcceptedCluster require(String name) {
        Peer.current().requireCluster(name);
        return clusters.find(name)
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.NOT_FOUND,
                                "cannot find cluster "
                                        + Names.printable(name)
                                        + Nearest.hint(name, seenNames()),
                                "run `davit clusters` to list the clusters"));
    }

    private List<String> seenNames() {
        return seen().stream().map(known -> known.spec().cluster().name()).toList();
    }

    private static String requestKey(String key) {
        if (!key.matches("[A-Za-z0-9-]{0,64}")) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "invalid idempotency key: expected at most 64 characters from A-Z, a-z, 0-9 and"
                            + " '-'");
        }
        return key.toLowerCase(java.util.Locale.ROOT);
    }

    private static Duration life(long seconds) {
        var life = seconds == 0 ? USUAL_LIFE : Duration.ofSeconds(seconds);
        if (life.isNegative() || life.compareTo(LONGEST_LIFE) > 0) {
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "cannot create a kubeconfig: its lifetime must be at most 365 days");
        }
        return life;
    }
}
