package io.davit.cli.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/** Logs each call for {@code --debug}. Messages are never logged, because they contain secrets. */
record CallLog(Invocation invocation, String address) implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        if (invocation.debugLog().isEmpty()) {
            return next.newCall(method, options);
        }
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                invocation.debug("calling %s at %s".formatted(method.getFullMethodName(), address));
                super.start(timed(method.getFullMethodName(), listener), headers);
            }
        };
    }

    private <A> ClientCall.Listener<A> timed(String method, ClientCall.Listener<A> listener) {
        long start = System.nanoTime();
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                invocation.debug("%s: %s after %d ms".formatted(method, status.getCode(), millis));
                super.onClose(status, trailers);
            }
        };
    }
}
