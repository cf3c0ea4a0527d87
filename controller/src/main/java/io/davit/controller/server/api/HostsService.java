package io.davit.controller.server.api;

import io.davit.common.HostId;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.LiveHosts;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.EvictHostResponse;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.HostReply;
import io.davit.proto.operator.v1.HostRequest;
import io.davit.proto.operator.v1.HostsGrpc;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.ListHostsResponse;
import io.davit.proto.operator.v1.ReadmitHostsRequest;
import io.davit.proto.operator.v1.ReadmitHostsResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Optional;

/** What operators see of hosts, and decide about them. */
public final class HostsService extends HostsGrpc.HostsImplBase {

    private static final Duration USUAL_READMISSION = Duration.ofDays(7);
    private static final Duration LONGEST_READMISSION = Duration.ofDays(30);

    private final Hosts hosts;
    private final LiveHosts live;

    /** Answers from the state and from the sessions. */
    public HostsService(Hosts hosts, LiveHosts live) {
        this.hosts = hosts;
        this.live = live;
    }

    @Override
    public void list(ListHostsRequest request, StreamObserver<ListHostsResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var peer = Peer.current();
                    var places = hosts.bindings();
                    var answer = ListHostsResponse.newBuilder();
                    for (HostRecord host : hosts.all()) {
                        var place = Optional.ofNullable(places.get(host.id()));
                        // those of others' clusters are none of the caller's business
                        if (place.filter(it -> !peer.sees(it.cluster())).isEmpty()) {
                            answer.addHosts(view(host, place));
                        }
                    }
                    return answer.build();
                });
    }

    @Override
    public void approve(HostRequest request, StreamObserver<HostReply> observer) {
        Answers.unary(
                observer,
                () -> {
                    HostId id = hosts.resolve(request.getHostId());
                    return reply(hosts.approve(id, Peer.current().actor()));
                });
    }

    @Override
    public void remove(HostRequest request, StreamObserver<HostReply> observer) {
        Answers.unary(
                observer,
                () -> {
                    HostId id = hosts.resolve(request.getHostId());
                    HostRecord removed = hosts.remove(id, Peer.current().actor());
                    live.end(id, "the host was removed");
                    return reply(removed);
                });
    }

    @Override
    public void evict(HostRequest request, StreamObserver<EvictHostResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    HostId id = hosts.resolve(request.getHostId());
                    var evicted = hosts.evict(id, Peer.current().actor());
                    live.end(id, "the host was evicted");
                    return EvictHostResponse.newBuilder()
                            .setHost(view(evicted.host()))
                            .setRevokedToken(evicted.revokedToken().orElse(""))
                            .build();
                });
    }

    @Override
    public void readmit(
            ReadmitHostsRequest request, StreamObserver<ReadmitHostsResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var lasting =
                            request.hasLasting()
                                    ? Duration.ofSeconds(request.getLasting().getSeconds())
                                    : USUAL_READMISSION;
                    if (!lasting.isPositive() || lasting.compareTo(LONGEST_READMISSION) > 0) {
                        throw Answers.refusal(
                                Status.INVALID_ARGUMENT,
                                "cannot readmit hosts: expected a duration of at most 30 days");
                    }
                    int ended = hosts.ended().size();
                    var until = hosts.readmit(lasting, Peer.current().actor());
                    return ReadmitHostsResponse.newBuilder()
                            .setUntil(Answers.timestamp(until))
                            .setEnded(ended)
                            .build();
                });
    }

    private HostReply reply(HostRecord host) {
        return HostReply.newBuilder().setHost(view(host)).build();
    }

    private String state(HostRecord host, HostId id) {
        boolean wiped =
                host.state() == HostState.RETIRED
                        && hosts.retirement(id).flatMap(Retirement::wipedAt).isPresent();
        return host.state().text() + (wiped ? " (wiped)" : "");
    }

    private Host view(HostRecord host) {
        return view(host, hosts.binding(new HostId(host.id())));
    }

    private Host view(HostRecord host, Optional<HostBinding> bound) {
        HostId id = new HostId(host.id());
        Host.Builder view =
                Host.newBuilder()
                        .setHostId(host.id())
                        .setHostname(host.description().hostname())
                        .setState(state(host, id))
                        .setFingerprintWords(host.fingerprintWords())
                        .setAgentVersion(host.description().agentVersion())
                        .setOs(host.description().os())
                        .setEnrolledAt(Answers.timestamp(host.enrolledAt()))
                        .addAllWarnings(host.warnings())
                        .setCluster("unassigned");
        bound.ifPresent(place -> view.setCluster(place.cluster()).setNameInCluster(place.name()));
        live.seen(id)
                .ifPresent(seen ->
                        view.setAddress(seen.peerAddress())
                                .addAllReportedAddresses(seen.reportedAddresses())
                                .setConnected(seen.connected())
                                .setAgentVersion(seen.agentVersion())
                                .setLastSeen(Answers.timestamp(seen.lastSeen()))
                                .addAllWarnings(seen.warnings()));
        return view.build();
    }
}
