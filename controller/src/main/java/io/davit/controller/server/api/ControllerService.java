package io.davit.controller.server.api;

import io.davit.common.SourceId;
import io.davit.controller.security.access.Answers;
import io.davit.proto.agent.v1.Protocol;
import io.davit.proto.operator.v1.ControllerGrpc;
import io.davit.proto.operator.v1.VersionRequest;
import io.davit.proto.operator.v1.VersionResponse;
import io.grpc.stub.StreamObserver;
import java.time.Clock;
import java.util.Map;
import java.util.function.Supplier;

/** What operators ask of the controller itself. */
public final class ControllerService extends ControllerGrpc.ControllerImplBase {

    private final String version;
    private final long epoch;
    private final Clock clock;
    private final Supplier<Map<String, Integer>> agents;

    /**
     * @param version of this controller
     * @param agents how many connected hosts run each version
     */
    public ControllerService(
            String version, long epoch, Clock clock, Supplier<Map<String, Integer>> agents) {
        this.version = version;
        this.epoch = epoch;
        this.clock = clock;
        this.agents = agents;
    }

    @Override
    public void version(VersionRequest request, StreamObserver<VersionResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var answer =
                            VersionResponse.newBuilder()
                                    .setVersion(version)
                                    .setSourceId(SourceId.current())
                                    .setProtocol(Protocol.PROTOCOL_CURRENT_VALUE)
                                    .setEpoch(epoch)
                                    .setNow(Answers.timestamp(clock.instant()));
                    agents.get()
                            .forEach((each, hosts) ->
                                    answer.addAgentsBuilder().setVersion(each).setHosts(hosts));
                    return answer.build();
                });
    }
}
