package io.davit.controller.security.access;

import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers a unary call; what goes wrong inside is logged here and told to the peer in general. Also
 * the small pieces that all answers are made of.
 */
public final class Answers {

    private static final Logger LOG = LoggerFactory.getLogger(Answers.class);

    private Answers() {}

    /** Computes an answer. The controller interrupts it when it stops. */
    public interface Work<A> {
        A get() throws InterruptedException;
    }

    /**
     * Answers with what the supplier returns.
     *
     * @param work throws {@link StatusRuntimeException} for what the peer is to be told
     */
    public static <A> void unary(StreamObserver<A> observer, Work<A> work) {
        A answer;
        try {
            answer = work.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            observer.onError(
                    refusal(
                            Status.UNAVAILABLE,
                            "cannot finish the request: the controller is stopping"));
            return;
        } catch (StatusRuntimeException refused) {
            observer.onError(refused);
            return;
        } catch (RuntimeException failure) {
            LOG.error("cannot handle a call from {}", Peer.current().name(), failure);
            observer.onError(
                    Status.INTERNAL
                            .withDescription(
                                    "internal error in the controller; see the controller's log")
                            .asRuntimeException());
            return;
        }
        observer.onNext(answer);
        observer.onCompleted();
    }

    /** A point in time, as messages carry it. */
    public static Timestamp timestamp(Instant at) {
        return Timestamp.newBuilder()
                .setSeconds(at.getEpochSecond())
                .setNanos(at.getNano())
                .build();
    }

    /**
     * What is read from a request.
     *
     * @param reading throws IllegalArgumentException, whose message the peer is told, for what
     *     cannot be
     */
    public static <T> T valid(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException e) {
            throw refusal(Status.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        }
    }

    /** A refusal with "cannot VERB OBJECT: cause" as its text. */
    public static StatusRuntimeException refusal(Status status, String message) {
        return status.withDescription(message).asRuntimeException();
    }

    /** The same with what a person can do. */
    public static StatusRuntimeException refusal(Status status, String message, String remedy) {
        return status.withDescription(message).asRuntimeException(RemedyNotice.of(remedy));
    }
}
