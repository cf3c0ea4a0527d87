package io.davit.controller.server.listen;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.proto.operator.v1.ControllerGrpc;
import io.davit.proto.operator.v1.VersionRequest;
import io.davit.proto.operator.v1.VersionResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallLimitTest {

    private final BlockingQueue<StreamObserver<VersionResponse>> held = new LinkedBlockingQueue<>();
    private final Semaphore arrived = new Semaphore(0);
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        server =
                NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                        .intercept(new Arrivals())
                        .intercept(new CallLimit(1))
                        .addService(
                                new ControllerGrpc.ControllerImplBase() {
                                    @Override
                                    public void version(
                                            VersionRequest request,
                                            StreamObserver<VersionResponse> observer) {
                                        held.add(observer);
                                    }
                                })
                        .build()
                        .start();
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                        .usePlaintext()
                        .build();
    }

    /** Counts calls as their headers come, behind the limit. */
    private final class Arrivals implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> handler) {
            arrived.release();
            return handler.startCall(call, headers);
        }
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private StreamObserver<VersionResponse> taken() throws InterruptedException {
        StreamObserver<VersionResponse> observer = held.poll(10, TimeUnit.SECONDS);
        assertThat(observer).isNotNull();
        return java.util.Objects.requireNonNull(observer);
    }

    @Test
    void oneMoreThanTheLimitIsRefusedAtOnceAndAPlaceIsFreeAgainAfterAnAnswerOrABreak()
            throws Exception {
        var first =
                ControllerGrpc.newFutureStub(channel).version(VersionRequest.getDefaultInstance());
        var holding = taken();
        assertThat(code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        holding.onNext(VersionResponse.getDefaultInstance());
        holding.onCompleted();
        first.get(10, TimeUnit.SECONDS);

        var second =
                ControllerGrpc.newFutureStub(channel).version(VersionRequest.getDefaultInstance());
        taken();
        second.cancel(true);
        org.awaitility.Awaitility.await()
                .atMost(java.time.Duration.ofSeconds(10))
                .until(() -> {
                    var third =
                            ControllerGrpc.newFutureStub(channel)
                                    .withDeadlineAfter(200, TimeUnit.MILLISECONDS)
                                    .version(VersionRequest.getDefaultInstance());
                    boolean admitted = held.poll(150, TimeUnit.MILLISECONDS) != null;
                    third.cancel(true);
                    return admitted;
                });
    }

    @Test
    void aRequestThatNeverComesTakesNoPlace() throws Exception {
        var headersAtOnce =
                ControllerGrpc.getVersionMethod().toBuilder()
                        .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
                        .build();
        for (int i = 0; i < 10; i++) {
            channel.newCall(headersAtOnce, CallOptions.DEFAULT)
                    .start(new ClientCall.Listener<>() {}, new Metadata());
        }
        assertThat(arrived.tryAcquire(10, 10, TimeUnit.SECONDS)).isTrue();

        var honest =
                ControllerGrpc.newFutureStub(channel).version(VersionRequest.getDefaultInstance());
        var holding = taken();
        holding.onNext(VersionResponse.getDefaultInstance());
        holding.onCompleted();
        assertThat(honest.get(10, TimeUnit.SECONDS)).isNotNull();
    }

    private Status.Code code() {
        try {
            ControllerGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .version(VersionRequest.getDefaultInstance());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }
}
