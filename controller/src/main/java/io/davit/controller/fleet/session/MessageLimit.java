package io.davit.controller.fleet.session;

import com.google.protobuf.Message;
import io.davit.controller.security.access.Peer;
import io.davit.proto.agent.v1.AgentMessage;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every message of a host passes here before anything reads or keeps it. One that is larger than
 * any honest one ends its call; of all others the text is in plain lines. Who says more than any
 * honest host is read slowly, over all its connections.
 */
public final class MessageLimit implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(MessageLimit.class);

    /** In lists and maps, at any depth. */
    static final int MOST_ELEMENTS = 10_000;

    /** Of the only message of a call, which is kept until the caller has closed its side. */
    static final int LONGEST_REQUEST = 16 << 10;

    /** By the names of those who call. */
    private final Map<String, MessageRate> rates = new ConcurrentHashMap<>();

    private final Supplier<String> caller;
    private final LongSupplier nanoTime;
    private final Pause pause;

    /** Lets time pass. */
    interface Pause {
        void of(Duration length) throws InterruptedException;
    }

    public MessageLimit() {
        this(() -> Peer.current().name(), System::nanoTime, Thread::sleep);
    }

    MessageLimit(Supplier<String> caller, LongSupplier nanoTime, Pause pause) {
        this.caller = caller;
        this.nanoTime = nanoTime;
        this.pause = pause;
    }

    private void pauseAfter(Message message) {
        var rate = rates.computeIfAbsent(caller.get(), _ -> new MessageRate(nanoTime));
        try {
            pause.of(rate.pauseAfter(message.getSerializedSize()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Why this cannot be taken; empty: it can. */
    private static Optional<String> tooMuch(Message message, boolean single) {
        if (single && message.getSerializedSize() > LONGEST_REQUEST) {
            return Optional.of((LONGEST_REQUEST >> 10) + " KiB");
        }
        return ForeignMessage.elements(message) > MOST_ELEMENTS
                ? Optional.of(MOST_ELEMENTS + " elements")
                : Optional.empty();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
        var ending = new EndingCall<>(call);
        return new Limited<>(ending, handler.startCall(ending, headers));
    }

    /** To whoever serves it, a call that is refused is one that the host has given up. */
    private static final class EndingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private volatile boolean refused;

        EndingCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public boolean isCancelled() {
            return refused || super.isCancelled();
        }
    }

    private final class Limited<Q> extends SimpleForwardingServerCallListener<Q> {

        private final EndingCall<Q, ?> call;
        private final boolean single;

        Limited(EndingCall<Q, ?> call, ServerCall.Listener<Q> listener) {
            super(listener);
            this.call = call;
            this.single = call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        @Override
        @SuppressWarnings("unchecked") // it has the type of what it is made from
        public void onMessage(Q message) {
            if (call.refused) {
                return;
            }
            var why = tooMuch((Message) message, single);
            if (why.isPresent()) {
                refuse("a message has more than " + why.get());
            } else {
                super.onMessage((Q) ForeignMessage.inPlainLines((Message) message));
                if (message instanceof AgentMessage said) {
                    pauseAfter(said);
                }
            }
        }

        /** First who serves it, who then sends nothing more; then the host. */
        private void refuse(String why) {
            LOG.warn(
                    "closing call {} from {}: {}",
                    call.getMethodDescriptor().getFullMethodName(),
                    caller.get(),
                    why);
            call.refused = true;
            super.onCancel();
            call.close(Status.RESOURCE_EXHAUSTED.withDescription(why), new Metadata());
        }

        @Override
        public void onHalfClose() {
            if (!call.refused) {
                super.onHalfClose();
            }
        }
    }
}
