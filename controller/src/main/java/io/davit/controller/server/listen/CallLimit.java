package io.davit.controller.server.listen;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Bounds how many unary calls are served at once; one more is answered RESOURCE_EXHAUSTED instead
 * of waiting. A call counts from the moment that its request is complete until its handler is done,
 * so that neither requests that never come nor callers that went away use up what is there. Streams
 * are bounded by the number of connections and the calls on each.
 */
final class CallLimit implements ServerInterceptor {

    private final Semaphore free;

    CallLimit(int callsAtOnce) {
        this.free = new Semaphore(callsAtOnce);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
        if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
            return handler.startCall(call, headers);
        }
        var place = new Place();
        var counted =
                new SimpleForwardingServerCall<Q, A>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        place.leave();
                        super.close(status, trailers);
                    }
                };
        return new SimpleForwardingServerCallListener<>(handler.startCall(counted, headers)) {
            @Override
            public void onHalfClose() {
                if (place.take()) {
                    super.onHalfClose();
                } else {
                    call.close(
                            Status.RESOURCE_EXHAUSTED.withDescription(
                                    "cannot serve the call: too many concurrent calls; try again"
                                            + " shortly"),
                            new Metadata());
                }
            }

            @Override
            public void onCancel() {
                place.leave();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                place.leave();
                super.onComplete();
            }
        };
    }

    /** That of one call, which takes it once at most. */
    private final class Place {
        private final AtomicBoolean taken = new AtomicBoolean();

        boolean take() {
            boolean admitted = free.tryAcquire();
            taken.set(admitted);
            return admitted;
        }

        void leave() {
            if (taken.compareAndSet(true, false)) {
                free.release();
            }
        }
    }
}
