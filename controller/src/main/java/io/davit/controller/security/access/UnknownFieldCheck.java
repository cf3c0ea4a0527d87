package io.davit.controller.security.access;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Refuses an operator's request that sets a field which this controller does not know. Protobuf
 * would drop the field, and the controller would do something other than what a newer client asked.
 */
public final class UnknownFieldCheck implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
        return new SimpleForwardingServerCallListener<>(handler.startCall(call, headers)) {
            private boolean refused;

            @Override
            public void onMessage(Q request) {
                if (refused) {
                    return;
                }
                Optional<String> unknown = unknownField(request);
                refused = unknown.isPresent();
                if (unknown.isPresent()) {
                    call.close(refusal(unknown.get()), new Metadata());
                } else {
                    super.onMessage(request);
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private static Status refusal(String field) {
        return Status.INVALID_ARGUMENT.withDescription(
                ("cannot serve the request: it sets %s, which this controller does not support."
                                + " Upgrade the controller, or omit the new option")
                        .formatted(field));
    }

    private static Optional<String> unknownField(Object value) {
        if (value instanceof Message message) {
            return message.getUnknownFields().asMap().keySet().stream()
                    .findFirst()
                    .map(number -> "field " + number + " of " + name(message))
                    .or(() -> unknownField(message.getAllFields().values()));
        }
        Collection<?> values = value instanceof Collection<?> many ? many : List.of();
        return values.stream().flatMap(it -> unknownField(it).stream()).findFirst();
    }

    private static String name(Message message) {
        return message.getDescriptorForType().getName();
    }
}
