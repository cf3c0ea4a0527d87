package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.JoinToken;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.proto.agent.v1.ControllerMessage;
import io.davit.proto.operator.v1.AuthoritiesRequest;
import io.davit.proto.operator.v1.AuthoritiesStatus;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.FinishRotationRequest;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Davit's own authorities are replaced, and nobody is lost by it. */
class AuthorityRotationTest {

    private static final AuthoritiesRequest NOTHING = AuthoritiesRequest.getDefaultInstance();

    /** 50 were tried. */
    private static final int HOSTS = Integer.getInteger("davit.test.hosts", 12);

    @TempDir private Path directory;

    private ControllerRig rig;
    private Path anna;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory);
        anna = directory.resolve("anna");
        rig.newAdmin("anna").write(anna);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    /** As her command does: the credential that is in her folder then, renewed if that is due. */
    private <A> A asAnna(Function<Connection, A> question) throws Exception {
        var there = Credential.read(anna);
        int port = rig.serving().operatorsPort();
        new Credential(
                        there.privateKeyPem(),
                        there.certificateChainPem(),
                        there.caBundlePem(),
                        "127.0.0.1:" + port)
                .write(anna);
        try (var connection = Connection.usual(anna)) {
            return connection.ask(question);
        }
    }

    private AuthoritiesStatus rotate() throws Exception {
        return asAnna(c -> c.authorities().rotate(NOTHING));
    }

    private AuthoritiesStatus status() throws Exception {
        return asAnna(c -> c.authorities().status(NOTHING));
    }

    private AuthoritiesStatus finish(boolean cutOff) throws Exception {
        return asAnna(c ->
                c.authorities()
                        .finish(FinishRotationRequest.newBuilder().setCutOff(cutOff).build()));
    }

    private TestAgent enrolled() throws Exception {
        var agent = new TestAgent();
        var token = token();
        await().ignoreExceptionsMatching(AuthorityRotationTest::isToldToWait)
                .until(() -> agent.enrol(rig.serving().enrolmentPort(), token).hasEnrolled());
        return agent;
    }

    /** From one address only so many connections are new in a second. */
    private static boolean isToldToWait(Throwable refusal) {
        return Status.fromThrowable(refusal).getCode() == Status.Code.UNAVAILABLE;
    }

    private JoinToken token() throws Exception {
        return JoinToken.parse(
                asAnna(c -> c.tokens().create(CreateTokenRequest.getDefaultInstance())).getToken());
    }

    /** Connects, and renews its certificate if it is told to. */
    private TestAgent following(TestAgent agent) throws Exception {
        agent.connect(rig.serving().agentsPort());
        assertThat(agent.next().hasWelcome()).isTrue();
        ControllerMessage told = agent.next();
        assertThat(told.hasRenew()).isTrue();
        var next = agent.renew(rig.serving().agentsPort(), Keys.newP256(new SecureRandom()));
        agent.close();
        next.connect(rig.serving().agentsPort());
        assertThat(next.next().hasWelcome()).isTrue();
        next.close();
        return next;
    }

    @Test
    void whoeverKnowsTheOldRootAloneGoesOnAndFollows() throws Exception {
        var agent = enrolled();
        String oldRoot = Credential.read(anna).caBundlePem();
        var before =
                JoinToken.parse(
                        asAnna(c -> c.tokens().create(CreateTokenRequest.getDefaultInstance()))
                                .getToken());

        rig.newAdmin("bob");
        var begun = rotate();
        assertThat(begun.hasBeside()).isTrue();
        assertThat(begun.getWaitingList())
                .anyMatch(who -> who.startsWith("host t1"))
                .contains("operator bob", "token " + before.id())
                .doesNotContain("operator anna");
        var refused = catchThrowableOfType(CliException.class, () -> finish(false));
        assertThat(refused)
                .hasMessageContaining("would lose access")
                .hasMessageContaining("host t1");

        assertThat(Pem.certificates(Credential.read(anna).caBundlePem())).hasSize(2);
        var next = following(agent);
        assertThat(Pem.certificates(next.identity().getCaBundlePem())).hasSize(2);
        var newcomer = new TestAgent();
        newcomer.enrol(rig.serving().enrolmentPort(), before);
        assertThat(token().pins()).hasSize(2);

        assertThat(status().getWaitingList())
                .allMatch(who -> who.startsWith("token ") || who.equals("operator bob"));
        assertThat(finish(true).hasBeside()).isFalse();
        assertThat(catchThrowableOfType(StatusRuntimeException.class, () -> connected(agent)))
                .as("a certificate of the authorities that ended")
                .isNotNull();
        following(newcomer);
        var settled = following(next);
        assertThat(settled.identity().getCaBundlePem())
                .isNotEqualTo(oldRoot)
                .isEqualTo(Credential.read(anna).caBundlePem());
        assertThat(status().getWaitingList()).containsExactly("operator bob");
    }

    private void connected(TestAgent agent) throws Exception {
        agent.renew(rig.serving().agentsPort(), Keys.newP256(new SecureRandom()));
    }

    @Test
    void thereIsAWayBackUntilTheEnd() throws Exception {
        var agent = enrolled();
        String first = status().getSigning().getPin();
        rotate();
        var followed = following(agent);
        var back = asAnna(c -> c.authorities().goBack(NOTHING));
        assertThat(back.getSigning().getPin()).isEqualTo(first);

        var returned = following(followed);
        assertThat(finish(false).getSigning().getPin()).isEqualTo(first);
        following(returned);
        var refused =
                catchThrowableOfType(
                        CliException.class, () -> asAnna(c -> c.authorities().goBack(NOTHING)));
        assertThat(refused).hasMessageContaining("no rotation is in progress");
    }

    /** One that was stolen ends at once; who is connected then renews over that very connection. */
    @Test
    void whoIsConnectedFollowsEvenWhereTheOldOnesEndAtOnce() throws Exception {
        var agent = enrolled();
        agent.connect(rig.serving().agentsPort());
        assertThat(agent.next().hasWelcome()).isTrue();
        rotate();
        finish(true);
        assertThat(agent.next().hasRenew()).isTrue();
        var next = agent.renewOverSession(Keys.newP256(new SecureRandom()));
        next.connect(rig.serving().agentsPort());
        assertThat(next.next().hasWelcome()).isTrue();
        next.close();
        agent.close();
    }

    /** Controllers and agents end in between, wherever they are. */
    @Test
    void aFleetFollowsThreeRotationsAndOneWayBack() throws Exception {
        long seed = new Random().nextLong();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        List<TestAgent> fleet = new ArrayList<>();
        for (int i = 0; i < HOSTS; i++) {
            fleet.add(enrolled());
        }
        int renewals = 0;
        for (int rotation = 1; rotation <= 4; rotation++) {
            rotate();
            if (rotation == 2) {
                renewals += follow(fleet, random);
                asAnna(c -> c.authorities().goBack(NOTHING));
            }
            renewals += follow(fleet, random);
            assertThat(status().getWaitingList()).allMatch(who -> who.startsWith("token "));
            finish(true);
            renewals += follow(fleet, random);
            assertThat(status().getWaitingList()).isEmpty();
        }
        System.out.println(renewals + " renewals of " + HOSTS + " hosts");
        assertThat(
                        asAnna(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()))
                                .getHostsList())
                .hasSize(HOSTS)
                .allMatch(host -> host.getState().equals("active"));
    }

    private int follow(List<TestAgent> fleet, Random random) throws Exception {
        int renewals = 0;
        int restartAt = random.nextInt(fleet.size());
        for (int i = 0; i < fleet.size(); i++) {
            if (i == restartAt) {
                rig.restart();
            }
            var agent = fleet.get(i);
            if (random.nextInt(5) == 0) {
                // it dies before it has saved what it got, and asks again for another key; the
                // clock goes back, since what is signed later than now opens no connection
                agent.renew(rig.serving().agentsPort(), Keys.newP256(new SecureRandom()));
                rig.advance(Duration.ofSeconds(-61));
                renewals++;
            }
            fleet.set(i, following(agent));
            renewals++;
        }
        return renewals;
    }

    @Test
    void aSecondRotationWaitsForTheEndOfTheFirst() throws Exception {
        rotate();
        var refused = catchThrowableOfType(CliException.class, this::rotate);
        assertThat(refused).hasMessageContaining("a rotation is already in progress");
    }
}
