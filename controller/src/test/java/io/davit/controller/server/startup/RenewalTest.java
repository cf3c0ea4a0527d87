package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.controller.security.audit.Actor;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.HostRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host's certificate ends; its right does not, until somebody takes it away. */
class RenewalTest {

    @TempDir private Path directory;

    private ControllerRig rig;
    private Credential anna;
    private TestAgent agent;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory);
        anna = rig.newAdmin("anna");
        agent = new TestAgent();
        rig.advance(Duration.ofDays(-5));
        agent.enrol(
                rig.serving().enrolmentPort(),
                rig.newToken(anna, CreateTokenRequest.getDefaultInstance()));
        rig.advance(Duration.ofDays(5));
    }

    @AfterEach
    void stop() {
        agent.close();
        rig.close();
    }

    private static KeyPair newKey() {
        return Keys.newP256(new SecureRandom());
    }

    /**
     * Nobody was here for long. Back in time, since a certificate that is made later than now opens
     * no connection yet.
     */
    private void hourPasses() {
        rig.advance(Duration.ofHours(-1));
    }

    private TestAgent renewed() throws Exception {
        return agent.renew(rig.serving().agentsPort(), newKey());
    }

    private static Status refusal(Callable<?> asking) {
        return catchThrowableOfType(StatusRuntimeException.class, asking::call).getStatus();
    }

    @Test
    void bothCertificatesAreGoodUntilTheNextOneIsShown() throws Exception {
        try (var next = renewed()) {
            assertThat(next.identity().getHostId()).isEqualTo(agent.identity().getHostId());
            assertThat(end(next)).isBetween(inDays(29), inDays(31));

            agent.connect(rig.serving().agentsPort());
            assertThat(agent.next().hasWelcome()).isTrue();

            next.connect(rig.serving().agentsPort());
            assertThat(next.next().hasWelcome()).isTrue();
            assertThat(agent.end().getCode()).isNotEqualTo(Status.Code.OK);

            try (var old = agent.reconnecting()) {
                old.connect(rig.serving().agentsPort());
                assertThat(old.end().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
            }
        }
    }

    @Test
    void aLostReplyIsGivenAgainAndNotASecondCertificate() throws Exception {
        KeyPair key = newKey();
        String first = agent.renew(rig.serving().agentsPort(), key).identity().toString();
        assertThat(agent.renew(rig.serving().agentsPort(), key).identity()).hasToString(first);
        assertThat(refusal(this::renewed).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);

        rig.advance(Duration.ofMinutes(2));
        assertThat(renewed().identity().toString()).isNotEqualTo(first);
    }

    @Test
    void aKeyThatAHostHasIsGivenToNoOther() throws Exception {
        assertThat(refusal(() -> agent.renew(rig.serving().agentsPort(), agent.key())).getCode())
                .isEqualTo(Status.Code.ALREADY_EXISTS);
    }

    @Test
    void aHostThatRenewsAllTheTimeIsToldToWait() throws Exception {
        try (var next = renewed()) {
            next.connect(rig.serving().agentsPort());
            assertThat(next.next().hasWelcome()).isTrue();
            assertThat(refusal(() -> next.renew(rig.serving().agentsPort(), newKey())).getCode())
                    .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        }
    }

    @Test
    void anEndedHostComesBackByItsKeyAndKeepsItsName() throws Exception {
        rig.advance(Duration.ofDays(365 + 80));
        var back = agent.rejoin(rig.serving().enrolmentPort());
        assertThat(back.identity().getHostId()).isEqualTo(agent.identity().getHostId());
        assertThat(end(back)).isAfter(inDays(365 + 100));
    }

    /** The disk of the machine was put back to a time before two renewals. */
    @Test
    void aHostWithACertificateOfLongAgoComesBackByItUnlessItIsHere() throws Exception {
        rig.advance(Duration.ofDays(-3));
        var second = renewed();
        second.connect(rig.serving().agentsPort());
        second.next();
        rig.advance(Duration.ofDays(3));
        try (var third = second.renew(rig.serving().agentsPort(), newKey())) {
            third.connect(rig.serving().agentsPort());
            third.next();
            second.close();
            assertThat(refusal(() -> agent.rejoin(rig.serving().enrolmentPort())).getCode())
                    .isEqualTo(Status.Code.ALREADY_EXISTS);
        }
        Awaitility.await()
                .until(
                        () -> refusal(() -> agent.rejoin(rig.serving().enrolmentPort())).getCode(),
                        Status.Code.UNAVAILABLE::equals);
        hourPasses();
        try (var back = agent.rejoin(rig.serving().enrolmentPort())) {
            back.connect(rig.serving().agentsPort());
            assertThat(back.next().hasWelcome()).isTrue();
        }
    }

    /** A copy of the disk that asks for a certificate all the time takes nothing from the host. */
    @Test
    void whoMayNotHaveTheSessionMakesNoCertificateTheHosts() throws Exception {
        agent.connect(rig.serving().agentsPort());
        assertThat(agent.next().hasWelcome()).isTrue();
        try (var copy = agent.copy().renew(rig.serving().agentsPort(), newKey()).copy()) {
            try (var beating = Executors.newSingleThreadScheduledExecutor()) {
                beating.scheduleAtFixedRate(
                        () -> agent.heartbeat(1), 0, 100, TimeUnit.MILLISECONDS);
                copy.connect(rig.serving().agentsPort());
                assertThat(copy.end().getCode()).isEqualTo(Status.Code.ALREADY_EXISTS);
                beating.shutdownNow();
            }
        }
        try (var same = agent.reconnecting()) {
            same.connect(rig.serving().agentsPort());
            assertThat(same.next().hasWelcome()).isTrue();
        }
    }

    @Test
    void whoseCertificateIsGoodConnectsWithIt() {
        assertThat(refusal(() -> agent.rejoin(rig.serving().enrolmentPort())).getCode())
                .isEqualTo(Status.Code.FAILED_PRECONDITION);
    }

    @Test
    void whoComesBackTooLateIsLetInByAPerson() throws Exception {
        rig.advance(Duration.ofDays(365 + 91));
        var refused = refusal(() -> agent.rejoin(rig.serving().enrolmentPort()));
        assertThat(refused.getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(refused.getDescription()).contains("more than 90 days ago", "hosts readmit");

        rig.foundation().hosts().readmit(Duration.ofDays(7), Actor.controller());
        assertThat(rig.foundation().hosts().ended()).hasSize(1);
        var returned = agent.rejoin(rig.serving().enrolmentPort());
        assertThat(returned.identity().getHostId()).isEqualTo(agent.identity().getHostId());

        rig.advance(Duration.ofDays(8));
        assertThat(refusal(() -> agent.rejoin(rig.serving().enrolmentPort())).getDescription())
                .contains("more than 90 days ago");
    }

    @Test
    void anotherKeyIsNotTheHost() throws Exception {
        try (var thief = new TestAgent()) {
            thief.enrol(
                    rig.serving().enrolmentPort(),
                    rig.newToken(anna, CreateTokenRequest.getDefaultInstance()));
            var claiming = thief.named(agent.identity().getHostId());
            assertThat(refusal(() -> claiming.rejoin(rig.serving().enrolmentPort())).getCode())
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void aRemovedHostGetsNothingMoreByWhateverItHas() throws Exception {
        var next = renewed();
        try (var connection = Connection.open(anna)) {
            connection.ask(c ->
                    c.hosts()
                            .remove(
                                    HostRequest.newBuilder()
                                            .setHostId(agent.identity().getHostId())
                                            .build()));
        }
        assertThat(refusal(this::renewed).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(refusal(() -> next.renew(rig.serving().agentsPort(), newKey())).getCode())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        for (TestAgent each : new TestAgent[] {agent, next}) {
            assertThat(refusal(() -> each.rejoin(rig.serving().enrolmentPort())).getCode())
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    private static Instant end(TestAgent agent) {
        return Pem.certificates(agent.identity().getCertificateChainPem())
                .getFirst()
                .getNotAfter()
                .toInstant();
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }
}
