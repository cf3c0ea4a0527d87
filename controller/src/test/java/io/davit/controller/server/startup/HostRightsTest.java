package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.HostId;
import io.davit.common.JoinToken;
import io.davit.common.Keys;
import io.davit.controller.fleet.enroll.HostBinding;
import io.davit.controller.fleet.enroll.HostState;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.security.audit.Actor;
import io.davit.controller.security.audit.Change;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.EvictHostResponse;
import io.davit.proto.operator.v1.HostRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A machine in wrong hands is thrown out by one word, although it is in a cluster and here. */
class HostRightsTest {

    private static final HostBinding PLACE = new HostBinding("prod", "w1");
    private static final int ROUNDS = Integer.getInteger("davit.test.rounds", 3);

    @TempDir private Path directory;

    private ControllerRig rig;
    private Credential anna;
    private JoinToken token;
    private TestAgent agent;
    private HostId host;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory);
        anna = rig.newAdmin("anna");
        token =
                rig.newToken(
                        anna,
                        CreateTokenRequest.newBuilder().setUses(2).setAutoApprove(true).build());
        agent = new TestAgent();
        rig.advance(Duration.ofDays(-5));
        agent.enrol(rig.serving().enrolmentPort(), token);
        rig.advance(Duration.ofDays(5));
        agent.connect(rig.serving().agentsPort());
        agent.next();
        host = new HostId(agent.identity().getHostId());
        rig.foundation()
                .changes()
                .make(
                        new Change(Actor.controller(), "test", "host/" + host, ""),
                        transaction -> {
                            transaction.put(HostBinding.TABLE, host.value(), PLACE);
                            return host;
                        });
    }

    @AfterEach
    void stop() {
        agent.close();
        rig.close();
    }

    private EvictHostResponse evict() {
        var request = HostRequest.newBuilder().setHostId(host.value()).build();
        try (var connection = Connection.open(anna)) {
            return connection.ask(c -> c.hosts().evict(request));
        }
    }

    private static Status.Code refusal(Callable<?> asking) {
        return catchThrowableOfType(StatusRuntimeException.class, asking::call)
                .getStatus()
                .getCode();
    }

    @Test
    void itsSessionEndsAndNothingThatItHasOpensAnythingMore() throws Exception {
        var next = agent.renew(rig.serving().agentsPort(), Keys.newP256(new SecureRandom()));

        var answer = evict();

        assertThat(answer.getHost().getNameInCluster()).isEqualTo("w1");
        assertThat(agent.end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        for (TestAgent each : new TestAgent[] {agent.reconnecting(), next}) {
            each.connect(rig.serving().agentsPort());
            assertThat(each.end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(refusal(() -> each.rejoin(rig.serving().enrolmentPort())))
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void hostAfterHostIsCutOffWithinASecond() throws Exception {
        var took = new ArrayList<Duration>();
        for (int i = 0; i < ROUNDS; i++) {
            try (var next = new TestAgent()) {
                next.enrol(rig.serving().enrolmentPort(), token());
                next.connect(rig.serving().agentsPort());
                next.next();
                host = new HostId(next.identity().getHostId());
                long before = System.nanoTime();
                evict();
                next.end();
                took.add(Duration.ofNanos(System.nanoTime() - before));
            }
        }
        took.sort(Comparator.naturalOrder());
        System.out.println(
                "evicted: median %s, slowest %s".formatted(took.get(ROUNDS / 2), took.getLast()));
        assertThat(took.getLast()).isLessThan(Duration.ofSeconds(1));
    }

    private JoinToken token() {
        return rig.newToken(
                anna, CreateTokenRequest.newBuilder().setUses(1).setAutoApprove(true).build());
    }

    @Test
    void theTokenThatItCameByBringsInNobodyElse() {
        assertThat(evict().getRevokedToken()).isEqualTo(token.id());
        assertThatThrownBy(() -> new TestAgent().enrol(rig.serving().enrolmentPort(), token))
                .hasMessageContaining("revoked");
        assertThat(evict().getRevokedToken()).as("once").isEmpty();
    }

    /** A plan without it ends its binding as that of any worker that was given up. */
    @Test
    void itIsSeenUntilItsPlaceIsGoneAndIsNotLetInAgainByThat() {
        evict();
        assertThat(rig.foundation().agents().hosts())
                .singleElement()
                .satisfies(it -> assertThat(it.enrolment().retired()).isTrue());

        rig.foundation()
                .changes()
                .make(
                        new Change(Actor.controller(), "test", "host/" + host, ""),
                        transaction -> {
                            Retirement.begin(transaction, host, PLACE, true);
                            return host;
                        });

        assertThat(rig.foundation().agents().hosts()).isEmpty();
        assertThat(rig.foundation().hosts().find(host).orElseThrow().state())
                .isEqualTo(HostState.BANNED);
    }
}
