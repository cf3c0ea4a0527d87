package io.davit.controller.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Secret;
import io.davit.controller.SilentCall;
import io.davit.controller.security.access.CredentialChecks.AcceptedHost;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.state.store.InMemoryStore;
import io.davit.proto.operator.v1.LocalGrpc;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GateTest {

    private static final MethodDescriptor<?, ?> METHOD = LocalGrpc.getStatusMethod();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AccessTable table = new AccessTable();
    private final List<Optional<Deadline>> seen = new ArrayList<>();
    private final List<Status> closed = new ArrayList<>();
    private Optional<String> adopting = Optional.empty();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aCallWithoutADeadlineIsGivenItsRows() {
        var row = table.find(METHOD.getFullMethodName()).orElseThrow().deadline().orElseThrow();

        call(LocalGrpc.getStatusMethod());

        assertThat(seen).hasSize(1);
        assertThat(seen.getFirst())
                .hasValueSatisfying(deadline ->
                        assertThat(deadline.timeRemaining(TimeUnit.MILLISECONDS))
                                .isBetween(1L, row.toMillis()));
    }

    @Test
    void aCallsOwnDeadlineCountsOnlyWhereItIsTheEarlierOne() {
        var row = table.find(METHOD.getFullMethodName()).orElseThrow().deadline().orElseThrow();
        var early = Deadline.after(5, TimeUnit.SECONDS);
        var late = Deadline.after(100, TimeUnit.DAYS);

        Context.current().withDeadline(early, timer).run(() -> call(LocalGrpc.getStatusMethod()));
        Context.current().withDeadline(late, timer).run(() -> call(LocalGrpc.getStatusMethod()));

        assertThat(seen).hasSize(2);
        assertThat(seen.getFirst()).contains(early);
        assertThat(seen.getLast().orElseThrow().timeRemaining(TimeUnit.MILLISECONDS))
                .isLessThanOrEqualTo(row.toMillis());
    }

    @Test
    void inAdoptModeOnlyMarkedCallsReachTheirHandler() {
        adopting = Optional.of("restored from a backup");

        call(LocalGrpc.getStatusMethod());
        assertThat(seen).hasSize(1);

        call(PeerClass.ENROLLING, io.davit.proto.agent.v1.EnrollmentGrpc.getFinishMethod());
        assertThat(seen).hasSize(1);
        assertThat(closed)
                .extracting(Status::getCode, Status::getDescription)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                Status.Code.UNAVAILABLE,
                                "cannot call davit.agent.v1.Enrollment/Finish: restored from a"
                                        + " backup"));
    }

    private <Q, A> void call(MethodDescriptor<Q, A> method) {
        call(PeerClass.LOCAL, method);
    }

    private <Q, A> void call(PeerClass listener, MethodDescriptor<Q, A> method) {
        var gate =
                new Gate(
                        listener,
                        table,
                        new Everybody(),
                        new OperatorCalls(Clock.systemUTC()),
                        new Changes(new InMemoryStore(), Secret.ofText("key"), Clock.systemUTC()),
                        timer,
                        adopting);
        gate.interceptCall(
                new SilentCall<>(method, closed),
                new Metadata(),
                (_, _) -> {
                    seen.add(Optional.ofNullable(Context.current().getDeadline()));
                    return new ServerCall.Listener<>() {};
                });
    }

    private static final class Everybody implements CredentialChecks {

        @Override
        public Result ofHost(Peer agent) {
            return new AcceptedHost();
        }

        @Override
        public Result ofOperator(Peer operator) {
            return new AcceptedHost();
        }

        @Override
        public boolean mustRenew(String serial) {
            return false;
        }
    }
}
