package io.davit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.proto.operator.v1.ApplyRequest;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.ClustersGrpc;
import io.davit.proto.operator.v1.OperationEvent;
import io.davit.proto.operator.v1.OperationsGrpc;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlanRequest;
import io.davit.proto.operator.v1.PlanResponse;
import io.davit.proto.operator.v1.PlannedStep;
import io.davit.proto.operator.v1.Removal;
import io.davit.proto.operator.v1.WatchOperationRequest;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Runs {@code davit apply} against a fake controller whose plan removes a host. */
@Timeout(60)
class ApplyCommandTest {

    private static final Plan PLAN =
            Plan.newBuilder()
                    .setDigest("d1")
                    .addRemovals(Removal.newBuilder().setHost("w2").addRoles("worker"))
                    .addAllSteps(
                            Collections.nCopies(
                                    30,
                                    PlannedStep.newBuilder()
                                            .setHost("w2")
                                            .setTitle("drain node w2")
                                            .setDataLoss("emptyDir")
                                            .build()))
                    .build();

    @TempDir private Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final StringWriter out = new StringWriter();
    private final EventLoopGroup threads =
            new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private Server server;

    private final class Clusters extends ClustersGrpc.ClustersImplBase {
        @Override
        public void plan(PlanRequest request, StreamObserver<PlanResponse> answer) {
            calls.add("plan");
            answer.onNext(PlanResponse.newBuilder().setPlan(PLAN).build());
            answer.onCompleted();
        }

        @Override
        public void apply(ApplyRequest request, StreamObserver<ChangeResponse> answer) {
            boolean approved = request.getPlanDigest().equals(PLAN.getDigest());
            calls.add(approved ? "start" : "ask");
            var response = ChangeResponse.newBuilder();
            answer.onNext(
                    (approved ? response.setOperationId("op1") : response.setNeedsApproval(PLAN))
                            .build());
            answer.onCompleted();
        }
    }

    private static final class NeverEnding extends OperationsGrpc.OperationsImplBase {
        @Override
        public void watch(WatchOperationRequest request, StreamObserver<OperationEvent> events) {}
    }

    @BeforeEach
    void serve() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new DomainSocketAddress(directory.resolve("s").toFile()))
                        .channelType(EpollServerDomainSocketChannel.class)
                        .bossEventLoopGroup(threads)
                        .workerEventLoopGroup(threads)
                        .addService(new Clusters())
                        .addService(new NeverEnding())
                        .build()
                        .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.shutdownNow().awaitTermination();
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    private int apply(String... options) {
        var command = new ApplyCommand();
        var arguments = new ArrayList<>(List.of("-f", "../examples/ha.yaml"));
        arguments.addAll(List.of(options));
        new CommandLine(command)
                .setOut(new PrintWriter(out))
                .parseArgs(arguments.toArray(String[]::new));
        try (var connection = Connection.local(directory.resolve("s"))) {
            return command.apply(connection);
        }
    }

    @Test
    void aDryRunOnlyPlansEvenIfApproved() {
        assertThat(apply("--dry-run", "--yes")).isEqualTo(ExitCode.CHANGES);
        assertThat(out.toString()).contains("- Remove  1 worker  w2").doesNotContain("drain node");

        apply("--dry-run", "-v");
        assertThat(out.toString()).contains("drain node w2");
        assertThat(calls).containsExactly("plan", "plan");
    }

    @Test
    void withoutApprovalTheSummaryIsShownAndNothingStarts() {
        assertThatThrownBy(() -> apply("-o", "json"))
                .hasMessageContainingAll(
                        "approval is required", "Data loss:  emptyDir (w2)", "- Remove");
        assertThat(calls).containsExactly("ask");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--yes", "-y", "--auto-approve"})
    void eachSpellingApprovesAndTheDataLossIsStillShown(String option) {
        assertThat(apply(option, "--detach")).isEqualTo(ExitCode.OK);
        assertThat(calls).containsExactly("ask", "start");
        assertThat(out.toString()).contains("Data loss:  emptyDir (w2)");
    }

    @Test
    void aTimeoutStopsWaitingAndSaysHowToReattach() {
        assertThatThrownBy(() -> apply("-y", "--timeout", "1s"))
                .hasMessage("timed out after 1s; operation op1 continues on the controller")
                .isInstanceOfSatisfying(
                        CliException.class,
                        e -> {
                            assertThat(e.exitCode()).isEqualTo(ExitCode.FAILED);
                            assertThat(e.remedy()).contains("davit operations watch op1");
                        });
    }

    @Test
    void anInvalidTimeoutIsRejectedBeforeAnythingStarts() {
        assertThatThrownBy(() -> apply("-y", "--timeout", "soon"))
                .hasMessageContainingAll("--timeout", "invalid duration \"soon\"");
        assertThat(calls).isEmpty();
    }
}
