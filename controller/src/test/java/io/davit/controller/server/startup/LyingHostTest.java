package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.HostId;
import io.davit.common.JoinToken;
import io.davit.controller.Specs;
import io.davit.proto.agent.v1.AgentMessage;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.EventsRequest;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.StatusRequest;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * A host of a cluster says whatever the protocol can say. Its own session may end with a reason; no
 * part of the controller stumbles over it, and operators' answers come and can be shown.
 */
class LyingHostTest {

    private static final int ROUNDS = Integer.getInteger("davit.test.rounds", 20);

    /** What a reason looks like; UNKNOWN and INTERNAL are what an exception becomes. */
    private static final Set<Status.Code> REASONS =
            EnumSet.of(
                    Status.Code.INVALID_ARGUMENT,
                    Status.Code.FAILED_PRECONDITION,
                    Status.Code.PERMISSION_DENIED,
                    Status.Code.RESOURCE_EXHAUSTED,
                    Status.Code.DEADLINE_EXCEEDED,
                    Status.Code.UNAVAILABLE,
                    Status.Code.ALREADY_EXISTS,
                    Status.Code.ABORTED);

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}&&[^\n]]");

    @TempDir private Path directory;

    private final long seed = new Random().nextLong();
    private final Random random = new Random(seed);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private ControllerRig rig;
    private Credential anna;

    @BeforeEach
    void start() throws Exception {
        System.out.println("seed " + seed);
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        anna = rig.newAdmin("anna");
        log.start();
        ((Logger) LoggerFactory.getLogger("io.davit")).addAppender(log);
    }

    @AfterEach
    void stop() {
        ((Logger) LoggerFactory.getLogger("io.davit")).detachAppender(log);
        rig.close();
    }

    private TestAgent host(JoinToken token) throws Exception {
        var agent = new TestAgent();
        agent.enrol(rig.serving().enrolmentPort(), token);
        return agent;
    }

    @Test
    void nothingThatTheProtocolCanSayMakesAnybodyElseStumble() throws Exception {
        var token =
                rig.newToken(
                        anna,
                        CreateTokenRequest.newBuilder().setUses(2).setAutoApprove(true).build());
        var honest = host(token);
        var liar = host(token);
        rig.accept(
                Specs.SMALL,
                Map.of(
                        "e1", new HostId(honest.identity().getHostId()),
                        "s1", new HostId(liar.identity().getHostId())));
        liar.connect(rig.serving().agentsPort());
        for (FieldDescriptor kind :
                AgentMessage.getDescriptor().getOneofs().getFirst().getFields()) {
            for (int i = 0; i < ROUNDS; i++) {
                if (!liar.isOpen()) {
                    assertThat(liar.end().getCode())
                            .as("after %s: %s", kind.getName(), liar.end())
                            .isIn(REASONS);
                    liar.close();
                    liar.connect(rig.serving().agentsPort());
                }
                liar.send(said(kind));
            }
            assertAnswers();
            assertThat(log.list)
                    .as(kind.getName())
                    .noneMatch(event -> event.getLevel().isGreaterOrEqual(Level.ERROR));
        }
        honest.connect(rig.serving().agentsPort());
        assertThat(honest.next().hasWelcome()).isTrue();
        honest.close();
        liar.close();
    }

    private void assertAnswers() {
        try (var connection = Connection.open(anna)) {
            for (Message answer :
                    List.of(
                            connection.ask(
                                    c -> c.hosts().list(ListHostsRequest.getDefaultInstance())),
                            connection.ask(c ->
                                    c.clusters()
                                            .status(
                                                    StatusRequest.newBuilder()
                                                            .setCluster("small")
                                                            .build())),
                            connection.ask(
                                    c -> c.health().events(EventsRequest.getDefaultInstance())))) {
                assertShown(answer);
            }
        }
    }

    private static void assertShown(Message answer) {
        for (Object value : answer.getAllFields().values()) {
            for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                switch (each) {
                    case Message inner -> assertShown(inner);
                    case String text -> assertThat(text).doesNotContainPattern(CONTROL);
                    default -> {} // it has no text
                }
            }
        }
    }

    private AgentMessage said(FieldDescriptor kind) {
        var message = AgentMessage.newBuilder();
        return message.setField(kind, filled(message.newBuilderForField(kind), 0)).build();
    }

    /** Half of its fields, each with something that no honest host would say. */
    private Message filled(Message.Builder message, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (random.nextBoolean()) {
                continue;
            }
            if (field.isRepeated()) {
                for (int i = random.nextInt(4); i > 0; i--) {
                    message.addRepeatedField(field, value(message, field, depth));
                }
            } else {
                message.setField(field, value(message, field, depth));
            }
        }
        return message.build();
    }

    private Object value(Message.Builder message, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case MESSAGE ->
                    depth > 8
                            ? message.newBuilderForField(field).build()
                            : filled(message.newBuilderForField(field), depth + 1);
            case STRING ->
                    one(
                            "",
                            "\u001b[2J\u202e",
                            "../../etc/passwd",
                            "\n{}",
                            "x".repeat(5_000),
                            "e1",
                            "s1",
                            "small",
                            "etcd",
                            "control-plane",
                            "k3s",
                            "-1",
                            "2026-13-45T99:00Z",
                            "198.18.0.999",
                            "::1%lo",
                            "\ud800",
                            "é".repeat(300));
            case BYTE_STRING ->
                    one(
                            ByteString.EMPTY,
                            ByteString.copyFrom(new byte[] {-1, 0, 48}),
                            ByteString.copyFrom(new byte[4_000]));
            case INT -> one(0, -1, 1, Integer.MIN_VALUE, Integer.MAX_VALUE);
            case LONG -> one(0L, -1L, 1L, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 53);
            case FLOAT -> one(Float.NaN, -1f, Float.MAX_VALUE);
            case DOUBLE -> one(Double.NaN, Double.NEGATIVE_INFINITY, -0.0, Double.MAX_VALUE);
            case BOOLEAN -> random.nextBoolean();
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(12));
        };
    }

    private Object one(Object... values) {
        return values[random.nextInt(values.length)];
    }
}
