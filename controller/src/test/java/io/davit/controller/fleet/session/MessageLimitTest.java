package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.davit.controller.SilentCall;
import io.davit.controller.server.listen.ListenerLimits;
import io.davit.proto.agent.v1.AgentGatewayGrpc;
import io.davit.proto.agent.v1.AgentMessage;
import io.davit.proto.agent.v1.CheckReport;
import io.davit.proto.agent.v1.CheckResult;
import io.davit.proto.agent.v1.EnrollmentGrpc;
import io.davit.proto.agent.v1.FetchArtifactRequest;
import io.davit.proto.agent.v1.HealthReport;
import io.davit.proto.agent.v1.Hello;
import io.davit.proto.agent.v1.Observation;
import io.davit.proto.agent.v1.ObservationReport;
import io.davit.proto.agent.v1.PackageState;
import io.davit.proto.agent.v1.RoleInventory;
import io.davit.proto.agent.v1.UnitState;
import io.davit.proto.agent.v1.WouldChange;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Of every type that a host may send, whatever is in it. */
final class MessageLimitTest {

    private static final int LONGEST = ListenerLimits.agents(1).messageBytes();

    /** What came of a message: it arrived at whoever serves the call, or the call has ended. */
    private static final class Call<Q, A> {

        private final MethodDescriptor<Q, A> method;
        private final List<Q> arrived = new ArrayList<>();
        private final List<String> heard = new ArrayList<>();
        private final List<Status> ended = new ArrayList<>();

        Call(MethodDescriptor<Q, A> method) {
            this.method = method;
        }

        Call<Q, A> send(byte[] wire) {
            return send(new MessageLimit(() -> "host/a", () -> 0, _ -> {}), wire);
        }

        Call<Q, A> send(MessageLimit limit, byte[] wire) {
            var listener =
                    limit.interceptCall(
                            new SilentCall<>(method, ended),
                            new Metadata(),
                            (call, _) ->
                                    new ServerCall.Listener<>() {
                                        @Override
                                        public void onMessage(Q message) {
                                            arrived.add(message);
                                        }

                                        @Override
                                        public void onCancel() {
                                            heard.add("cancelled " + call.isCancelled());
                                        }

                                        @Override
                                        public void onHalfClose() {
                                            heard.add("half closed");
                                        }
                                    });
            listener.onMessage(method.parseRequest(new ByteArrayInputStream(wire)));
            listener.onHalfClose();
            return this;
        }
    }

    private static List<MethodDescriptor<?, ?>> methods() {
        return Stream.of(
                        AgentGatewayGrpc.getServiceDescriptor(),
                        EnrollmentGrpc.getServiceDescriptor())
                .<MethodDescriptor<?, ?>>flatMap(service -> service.getMethods().stream())
                .toList();
    }

    private static Message example(MethodDescriptor<?, ?> method) {
        return (Message) method.parseRequest(new ByteArrayInputStream(new byte[0]));
    }

    /** One message for each list that the type has at any depth, with so many empty elements. */
    private static List<Message> filled(Descriptor type, int elements) {
        var all = new ArrayList<Message>();
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated()) {
                var list = DynamicMessage.newBuilder(type);
                for (int i = 0; i < elements; i++) {
                    list.addRepeatedField(
                            field, field.isMapField() ? entry(field, i) : empty(field));
                }
                all.add(list.build());
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                for (Message inner : filled(field.getMessageType(), elements)) {
                    var outer = DynamicMessage.newBuilder(type);
                    all.add(
                            (field.isRepeated()
                                            ? outer.addRepeatedField(field, inner)
                                            : outer.setField(field, inner))
                                    .build());
                }
            }
        }
        return all;
    }

    /** In a map only what has a key of its own is one more. */
    private static Message entry(FieldDescriptor map, int number) {
        var type = map.getMessageType();
        return DynamicMessage.newBuilder(type)
                .setField(type.findFieldByName("key"), Integer.toString(number, 36))
                .build();
    }

    private static Object empty(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> DynamicMessage.getDefaultInstance(field.getMessageType());
            case STRING -> "";
            case INT -> 0;
            case LONG -> 0L;
            case ENUM -> field.getEnumType().getValues().getFirst();
            case FLOAT, DOUBLE, BOOLEAN, BYTE_STRING ->
                    throw new AssertionError("say here what is empty: " + field.getFullName());
        };
    }

    private static byte[] unknownFields(int count) {
        var fields = UnknownFieldSet.newBuilder();
        for (int i = 0; i < count; i++) {
            fields.mergeVarintField(1_000 + i, 0);
        }
        return fields.build().toByteArray();
    }

    @Test
    void noTypeOfMessageBringsMoreElementsThanTheLimitToWhoeverServesIt() {
        int lists = 0;
        for (MethodDescriptor<?, ?> method : methods()) {
            var type = example(method).getDescriptorForType();
            for (Message message : filled(type, LONGEST / 12)) {
                assertThat(message.getSerializedSize()).isLessThan(LONGEST);
                assertRefused(method, message.toByteArray());
                lists++;
            }
            assertRefused(method, unknownFields(LONGEST / 5));
        }
        assertThat(lists).as("lists that a host may fill").isGreaterThan(40);
    }

    private static void assertRefused(MethodDescriptor<?, ?> method, byte[] wire) {
        var call = new Call<>(method).send(wire);
        assertThat(call.arrived).as(method.getFullMethodName()).isEmpty();
        assertThat(call.ended)
                .singleElement()
                .matches(status -> status.getCode() == Status.Code.RESOURCE_EXHAUSTED);
        assertThat(call.heard)
                .as("it hears of the end before the host does")
                .containsExactly("cancelled true");
    }

    @Test
    void theOnlyMessageOfACallIsShortSinceItIsKeptUntilTheCallerHasDone() {
        var request =
                FetchArtifactRequest.newBuilder()
                        .setSha256("0".repeat(MessageLimit.LONGEST_REQUEST))
                        .build();

        assertRefused(AgentGatewayGrpc.getFetchArtifactMethod(), request.toByteArray());
    }

    /** Its texts are cut before they are kept; what counts is what had to be read. */
    @Test
    void whoSaysTooMuchIsReadSlowlyWhateverIsKeptOfItAndOverAllItsSessions() {
        var pauses = new ArrayList<Duration>();
        var limit = new MessageLimit(() -> "host/a", () -> 0, pauses::add);
        var health = HealthReport.newBuilder();
        health.addRolesBuilder().addProbesBuilder().setLastError("x".repeat(500_000));
        byte[] wire = AgentMessage.newBuilder().setHealth(health).build().toByteArray();
        for (int i = 0; i < 40; i++) {
            new Call<>(AgentGatewayGrpc.getSessionMethod()).send(limit, wire);
        }
        assertThat(pauses.subList(0, 16)).containsOnly(Duration.ZERO);
        assertThat(pauses.getLast()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void whatIsNotTooMuchArrivesAsItWasSent() {
        var hello =
                AgentMessage.newBuilder()
                        .setHello(Hello.newBuilder().setAgentVersion("1.2.3 für alle"))
                        .build();

        var call = new Call<>(AgentGatewayGrpc.getSessionMethod()).send(hello.toByteArray());

        assertThat(call.arrived).containsExactly(hello);
        assertThat(call.ended).isEmpty();
        assertThat(call.heard).containsExactly("half closed");
    }

    @Test
    void noTextBringsLinesOrEscapesOfItsOwnWhereverItStands() {
        var role =
                RoleInventory.newBuilder()
                        .setRole("worker")
                        .addPackages(PackageState.newBuilder().setVersion("1\n\n2 hosts are new"))
                        .addUnits(
                                UnitState.newBuilder()
                                        .putParameters("a\r", "\u001b[2J\u2028\u202e"))
                        .addDataDirectories("\u0085");
        var observation =
                AgentMessage.newBuilder()
                        .setObservation(
                                ObservationReport.newBuilder()
                                        .setObservation(Observation.newBuilder().addRoles(role)))
                        .build();

        var call = new Call<>(AgentGatewayGrpc.getSessionMethod()).send(observation.toByteArray());

        var arrived = call.arrived.getFirst().getObservation().getObservation().getRoles(0);
        assertThat(arrived.getPackages(0).getVersion()).isEqualTo("1\\u000a\\u000a2 hosts are new");
        assertThat(arrived.getUnits(0).getParametersMap())
                .containsEntry("a\\u000d", "\\u001b[2J\\u2028\\u202e");
        assertThat(arrived.getDataDirectories(0)).isEqualTo("\\u0085");
    }

    @Test
    void aDifferenceKeepsItsLines() {
        var diff =
                AgentMessage.newBuilder()
                        .setCheck(
                                CheckReport.newBuilder()
                                        .addResults(
                                                CheckResult.newBuilder()
                                                        .setWouldChange(
                                                                WouldChange.newBuilder()
                                                                        .setDiff(
                                                                                "-a\n+\tb\u001b"))))
                        .build();

        var call = new Call<>(AgentGatewayGrpc.getSessionMethod()).send(diff.toByteArray());

        assertThat(call.arrived.getFirst().getCheck().getResults(0).getWouldChange().getDiff())
                .isEqualTo("-a\n+\tb\\u001b");
    }
}
