package io.davit.controller.server.api;

import io.davit.common.HostId;
import io.davit.controller.backup.archive.RestoredMark;
import io.davit.controller.backup.archive.UnknownAgents;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.engine.observe.LivePlanner;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.session.GrpcAgents;
import io.davit.controller.fleet.session.StoredEpoch;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.Records;
import io.davit.proto.operator.v1.AdoptedHost;
import io.davit.proto.operator.v1.AdoptionGrpc;
import io.davit.proto.operator.v1.ConfirmRequest;
import io.davit.proto.operator.v1.ConfirmResponse;
import io.davit.proto.operator.v1.DifferencesRequest;
import io.davit.proto.operator.v1.DifferencesResponse;
import io.davit.proto.operator.v1.UnknownAgent;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Leads a restored controller out of adopt mode.
 *
 * <ol>
 *   <li>Differences: the hosts and the epochs that their agents have obeyed; agents that the state
 *       does not know; the plan of each accepted spec against what is so now.
 *   <li>Confirm: while a bound host is away that nobody gave up, nobody knows what it has obeyed:
 *       refused. Else the last epoch becomes the highest that was obeyed, the mark goes, and the
 *       controller ends, to be started anew one above.
 * </ol>
 */
public final class AdoptionService extends AdoptionGrpc.AdoptionImplBase {

    private static final long MOST_ABOVE = StoredEpoch.LARGEST_JUMP / 2;

    private static final List<String> UNKNOWN =
            List.of(
                    "hosts that were removed after the backup have access again: remove them again"
                        + " with `davit hosts remove`, or with `davit hosts evict` if they belong"
                        + " to a cluster",
                    "Davit users (operators) and join tokens that were revoked after the backup are"
                        + " valid again, and those created after it are missing: revoke or create"
                        + " them again",
                    "clusters and spec changes that were applied after the backup are missing:"
                            + " review the plan for your latest specs, then apply them",
                    "if the original controller is still running, agents keep accepting its"
                            + " commands until you run `davit adopt --confirm`");

    private final Changes changes;
    private final Records records;
    private final Hosts hosts;
    private final GrpcAgents agents;
    private final UnknownAgents unknownAgents;
    private final AcceptedClusters clusters;
    private final LivePlanner planner;
    private final Runnable startAnew;

    /**
     * The way out.
     *
     * @param startAnew ends this process in a moment, so that it is started again
     */
    public AdoptionService(
            Changes changes,
            Records records,
            Hosts hosts,
            GrpcAgents agents,
            UnknownAgents unknownAgents,
            AcceptedClusters clusters,
            LivePlanner planner,
            Runnable startAnew) {
        this.changes = changes;
        this.records = records;
        this.hosts = hosts;
        this.agents = agents;
        this.unknownAgents = unknownAgents;
        this.clusters = clusters;
        this.planner = planner;
        this.startAnew = startAnew;
    }

    @Override
    public void differences(
            DifferencesRequest request, StreamObserver<DifferencesResponse> observer) {
        Answers.unary(observer, () -> differences(mark()));
    }

    private RestoredMark mark() {
        return RestoredMark.find(records)
                .orElseThrow(() ->
                        Answers.refusal(
                                Status.FAILED_PRECONDITION,
                                "cannot adopt: this controller is not in adopt mode, the read-only"
                                    + " mode that it enters only after a restore from a backup"));
    }

    private DifferencesResponse differences(RestoredMark mark) throws InterruptedException {
        var answer =
                DifferencesResponse.newBuilder()
                        .setBackedUpAt(Answers.timestamp(mark.backedUpAt()))
                        .setRestoredAt(Answers.timestamp(mark.restoredAt()))
                        .setEpoch(mark.epoch())
                        .addAllUnknown(UNKNOWN);
        hosts.all().stream()
                .filter(host -> host.state() != HostState.BANNED)
                .forEach(host -> answer.addHosts(message(host, mark)));
        unknownAgents
                .all()
                .forEach(agent ->
                        answer.addUnknownAgents(
                                UnknownAgent.newBuilder()
                                        .setHostId(agent.host().value())
                                        .setLastSeen(Answers.timestamp(agent.lastSeen()))
                                        .setWhy(agent.why())));
        answer.addAllStrangers(answer.getUnknownAgentsList());
        for (AcceptedCluster cluster : clusters.all()) {
            String name = cluster.spec().cluster().name();
            try {
                var plan =
                        planner.plan(
                                cluster.spec(),
                                cluster.bindings(),
                                cluster.record(),
                                Approval.of(false));
                answer.addPlans(PlanMessages.plan(plan, Map.of(), List.of()));
            } catch (IllegalStateException e) {
                answer.addUnplanned(name + ": " + e.getMessage());
            }
        }
        return answer.build();
    }

    private AdoptedHost message(HostRecord host, RestoredMark mark) {
        var id = new HostId(host.id());
        Optional<HostBinding> place = hosts.binding(id);
        var obeyed = agents.highestEpoch(id);
        return AdoptedHost.newBuilder()
                .setHostId(host.id())
                .setHostname(host.description().hostname())
                .setCluster(place.map(HostBinding::cluster).orElse(""))
                .setNameInCluster(place.map(HostBinding::name).orElse(""))
                .setConnected(obeyed.isPresent())
                .setHighestEpoch(obeyed.orElse(0))
                .setProblem(
                        believed(obeyed.orElse(0), mark)
                                ? ""
                                : "the host reports an implausible epoch (the counter of controller starts), more than %d above the backup's epoch; run `davit-agent epoch --reset` on that host"
                                        .formatted(MOST_ABOVE))
                .build();
    }

    /**
     * One agent that lies must not raise the epoch so far that all others refuse it: the next one
     * has to be near enough to those who obeyed the backup's epoch last, or one of long before.
     */
    private static boolean believed(long obeyed, RestoredMark mark) {
        return obeyed >= 0 && obeyed <= mark.epoch() + MOST_ABOVE;
    }

    @Override
    public void confirm(ConfirmRequest request, StreamObserver<ConfirmResponse> observer) {
        Actor actor = Peer.current().actor();
        Answers.unary(
                observer,
                () -> {
                    long epoch = confirm(actor, request.getWithoutList());
                    startAnew.run();
                    return ConfirmResponse.newBuilder().setEpoch(epoch + 1).build();
                });
    }

    private long confirm(Actor actor, List<String> without) {
        RestoredMark mark = mark();
        List<HostRecord> known =
                hosts.all().stream().filter(host -> host.state() == HostState.ACTIVE).toList();
        requireKnown(without, known);
        String missing =
                known.stream()
                        .filter(host -> hosts.binding(new HostId(host.id())).isPresent())
                        .filter(host -> agents.highestEpoch(new HostId(host.id())).isEmpty())
                        .filter(host -> without.stream().noneMatch(said -> isMeant(said, host)))
                        .map(host ->
                                "%s (%s)"
                                        .formatted(
                                                host.description().hostname(),
                                                host.id().substring(0, 8)))
                        .sorted()
                        .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw Answers.refusal(
                    Status.FAILED_PRECONDITION,
                    "cannot adopt: these hosts are offline, so Davit cannot check which controller they last connected to: %s; bring them back online, or skip each one with --without HOST"
                            .formatted(missing));
        }
        long highest =
                known.stream()
                        .mapToLong(host -> agents.highestEpoch(new HostId(host.id())).orElse(0))
                        .filter(obeyed -> believed(obeyed, mark))
                        .max()
                        .orElse(0);
        var change =
                new Change(
                        actor,
                        "davit.operator.v1.Adoption/Confirm",
                        "controller",
                        String.join(",", without));
        return changes.make(
                change,
                transaction -> {
                    StoredEpoch.raise(transaction, highest);
                    RestoredMark.remove(transaction);
                    return StoredEpoch.last(transaction);
                });
    }

    private void requireKnown(List<String> without, List<HostRecord> known) {
        for (String said : without) {
            if (known.stream().noneMatch(host -> isMeant(said, host))) {
                throw Answers.refusal(
                        Status.INVALID_ARGUMENT,
                        "cannot skip \"%s\" (--without): no host has this name; run `davit adopt` to list the hosts"
                                .formatted(io.davit.common.Names.printable(said)));
            }
        }
    }

    private boolean isMeant(String said, HostRecord host) {
        Optional<HostBinding> place = hosts.binding(new HostId(host.id()));
        return said.length() >= 6 && host.id().startsWith(said)
                || place.map(at -> said.equals(at.name())).orElse(false)
                || place.map(at -> said.equals(at.cluster() + "/" + at.name())).orElse(false);
    }
}
