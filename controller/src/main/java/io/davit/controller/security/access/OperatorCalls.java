package io.davit.controller.security.access;

import io.grpc.Context.CancellableContext;
import io.grpc.Status;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The calls that operators have open, by the serial number of the certificate that they came with:
 * each has a share of what the port serves, and all of them end with the operator's right.
 */
public final class OperatorCalls {

    /** Calls that one operator may have open; the port serves 64 at once. */
    static final int SHARE = 16;

    private final Clock clock;
    private final Map<String, Set<CancellableContext>> open = new HashMap<>();
    private final Map<String, Instant> newest = new HashMap<>();

    /** Serial numbers never come back: a call that passed its checks just before is caught here. */
    private final Set<String> ended = new HashSet<>();

    /** Nobody calls yet. */
    public OperatorCalls(Clock clock) {
        this.clock = clock;
    }

    /** Counts a call; false if the operator's share is used up. */
    boolean enter(String serial, CancellableContext call) {
        synchronized (this) {
            var calls = open.computeIfAbsent(serial, _ -> new HashSet<>());
            if (calls.size() >= SHARE) {
                return false;
            }
            calls.add(call);
            newest.put(serial, clock.instant());
            if (!ended.contains(serial)) {
                return true;
            }
        }
        endNow(call);
        return true;
    }

    /** The work of a call is over. */
    synchronized void leave(String serial, CancellableContext call) {
        open.computeIfPresent(
                serial,
                (_, calls) -> {
                    calls.remove(call);
                    return calls.isEmpty() ? null : calls;
                });
    }

    /** Ends all calls that came with these certificates, and every one that still comes. */
    void end(Collection<String> serials) {
        var calls = new HashSet<CancellableContext>();
        synchronized (this) {
            ended.addAll(serials);
            serials.forEach(serial -> calls.addAll(open.getOrDefault(serial, Set.of())));
        }
        calls.forEach(OperatorCalls::endNow);
    }

    private static void endNow(CancellableContext call) {
        call.cancel(
                Answers.refusal(
                        Status.PERMISSION_DENIED,
                        "the call was cancelled because your Davit user (operator) has been"
                                + " removed"));
    }

    /** When the newest call came with this certificate, if one did since the controller started. */
    synchronized Optional<Instant> newest(String serial) {
        return Optional.ofNullable(newest.get(serial));
    }
}
