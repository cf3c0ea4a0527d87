package io.davit.controller.server.api;

import io.davit.controller.security.access.Answers;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call by which a file comes in pieces. However it ends, what it holds is given back once, and it
 * is answered once: with what was made of the file, or with what was wrong.
 *
 * @param <Q> a piece
 * @param <A> the answer
 */
abstract class Upload<Q, A> implements StreamObserver<Q> {

    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

    private final StreamObserver<A> observer;
    private boolean ended;

    Upload(StreamObserver<A> observer) {
        this.observer = observer;
    }

    /**
     * Takes one piece.
     *
     * @throws StatusRuntimeException if the caller is to be told what is wrong with it
     * @throws IOException if it cannot be kept
     */
    abstract void take(Q piece) throws IOException;

    /** What the caller is told when a piece cannot be kept. */
    abstract StatusRuntimeException notKept(IOException why);

    /** What is made of the whole. */
    abstract A conclude();

    /** Gives back what it holds; called at each end. */
    abstract void forget();

    /** Answers before all has come; what comes after is not looked at. */
    final void answerNow(Supplier<A> answer) {
        ended = true;
        Answers.unary(
                observer,
                () -> {
                    try {
                        return answer.get();
                    } finally {
                        forget();
                    }
                });
    }

    @Override
    public final void onNext(Q piece) {
        if (ended) {
            return;
        }
        try {
            take(piece);
        } catch (StatusRuntimeException e) {
            refuse(e);
        } catch (IOException e) {
            refuse(notKept(e));
        }
    }

    private void refuse(StatusRuntimeException why) {
        ended = true;
        forget();
        observer.onError(why);
    }

    @Override
    public final void onError(Throwable why) {
        LOG.info("an upload was interrupted: {}", why.getMessage());
        ended = true;
        forget();
    }

    @Override
    public final void onCompleted() {
        if (!ended) {
            answerNow(this::conclude);
        }
    }
}
