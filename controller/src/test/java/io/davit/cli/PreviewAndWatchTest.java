package io.davit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.controller.Specs;
import io.davit.controller.server.startup.ControllerRig;
import io.davit.controller.server.startup.Engine;
import io.davit.controller.server.startup.IdleEngine;
import io.davit.controller.server.startup.TestAgent;
import io.davit.proto.operator.v1.AgentsGrpc;
import io.davit.proto.operator.v1.AgentsUpgrade;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.ClusterStatus;
import io.davit.proto.operator.v1.ClustersGrpc;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.EtcdSnapshotsGrpc;
import io.davit.proto.operator.v1.Event;
import io.davit.proto.operator.v1.EventsRequest;
import io.davit.proto.operator.v1.EventsResponse;
import io.davit.proto.operator.v1.HealthGrpc;
import io.davit.proto.operator.v1.ListAgentsRequest;
import io.davit.proto.operator.v1.ListAgentsResponse;
import io.davit.proto.operator.v1.Plan;
import io.davit.proto.operator.v1.PlanRequest;
import io.davit.proto.operator.v1.PlanResponse;
import io.davit.proto.operator.v1.RebootHostsRequest;
import io.davit.proto.operator.v1.RestoreSnapshotRequest;
import io.davit.proto.operator.v1.StatusRequest;
import io.davit.proto.operator.v1.StatusResponse;
import io.davit.proto.operator.v1.UpgradeAgentsRequest;
import io.davit.proto.operator.v1.UpgradeAgentsResponse;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code --dry-run}, {@code --watch} and {@code --timeout} against a controller with fixed answers.
 */
class PreviewAndWatchTest {

    private static final ChangeResponse PLAN =
            ChangeResponse.newBuilder()
                    .setNeedsApproval(Plan.newBuilder().setCluster("small").setDigest("abc"))
                    .build();
    private static final AgentsUpgrade RUNNING =
            AgentsUpgrade.newBuilder().setId("u1").setVersion("0.9.9").setState("running").build();

    private final String realHome = System.getProperty("user.home");
    private final List<Message> requests = new CopyOnWriteArrayList<>();

    @TempDir private Path home;
    private ControllerRig rig;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("user.home", home.toString());
        Engine idle = IdleEngine.create();
        rig =
                ControllerRig.start(
                        home.resolve("controller"),
                        _ ->
                                new Engine(
                                        List.of(
                                                new Clusters(),
                                                new Snapshots(),
                                                new Agents(),
                                                new Health()),
                                        List.of(),
                                        idle.signer(),
                                        idle.gate(),
                                        idle.files(),
                                        idle.blobs(),
                                        idle.clusters(),
                                        idle.agentVersions(),
                                        idle.stop()));
        rig.newAdmin("anna").write(Credential.folderBelow(home));
    }

    @AfterEach
    void stop() {
        System.setProperty("user.home", realHome);
        rig.close();
    }

    private static Typed run(String line) {
        return Typed.run(line + " --context default");
    }

    @Test
    void aDryRunNeverApprovesThePlanEvenWithYes() {
        for (String line : List.of("hosts reboot --needed small", "etcd restore one")) {
            Typed result = run(line + " --dry-run -y -o yaml");

            assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.CHANGES);
            assertThat(result.out()).contains("digest: abc");
        }
        assertThat(run("agents upgrade --dry-run -y").out()).contains("would be upgraded to 0.9.9");
        assertThat(requests)
                .containsExactly(
                        RebootHostsRequest.newBuilder().setCluster("small").build(),
                        RestoreSnapshotRequest.newBuilder().setName("one").build(),
                        UpgradeAgentsRequest.newBuilder().setDryRun(true).build());
    }

    @Test
    void anAgentUpgradeIsNotAwaitedPastItsTimeout() {
        assertThat(run("agents upgrade -y --timeout soon").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(requests).isEmpty();

        Typed result = run("agents upgrade -y --timeout 1s");

        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(result.err()).contains("timed out waiting for upgrade u1");
    }

    @Test
    void aWatchOfEventsPrintsEachEventOnce() {
        Typed result = run("events --watch --timeout 5s");

        assertThat(result.exitCode()).isZero();
        assertThat(result.out())
                .containsOnlyOnce("MESSAGE")
                .containsOnlyOnce("event 1")
                .containsOnlyOnce("event 2");
    }

    @Test
    void aWatchOfTheStatusEndsWithTheLastHealth() {
        assertThat(run("status -w --timeout 1s -o json").exitCode()).isEqualTo(ExitCode.DOWN);
    }

    @Test
    void aDryRunOfAReplacementOnlyPlansAndLeavesTheFileUnchanged() throws Exception {
        Path file = Files.writeString(home.resolve("cluster.yaml"), Specs.SMALL);
        try (var spare = new TestAgent()) {
            spare.enrol(
                    rig.serving().enrolmentPort(),
                    rig.newToken(rig.newAdmin("ben"), CreateTokenRequest.getDefaultInstance()));
            spare.connect(rig.serving().agentsPort());
            spare.next();

            Typed result = run("replace w2 -f " + file + " --dry-run -y");

            assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.CHANGES);
            assertThat(result.out()).contains("at 127.0.0.1 to replace w2", "Cluster small");
        }
        assertThat(file).hasContent(Specs.SMALL);
        assertThat(requests)
                .singleElement()
                .isInstanceOfSatisfying(
                        PlanRequest.class,
                        request -> {
                            assertThat(request.getReplaceList()).containsExactly("w2");
                            assertThat(request.getSpecYaml().toStringUtf8()).contains("127.0.0.1");
                        });
    }

    private <A> void reply(Message request, StreamObserver<A> observer, A answer) {
        requests.add(request);
        observer.onNext(answer);
        observer.onCompleted();
    }

    private final class Clusters extends ClustersGrpc.ClustersImplBase {
        @Override
        public void plan(PlanRequest request, StreamObserver<PlanResponse> to) {
            var answer = PlanResponse.newBuilder();
            answer.getPlanBuilder().setCluster("small").addNewBindingsBuilder().setHost("w2");
            reply(request, to, answer.build());
        }

        @Override
        public void rebootHosts(RebootHostsRequest request, StreamObserver<ChangeResponse> to) {
            reply(request, to, PLAN);
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> to) {
            var down = ClusterStatus.newBuilder().setHealth("down");
            reply(request, to, StatusResponse.newBuilder().addClusters(down).build());
        }
    }

    private final class Snapshots extends EtcdSnapshotsGrpc.EtcdSnapshotsImplBase {
        @Override
        public void restore(RestoreSnapshotRequest request, StreamObserver<ChangeResponse> to) {
            reply(request, to, PLAN);
        }
    }

    private final class Agents extends AgentsGrpc.AgentsImplBase {
        @Override
        public void upgrade(
                UpgradeAgentsRequest request, StreamObserver<UpgradeAgentsResponse> to) {
            reply(request, to, UpgradeAgentsResponse.newBuilder().setUpgrade(RUNNING).build());
        }

        @Override
        public void list(ListAgentsRequest request, StreamObserver<ListAgentsResponse> to) {
            reply(request, to, ListAgentsResponse.newBuilder().setNewestUpgrade(RUNNING).build());
        }
    }

    /** Each answer repeats the earlier events and adds one. */
    private final class Health extends HealthGrpc.HealthImplBase {
        @Override
        public void events(EventsRequest request, StreamObserver<EventsResponse> to) {
            var answer = EventsResponse.newBuilder();
            for (int i = 1; i <= requests.size() + 1; i++) {
                answer.addEvents(Event.newBuilder().setText("event " + i));
            }
            reply(request, to, answer.build());
        }
    }
}
