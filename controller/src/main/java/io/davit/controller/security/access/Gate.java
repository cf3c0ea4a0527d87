package io.davit.controller.security.access;

import io.davit.controller.security.access.CredentialChecks.AcceptedHost;
import io.davit.controller.security.access.CredentialChecks.AcceptedOperator;
import io.davit.controller.security.access.CredentialChecks.Refused;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gate of one listener. Each call passes, in this order:
 *
 * <ol>
 *   <li>identity: the certificate names exactly one peer of this listener's class;
 *   <li>credential: it is one that was given out and counts, asked of the state now;
 *   <li>table: the method's row is for this class and this access level, and for who has to do with
 *       some clusters only;
 *   <li>mode: a controller in adopt mode answers only what the table marks for it;
 *   <li>deadline: no call lasts longer than its row says;
 *   <li>share: an operator has only so many calls open;
 *   <li>the handler.
 * </ol>
 *
 * A call whose time is over, or whose operator is removed, is closed here; its handler is told that
 * it was cancelled. What is refused is recorded, at a bounded rate.
 */
public final class Gate implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(Gate.class);

    private final PeerClass listener;
    private final AccessTable table;
    private final CredentialChecks credentials;
    private final OperatorCalls calls;
    private final Changes changes;
    private final ScheduledExecutorService timer;
    private final Optional<String> adopting;

    /**
     * The gate of the listener for this class of peers.
     *
     * @param adopting since when and why this controller is in adopt mode, for who is refused;
     *     empty if it is not
     */
    public Gate(
            PeerClass listener,
            AccessTable table,
            CredentialChecks credentials,
            OperatorCalls calls,
            Changes changes,
            ScheduledExecutorService timer,
            Optional<String> adopting) {
        this.listener = listener;
        this.table = table;
        this.credentials = credentials;
        this.calls = calls;
        this.changes = changes;
        this.timer = timer;
        this.adopting = adopting;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
        String method = call.getMethodDescriptor().getFullMethodName();
        Optional<Peer> identified = PeerIdentity.of(listener, call.getAttributes());
        if (identified.isEmpty()) {
            return refuse(
                    call,
                    Optional.empty(),
                    Status.UNAUTHENTICATED,
                    "the caller has no valid credential");
        }
        Peer peer;
        switch (check(identified.get())) {
            case AcceptedHost _ -> peer = identified.get();
            case AcceptedOperator operator -> peer = identified.get().with(operator);
            case Refused refused -> {
                return refuse(call, identified, Status.PERMISSION_DENIED, refused.why());
            }
        }
        Optional<Rule> rule = table.find(method).filter(row -> row.peers() == listener);
        if (rule.isEmpty()) {
            return refuse(
                    call,
                    identified,
                    Status.PERMISSION_DENIED,
                    "this port does not serve that method");
        }
        Optional<AccessLevel> needed = rule.get().needed();
        if (needed.isPresent()
                && !peer.access().map(level -> level.includes(needed.get())).orElse(false)) {
            return refuse(
                    call,
                    Optional.of(peer),
                    Status.PERMISSION_DENIED,
                    "this requires the access level %s, but %s has the level %s"
                            .formatted(
                                    needed.get().text(),
                                    peer.name(),
                                    peer.access().map(AccessLevel::text).orElse("none")));
        }
        if (!peer.clusters().isEmpty() && !rule.get().withinClusters()) {
            return refuse(
                    call,
                    Optional.of(peer),
                    Status.PERMISSION_DENIED,
                    "this requires access to all clusters, but %s is limited to specific clusters"
                            .formatted(peer.name()));
        }
        if (adopting.isPresent() && !rule.get().whileAdopting()) {
            return refuse(call, Optional.of(peer), notWhileAdopting(), adopting.get());
        }
        var guarded =
                new ClosingOnce<>(
                        call,
                        () ->
                                listener == PeerClass.OPERATOR
                                        && credentials.mustRenew(peer.serial()));
        return serve(guarded, headers, handler, peer, rule.get());
    }

    /** A newcomer may come again later by itself; a person is to decide first. */
    private Status notWhileAdopting() {
        return listener == PeerClass.ENROLLING ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION;
    }

    private CredentialChecks.Result check(Peer peer) {
        return switch (listener) {
            case AGENT -> credentials.ofHost(peer);
            case OPERATOR -> credentials.ofOperator(peer);
            // their right is the connection itself: uid 0, or the token inside the message
            case ENROLLING, LOCAL -> new AcceptedHost();
        };
    }

    private <Q, A> ServerCall.Listener<Q> serve(
            ClosingOnce<Q, A> guarded,
            Metadata headers,
            ServerCallHandler<Q, A> handler,
            Peer peer,
            Rule rule) {
        Context context = Context.current().withValue(Peer.KEY, peer);
        CancellableContext bounded =
                rule.deadline()
                        .map(limit ->
                                context.withDeadlineAfter(
                                        limit.toMillis(), TimeUnit.MILLISECONDS, timer))
                        .orElseGet(context::withCancellation);
        guarded.whenClosed(() -> bounded.cancel(null));
        bounded.addListener(
                ended -> {
                    // where the connection or the caller ended it, gRPC answers
                    if (ended.cancellationCause() != null && !context.isCancelled()) {
                        guarded.close(status(ended.cancellationCause()), new Metadata());
                    }
                },
                Runnable::run);
        if (peer.operator().isPresent() && !calls.enter(peer.serial(), bounded)) {
            guarded.close(
                    Status.RESOURCE_EXHAUSTED.withDescription(
                            "cannot serve the call: %s already has %d open calls; wait until one finishes"
                                    .formatted(peer.name(), OperatorCalls.SHARE)),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(
                Contexts.interceptCall(bounded, guarded, headers, handler)) {
            @Override
            public void onComplete() {
                calls.leave(peer.serial(), bounded);
                if (bounded.cancellationCause() == null) {
                    super.onComplete();
                } else {
                    super.onCancel();
                }
            }

            @Override
            public void onCancel() {
                calls.leave(peer.serial(), bounded);
                super.onCancel();
            }
        };
    }

    private static Status status(Throwable cause) {
        return cause instanceof StatusRuntimeException refusal
                ? refusal.getStatus()
                : Status.DEADLINE_EXCEEDED.withDescription("the call timed out");
    }

    private <Q, A> ServerCall.Listener<Q> refuse(
            ServerCall<Q, A> call, Optional<Peer> peer, Status status, String why) {
        String method = call.getMethodDescriptor().getFullMethodName();
        call.close(status.withDescription("cannot call " + method + ": " + why), new Metadata());
        Peer known = peer.orElseGet(() -> Peer.unnamed(listener, ""));
        LOG.warn("denied call {} from {} ({}): {}", method, known.name(), known.ip(), why);
        try {
            changes.denied(
                    listener.name(), new Change(known.actor(), method, known.name(), ""), why);
        } catch (RuntimeException e) {
            LOG.error("cannot record a denied call", e);
        }
        return new ServerCall.Listener<>() {};
    }
}
