package io.davit.agent.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.davit.agent.enroll.Enroller;
import io.davit.agent.enroll.Renewer;
import io.davit.agent.enroll.TokenSource;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.identity.IdentityStore.Found;
import io.davit.agent.identity.Machine;
import io.davit.agent.link.ControllerChannels;
import io.davit.agent.link.FakeController;
import io.davit.agent.link.TestPki;
import io.davit.agent.session.ControllerLink;
import io.davit.agent.session.FakeEngine;
import io.davit.agent.session.FakeUpgrade;
import io.davit.agent.session.Session;
import io.davit.agent.system.FakeProcesses;
import io.davit.agent.system.ManualClock;
import io.davit.agent.system.UnitJournal;
import io.davit.common.AtomicFiles;
import io.davit.common.CheckedChain;
import io.davit.common.JoinToken;
import io.davit.proto.agent.v1.HostFacts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent whole but for its engine, against a controller over TLS. */
final class AgentTest {

    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final Machine HERE = new Machine("aaaa", "");

    @TempDir Path state;

    private final ManualClock clock = ManualClock.byHand();
    private final FakeController controller;

    AgentTest() throws IOException {
        controller = new FakeController(new TestPki());
    }

    @BeforeEach
    void provideToken() throws IOException {
        putToken(controller.token);
    }

    @AfterEach
    void close() throws InterruptedException {
        controller.close();
    }

    @Test
    void theTokenGoesOnlyAfterTheWelcome() throws Exception {
        controller.welcomesToHoldBack.set(3);
        try (var agent = new Running(HERE)) {
            until(() -> controller.sessions.size() == 1);
            assertThat(token()).exists();
            passUntil(() -> controller.sessions.size() == 3);
            assertThat(token()).exists();
            passUntil(() -> !Files.exists(token()));
            assertThat(controller.sessions).hasSizeGreaterThanOrEqualTo(4);
            assertThat(agent.thread.isAlive()).isTrue();
        }
    }

    @Test
    void aRestartUsesTheIdentityAndEnrolsNoMore() throws Exception {
        try (var _ = new Running(HERE)) {
            passUntil(() -> !Files.exists(token()));
        }
        try (var _ = new Running(HERE)) {
            until(() -> controller.sessions.size() == 2);
        }
        assertThat(controller.finishes).hasValue(1);
    }

    @Test
    void onAnotherMachineTheIdentityIsNotUsedUntilANewTokenComes() throws Exception {
        try (var _ = new Running(HERE)) {
            passUntil(() -> !Files.exists(token()));
        }
        int before = controller.sessions.size();
        try (var _ = new Running(new Machine("bbbb", ""))) {
            passUntil(() -> clock.asked().contains(Duration.ofSeconds(5)));
            assertThat(controller.sessions).hasSize(before);
            assertThat(state.resolve("identity")).doesNotExist();
            assertThat(state.resolve("identity.stale")).exists();

            putToken(controller.token);
            passUntil(() -> controller.hostsByKey.size() == 2);
        }
    }

    @Test
    void aRefusedHostEnrolsAnewWithANewToken() throws Exception {
        try (var _ = new Running(HERE)) {
            passUntil(() -> !Files.exists(token()));
            controller.refusing = true;
            controller.session().fail(io.grpc.Status.UNAVAILABLE);
            passUntil(() -> controller.sessions.size() >= 3);
            assertThat(controller.finishes).hasValue(1);

            Files.move(state.resolve("identity/host"), state.resolve("host"));
            Files.writeString(
                    state.resolve("identity/host"),
                    Files.readString(state.resolve("host"))
                            .replace(controller.token.id(), "aaaaaaaaaa"));
        }
        try (var _ = new Running(HERE)) {
            putToken(controller.token);
            passUntil(() -> controller.hostsByKey.size() == 2);
            assertThat(state.resolve("identity.refused")).exists();
        }
    }

    @Test
    void aCertificateIsRenewedLongBeforeItsEndAndTheNextOneShownAtOnce() throws Exception {
        controller.certificatesEndIn = Duration.ofMinutes(10);
        try (var _ = new Running(HERE)) {
            until(() -> controller.sessions.size() == 1);
            var first = controller.session().key();
            controller.certificatesEndIn = Duration.ofDays(365);
            passUntil(() -> controller.sessions.size() == 2);
            assertThat(controller.renewals).hasValue(1);
            assertThat(controller.session().key()).isNotEqualTo(first);
        }
        try (var _ = new Running(HERE)) {
            until(() -> controller.sessions.size() == 3);
            assertThat(controller.session().key()).isEqualTo(controller.sessions.get(1).key());
        }
        assertThat(controller.finishes).hasValue(1);
    }

    /** The controller's state was restored from a time before the renewal, or the host's disk. */
    @Test
    void whoseCertificateIsUnknownComesBackByItAndGetsAnother() throws Exception {
        try (var _ = new Running(HERE)) {
            until(() -> controller.sessions.size() == 1);
            controller.forgotten.add(controller.session().key());
            controller.session().fail(io.grpc.Status.UNAVAILABLE);
            passUntil(() -> controller.sessions.size() >= 3);
            assertThat(controller.forgotten).doesNotContain(controller.session().key());
            assertThat(onDisk()).contains(controller.session().key());
        }
        assertThat(controller.rejoins).hasValue(1);
        assertThat(controller.hostsByKey).hasSize(1);
    }

    @Test
    void whoseCertificateHasEndedAndIsNotTakenBackEnrolsAnewWithANewToken() throws Exception {
        controller.certificatesEndIn = Duration.ofHours(-1);
        controller.refusing = true;
        try (var _ = new Running(HERE)) {
            passUntil(() -> Files.exists(state.resolve("identity/host")));
        }
        controller.certificatesEndIn = Duration.ofDays(365);
        Path host = state.resolve("identity/host");
        Files.writeString(
                host, Files.readString(host).replace(controller.token.id(), "aaaaaaaaaa"));
        try (var _ = new Running(HERE)) {
            passUntil(() -> controller.finishes.get() == 2);
        }
        assertThat(controller.rejoins).hasValue(0);
    }

    @Test
    void aHostThatWasOffUntilItsCertificateEndedComesBackByItself() throws Exception {
        controller.certificatesEndIn = Duration.ofHours(-1);
        try (var _ = new Running(HERE)) {
            passUntil(() -> onDisk().isPresent());
            controller.certificatesEndIn = Duration.ofDays(365);
            passUntil(() -> controller.sessions.size() == 1);
        }
        assertThat(controller.rejoins).hasPositiveValue();
        assertThat(controller.hostsByKey).hasSize(1);
    }

    private final class Running implements AutoCloseable {

        private final ControllerChannels channels = new ControllerChannels(CheckedChain.none());
        private final Session session;
        private final Thread thread;

        Running(Machine machine) {
            var link = new ControllerLink();
            session =
                    new Session(
                            controller.gatewayAddress(),
                            channels,
                            link,
                            new FakeEngine(link.ports()),
                            new FakeUpgrade(),
                            new UnitJournal(new FakeProcesses(), List.of(), InstantSource.system()),
                            HostFacts::getDefaultInstance,
                            "1",
                            "run",
                            clock,
                            new SecureRandom());
            var identities = new IdentityStore(state);
            var enroller =
                    new Enroller(
                            controller.enrolmentAddress(),
                            state,
                            new TokenSource(token(), Optional.empty()),
                            identities,
                            machine,
                            HostFacts::getDefaultInstance,
                            channels,
                            clock,
                            new SecureRandom());
            var renewer =
                    new Renewer(
                            controller.enrolmentAddress(),
                            channels,
                            identities,
                            clock,
                            new SecureRandom());
            var agent = new Agent(new OwnIdentity(machine, identities, enroller, renewer), session);
            thread =
                    Thread.ofVirtual()
                            .start(
                                    new FutureTask<>(() -> {
                                        agent.live();
                                        return true;
                                    }));
        }

        @Override
        public void close() throws InterruptedException {
            thread.interrupt();
            thread.join(DEADLINE);
            session.close();
            channels.close();
        }
    }

    /** The key of the identity that the next start uses. */
    private Optional<PublicKey> onDisk() throws IOException {
        return new IdentityStore(state).load(HERE) instanceof Found.Usable(var identity)
                ? Optional.of(identity.chain().getFirst().getPublicKey())
                : Optional.empty();
    }

    private Path token() {
        return state.resolve("token");
    }

    private void putToken(JoinToken token) throws IOException {
        AtomicFiles.write(token(), token.reveal().getBytes(StandardCharsets.US_ASCII), 0600);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(DEADLINE).pollInterval(Duration.ofMillis(5)).until(condition);
    }

    private void passUntil(Callable<Boolean> condition) {
        until(() -> {
            clock.pass(Duration.ofSeconds(1));
            return condition.call();
        });
    }
}
