package io.davit.controller.fleet.trust;

import io.davit.common.HostId;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.TokenRecord;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.OperatorRecord;
import io.davit.controller.security.access.Operators;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.security.pki.Generations;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.Transaction;
import io.grpc.Status;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Replaces Davit's own authorities by others, with a way back.
 *
 * <pre>
 *   one counts ──rotate──▶ both count, the new one signs ──finish──▶ one counts
 *                              ▲                 │
 *                              └──── go back ────┘
 * </pre>
 *
 * Each step acts at once and on nobody's connection: hosts that are here renew their certificates
 * within seconds, others when they come, operators at their next command. Whoever has done so
 * trusts exactly the roots that count.
 */
public final class AuthorityRotation {

    private static final int MOST_NAMED = 10;

    private final Changes changes;
    private final Records records;
    private final ControllerPki pki;
    private final Hosts hosts;
    private final Operators operators;
    private final Runnable tellHosts;
    private final Clock clock;

    /**
     * @param tellHosts has agents that are connected renew their certificates
     */
    public AuthorityRotation(
            Changes changes,
            Records records,
            ControllerPki pki,
            Hosts hosts,
            Operators operators,
            Runnable tellHosts,
            Clock clock) {
        this.changes = changes;
        this.records = records;
        this.pki = pki;
        this.hosts = hosts;
        this.operators = operators;
        this.tellHosts = tellHosts;
        this.clock = clock;
    }

    /**
     * How it stands.
     *
     * @param roots that count, the one that signs first
     * @param since when the rotation began; empty if none is under way
     * @param followed hosts and operators that need nothing more
     * @param waiting who does, in words
     */
    public record Progress(
            List<X509Certificate> roots,
            Optional<Instant> since,
            int followed,
            List<String> waiting) {

        public Progress {
            roots = List.copyOf(roots);
            waiting = List.copyOf(waiting);
        }
    }

    /**
     * @param asking who asks needs nothing more: the command that does so renews their credential
     */
    public Progress progress(Actor asking) {
        var generations = pki.generations(records);
        var waiting = new ArrayList<String>();
        int followed = 0;
        for (HostRecord host : hosts.all()) {
            if (host.state().mayConnect()) {
                if (hosts.mustRenew(host)) {
                    waiting.add(named(host));
                } else {
                    followed++;
                }
            } else if (host.state() == HostState.PENDING
                    && host.pendingUntil().filter(clock.instant()::isBefore).isPresent()
                    && knowsOnlyTheOther(generations, host.enrolledAt())) {
                waiting.add(named(host) + ", which is waiting for approval");
            }
        }
        for (Operators.Known known : operators.list()) {
            OperatorRecord operator = known.record();
            if (!operator.removed()) {
                boolean behind =
                        !asking.name().equals("operator/" + operator.name())
                                && operators.mustRenew(operator);
                if (behind) {
                    waiting.add("operator " + operator.name());
                } else {
                    followed++;
                }
            }
        }
        waiting.addAll(tokens(generations));
        return new Progress(pki.roots(), generations.since(), followed, waiting);
    }

    private String named(HostRecord host) {
        String name =
                hosts.binding(new HostId(host.id()))
                        .map(place -> place.cluster() + "/" + place.name())
                        .orElse(host.description().hostname());
        return "host %s (%s)".formatted(name, host.id().substring(0, 12));
    }

    /** By what was said before the rotation a controller is known by the root of then alone. */
    private static boolean knowsOnlyTheOther(Generations generations, Instant at) {
        return generations.signsNewest() && generations.since().filter(at::isBefore).isPresent();
    }

    private List<String> tokens(Generations generations) {
        return records.all(TokenRecord.TABLE).stream()
                .map(Reads.Row::value)
                .filter(token -> knowsOnlyTheOther(generations, token.createdAt()))
                .filter(token -> token.isUsable(clock.instant()))
                .map(token -> "token " + token.id())
                .toList();
    }

    /** Makes another hierarchy, which signs from now on. */
    public Progress rotate(Actor actor) {
        return step(
                actor,
                "Rotate",
                now -> !now.rotates(),
                "cannot rotate the CAs: a rotation is already in progress",
                "complete it with `davit ca finish`, or roll it back with `davit ca back`",
                pki::rotate);
    }

    /** Has the ones before sign again. */
    public Progress goBack(Actor actor) {
        return step(
                actor,
                "GoBack",
                Generations::rotates,
                "cannot roll back: no rotation is in progress; a finished rotation cannot be rolled"
                        + " back, because its old CAs are deleted",
                "to create new CAs, run `davit ca rotate`",
                pki::goBack);
    }

    /**
     * Ends the trust in the ones that do not sign.
     *
     * @param cutOff whoever needs them still is cut off
     */
    public Progress finish(Actor actor, boolean cutOff) {
        List<String> waiting = cutOff ? List.of() : progress(actor).waiting();
        if (!waiting.isEmpty()) {
            throw Answers.refusal(
                    Status.FAILED_PRECONDITION,
                    "cannot finish the rotation: %d hosts, Davit users or join tokens would lose access: %s%s"
                            .formatted(
                                    waiting.size(),
                                    String.join(", ", waiting.stream().limit(MOST_NAMED).toList()),
                                    waiting.size() > MOST_NAMED ? ", …" : ""),
                    "wait until `davit ca` shows that they use the new CAs, or lock them out with"
                            + " `davit ca finish --yes`");
        }
        return step(
                actor,
                "Finish",
                Generations::rotates,
                "cannot finish the rotation: no rotation is in progress",
                "start one with `davit ca rotate`",
                pki::finish);
    }

    private Progress step(
            Actor actor,
            String method,
            Predicate<Generations> possible,
            String otherwise,
            String remedy,
            Consumer<Transaction> change) {
        changes.make(
                new Change(actor, "davit.operator.v1.Authorities/" + method, "controller", ""),
                transaction -> {
                    if (!possible.test(pki.generations(transaction))) {
                        throw Answers.refusal(Status.FAILED_PRECONDITION, otherwise, remedy);
                    }
                    change.accept(transaction);
                    return method;
                });
        pki.reload(records);
        tellHosts.run();
        return progress(actor);
    }
}
