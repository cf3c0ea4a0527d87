package io.davit.controller.security.access;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.BooleanSupplier;

/** A call that a timer may close while its handler answers: whoever comes second does nothing. */
final class ClosingOnce<Q, A> extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {

    private final Object lock = new Object();
    private final BooleanSupplier mustRenew;
    private boolean closed;
    private Runnable whenClosed = () -> {};

    /**
     * @param mustRenew asked at the end: whether the caller's credential is to be renewed
     */
    ClosingOnce(ServerCall<Q, A> call, BooleanSupplier mustRenew) {
        super(call);
        this.mustRenew = mustRenew;
    }

    void whenClosed(Runnable action) {
        whenClosed = action;
    }

    @Override
    public void sendHeaders(Metadata headers) {
        synchronized (lock) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }
    }

    @Override
    public void sendMessage(A message) {
        synchronized (lock) {
            if (!closed) {
                super.sendMessage(message);
            }
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            if (mustRenew.getAsBoolean()) {
                RenewalNotice.addTo(trailers);
            }
            super.close(status, trailers);
        }
        whenClosed.run();
    }
}
