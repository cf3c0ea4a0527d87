package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.proto.agent.v1.AgentGatewayGrpc;
import io.davit.proto.agent.v1.AgentMessage;
import io.davit.proto.agent.v1.ControllerMessage;
import io.davit.proto.agent.v1.EndedUpgrade;
import io.davit.proto.agent.v1.Hello;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What one host may hold of the controller, however many connections it has. */
final class HostBudgetTest {

    @TempDir private Path directory;

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private ControllerRig rig;
    private TestAgent agent;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory);
        agent = new TestAgent();
        agent.enrol(
                rig.serving().enrolmentPort(),
                rig.newToken(rig.newAdmin("anna"), CreateTokenRequest.getDefaultInstance()));
        agent.connect(rig.serving().agentsPort());
        agent.next();
    }

    @AfterEach
    void stop() {
        agent.close();
        rig.close();
    }

    /** Another session of the same host; what it is told first is heard under its name. */
    private void hello(ManagedChannel channel, Hello.Builder hello) {
        AgentGatewayGrpc.newStub(channel)
                .session(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(ControllerMessage message) {
                                told.add(message.getKindCase().name());
                            }

                            @Override
                            public void onError(Throwable failure) {
                                told.add(Status.fromThrowable(failure).getCode().name());
                            }

                            @Override
                            public void onCompleted() {}
                        })
                .onNext(
                        AgentMessage.newBuilder()
                                .setHello(hello.setProtocolVersion(Protocol.PROTOCOL_CURRENT_VALUE))
                                .build());
    }

    private String next() throws InterruptedException {
        return String.valueOf(told.poll(10, TimeUnit.SECONDS));
    }

    @Test
    void oneConnectionWaitsForTheSessionOfAHostAndOthersAreToldToComeAgain() throws Exception {
        var channel = agent.channel(rig.serving().agentsPort());
        try {
            for (int i = 0; i < 4; i++) {
                hello(channel, Hello.newBuilder().setAgentRunId("another " + i));
            }

            assertThat(next()).isEqualTo("UNAVAILABLE");
            assertThat(next()).isEqualTo("UNAVAILABLE");
            assertThat(next()).isEqualTo("UNAVAILABLE");
            assertThat(next()).as("the holder was silent").isEqualTo("WELCOME");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aCloneThatComesFromEverNewAddressesIsToldOfSoOftenAndNoMore() {
        var id = new HostId(agent.identity().getHostId());
        var hosts = rig.foundation().hosts();
        for (int i = 0; i < 100; i++) {
            hosts.warn(id, "POSSIBLE_CLONE at 198.18.0." + i);
        }

        assertThat(hosts.find(id).orElseThrow().warnings())
                .hasSize(20)
                .startsWith("POSSIBLE_CLONE at 198.18.0.0");
    }

    @Test
    void aHelloThatIsLongerThanAnyHonestOneIsRefused() throws Exception {
        var channel = agent.channel(rig.serving().agentsPort());
        try {
            var last = EndedUpgrade.newBuilder();
            for (int i = 0; i < 50; i++) {
                last.addLogLines("x".repeat(4_000));
            }

            hello(channel, Hello.newBuilder().setLastUpgrade(last));

            assertThat(next()).isEqualTo("RESOURCE_EXHAUSTED");
        } finally {
            channel.shutdownNow();
        }
    }
}
