package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.cli.support.LogReader;
import io.davit.cli.support.SupportBundle;
import io.davit.common.HostId;
import io.davit.common.JoinToken;
import io.davit.controller.Specs;
import io.davit.controller.security.access.AccessLevel;
import io.davit.proto.agent.v1.AgentMessage;
import io.davit.proto.agent.v1.ControllerMessage;
import io.davit.proto.agent.v1.JournalPage;
import io.davit.proto.agent.v1.JournalRequest;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.GetSpecRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests logs, accepted specs and support bundles against a whole controller and one agent. */
class LogsAndSupportBundleTest {

    private static final String K3S_PASSWORD = "9f3c1b7e5a2d4c6b";
    private static final String SPEC = "# registry password: hunter2\n" + Specs.SMALL;

    @TempDir private Path directory;

    private final TestAgent agent = new TestAgent();
    private final List<JournalRequest> requests = new CopyOnWriteArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private ControllerRig rig;
    private Credential admin;
    private JoinToken token;
    private Thread answering = Thread.ofVirtual().unstarted(() -> {});

    @BeforeEach
    void start() throws IOException {
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        admin = rig.newAdmin("anna");
        token =
                rig.newToken(
                        admin,
                        CreateTokenRequest.newBuilder().setUses(2).setAutoApprove(true).build());
        agent.enrol(rig.serving().enrolmentPort(), token);
        rig.accept(SPEC, Map.of("w1", new HostId(agent.identity().getHostId())));
    }

    @AfterEach
    void stop() {
        answering.interrupt();
        agent.close();
        rig.close();
    }

    private void connect(boolean readsJournal) throws IOException, InterruptedException {
        agent.open(rig.serving().agentsPort());
        var hello = AgentMessage.newBuilder();
        hello.getHelloBuilder()
                .setProtocolVersion(Protocol.PROTOCOL_CURRENT_VALUE)
                .setAgentVersion("test")
                .setAgentRunId("run")
                .setReadsJournal(readsJournal);
        agent.send(hello.build());
        assertThat(agent.next().hasWelcome()).isTrue();
        answering = Thread.ofVirtual().start(this::answer);
    }

    /** Serves the log in pages of two lines. Each heartbeat's reply drives the next heartbeat. */
    private void answer() {
        try {
            agent.heartbeat(0);
            while (agent.isOpen()) {
                ControllerMessage message = agent.next();
                if (message.hasHeartbeatAck()) {
                    agent.heartbeat(0);
                } else if (message.hasObserve()) {
                    var report = AgentMessage.newBuilder();
                    report.getObservationBuilder()
                            .setRequestId(message.getObserve().getRequestId())
                            .setDone(true);
                    agent.send(report.build());
                } else if (message.hasProbe()) {
                    var report = AgentMessage.newBuilder();
                    report.getProbeBuilder().setRequestId(message.getProbe().getRequestId());
                    agent.send(report.build());
                } else if (message.hasJournal()) {
                    requests.add(message.getJournal());
                    agent.send(
                            AgentMessage.newBuilder()
                                    .setJournal(page(message.getJournal()))
                                    .build());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private JournalPage page(JournalRequest request) {
        int from = request.getCursor().isEmpty() ? 0 : Integer.parseInt(request.getCursor());
        int to = Math.min(log.size(), from + 2);
        var page =
                JournalPage.newBuilder()
                        .setRequestId(request.getRequestId())
                        .setCursor(String.valueOf(to))
                        .setMore(to - from == 2);
        log.subList(from, to)
                .forEach(text ->
                        page.addEntriesBuilder()
                                .setTimeMs(1_500)
                                .setUnit("k3s-agent")
                                .setText(text));
        return page.build();
    }

    private static List<String> logs(Credential operator, String host, String unit) {
        try (var connection = Connection.open(operator)) {
            var lines = new ArrayList<String>();
            new LogReader(
                            request -> connection.ask(it -> it.logs().read(request)),
                            host,
                            unit,
                            100,
                            Duration.ZERO)
                    .read(100, line -> lines.add(LogReader.text(line)));
            return lines;
        }
    }

    @Test
    void readsAllPagesAndEscapesWhatATerminalWouldObey() throws Exception {
        connect(true);
        log.addAll(List.of("one", "two", "\u001b[2Jthree\nforged"));

        assertThat(logs(admin, "small/w1", ""))
                .containsExactly(
                        "1970-01-01T00:00:01.500Z k3s-agent: one",
                        "1970-01-01T00:00:01.500Z k3s-agent: two",
                        "1970-01-01T00:00:01.500Z k3s-agent: \\u001b[2Jthree\\u000aforged");
        assertThat(requests.getFirst().getUnitsList()).containsExactly("davit-agent", "k3s-agent");
    }

    @Test
    void readsOnlyUnitsOfTheHostsRoles() throws Exception {
        connect(true);

        assertThatThrownBy(() -> logs(admin, "w1", "etcd"))
                .hasMessageContaining("Davit does not run this unit on host w1");
        assertThatThrownBy(() -> logs(admin, "w7", ""))
                .hasMessageContaining("cannot find host \"w7\"");
        assertThat(requests).isEmpty();
        logs(admin, "w1", "k3s.service");
        assertThat(requests.getFirst().getUnitsList()).containsExactly("k3s-agent");
    }

    @Test
    void needsAMaintainerOfTheHostsCluster() throws Exception {
        connect(true);
        log.add("one");

        var viewer = rig.newOperator(admin, "vera", AccessLevel.VIEWER, List.of());
        var other = rig.newOperator(admin, "otto", AccessLevel.MAINTAINER, List.of("other"));
        var own = rig.newOperator(admin, "mia", AccessLevel.MAINTAINER, List.of("small"));

        assertThatThrownBy(() -> logs(viewer, "w1", "")).hasMessageContaining("maintainer");
        assertThatThrownBy(() -> logs(other, "w1", "")).hasMessage("cannot find host \"w1\"");
        assertThat(logs(own, "w1", "")).hasSize(1);
    }

    @Test
    void namesAnOfflineHostAndAnAgentThatIsTooOld() throws Exception {
        assertThatThrownBy(() -> logs(admin, "w1", ""))
                .hasMessageContaining("w1: its agent is offline");
        connect(false);
        assertThatThrownBy(() -> logs(admin, "w1", ""))
                .hasMessageContaining("w1: its agent is too old");
    }

    @Test
    void returnsTheAcceptedSpecUnchangedToOperatorsOfItsCluster() {
        try (var own =
                        Connection.open(
                                rig.newOperator(
                                        admin, "vera", AccessLevel.VIEWER, List.of("small")));
                var other =
                        Connection.open(
                                rig.newOperator(
                                        admin, "otto", AccessLevel.VIEWER, List.of("other")))) {
            assertThat(own.clusters().getSpec(GetSpecRequest.getDefaultInstance()).getSpecYaml())
                    .isEqualTo(SPEC);
            assertThatThrownBy(() ->
                            other.clusters()
                                    .getSpec(
                                            GetSpecRequest.newBuilder()
                                                    .setCluster("small")
                                                    .build()))
                    .hasMessageContaining("PERMISSION_DENIED");
        }
    }

    @Test
    void theBundleContainsNoSecret() throws Exception {
        connect(true);
        String key = admin.privateKeyPem().revealText();
        log.add("joining with K10" + "ab".repeat(32) + "::node:" + K3S_PASSWORD);
        log.add("enrolling with " + token.reveal());
        log.add(key);
        log.add("the last line");

        Map<String, String> files = bundle(admin);

        assertThat(files)
                .containsKeys(
                        "status.json",
                        "version.json",
                        "events.json",
                        "hosts.json",
                        "operations.json",
                        "operations/op-small.json",
                        "clusters/small/why.json",
                        "clusters/small/snapshots.json");
        assertThat(files).doesNotContainKey("missing.txt");
        assertThat(files.get("logs/small_w1.log")).contains("joining with", "the last line");
        assertThat(files.get("clusters/small/spec.yaml")).endsWith(Specs.SMALL);
        assertThat(String.join("\n", files.values()))
                .doesNotContain(
                        K3S_PASSWORD,
                        "hunter2",
                        token.reveal().split("\\.", -1)[2],
                        key.lines().skip(1).findFirst().orElseThrow(),
                        Files.readString(directory.resolve("monitoring.token")).strip());
    }

    @Test
    void theBundleListsWhatItCouldNotRead() throws Exception {
        Map<String, String> files = bundle(admin);

        assertThat(files).containsKey("status.json").doesNotContainKey("logs/small_w1.log");
        assertThat(files.get("missing.txt"))
                .startsWith("logs/small_w1.log: cannot read the logs of host w1");
    }

    private static Map<String, String> bundle(Credential operator) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var connection = Connection.open(operator)) {
            SupportBundle.write(connection, new SupportBundle.Selection("", List.of(), 100), bytes);
        }
        var files = new TreeMap<String, String>();
        try (var tar =
                new TarArchiveInputStream(
                        new GZIPInputStream(new ByteArrayInputStream(bytes.toByteArray())))) {
            for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                files.put(
                        entry.getName().replace("davit-support/", ""),
                        new String(tar.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
