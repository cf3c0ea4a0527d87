package io.davit.controller.server.api;

import io.davit.common.Names;
import io.davit.common.Nearest;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.accepted.StoredOperations;
import io.davit.controller.cluster.accepted.StoredPoolMembers;
import io.davit.controller.cluster.status.ClusterObserver;
import io.davit.controller.cluster.status.KnownCauses;
import io.davit.controller.engine.run.Operations;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.health.EventLog;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.proto.operator.v1.EventsRequest;
import io.davit.proto.operator.v1.EventsResponse;
import io.davit.proto.operator.v1.HealthGrpc;
import io.davit.proto.operator.v1.WhyRequest;
import io.davit.proto.operator.v1.WhyResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Clock;
import java.time.Instant;
import java.util.function.Predicate;

/** Why something is as it is, and what happened, for operators. */
public final class HealthService extends HealthGrpc.HealthImplBase {

    private final Explanations explanations;
    private final Events events;
    private final Clock clock;

    public HealthService(
            AcceptedClusters clusters,
            StoredPoolMembers members,
            StoredOperations operations,
            Operations running,
            ClusterObserver observer,
            Agents agents,
            Hosts hosts,
            AuditTrail audit,
            EventLog happened,
            Clock clock) {
        this.explanations =
                new Explanations(
                        clusters,
                        members,
                        operations,
                        running,
                        observer,
                        agents,
                        new FreeHosts(hosts, agents),
                        new WhyMessages(KnownCauses.compiledIn()));
        this.events = new Events(clusters, operations, audit, happened);
        this.clock = clock;
    }

    @Override
    public void why(WhyRequest request, StreamObserver<WhyResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    Predicate<String> sees = Peer.current()::sees;
                    return explanations
                            .of(request.getSubject(), sees)
                            .map(answer ->
                                    answer.toBuilder()
                                            .setNow(Answers.timestamp(clock.instant()))
                                            .build())
                            .orElseThrow(() ->
                                    Answers.refusal(
                                            Status.NOT_FOUND,
                                            "no host, cluster or operation is named "
                                                    + Names.printable(request.getSubject())
                                                    + Nearest.hint(
                                                            request.getSubject(),
                                                            explanations.subjects(sees)),
                                            "run `davit status` to list clusters and hosts, or"
                                                    + " `davit operations` to list operations"));
                });
    }

    @Override
    public void events(EventsRequest request, StreamObserver<EventsResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    Instant now = clock.instant();
                    Instant from =
                            request.hasSince()
                                    ? now.minusSeconds(request.getSince().getSeconds())
                                    : Instant.EPOCH;
                    return EventsResponse.newBuilder()
                            .addAllEvents(
                                    events.since(from, request.getCluster(), Peer.current()::sees))
                            .setNow(Answers.timestamp(now))
                            .build();
                });
    }
}
