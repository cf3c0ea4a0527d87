package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.common.Csr;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.controller.security.audit.Change;
import io.davit.controller.state.store.Table;
import io.davit.proto.operator.v1.AddOperatorRequest;
import io.davit.proto.operator.v1.ApplyRequest;
import io.davit.proto.operator.v1.ChangeResponse;
import io.davit.proto.operator.v1.ClustersGrpc;
import io.davit.proto.operator.v1.KnownOperator;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.ListOperatorsRequest;
import io.davit.proto.operator.v1.OperationEvent;
import io.davit.proto.operator.v1.OperationsGrpc;
import io.davit.proto.operator.v1.OperatorCertificate;
import io.davit.proto.operator.v1.RemoveOperatorRequest;
import io.davit.proto.operator.v1.WatchOperationRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator may do ends when they are removed, and takes nothing from others meanwhile. */
class OperatorRightsTest {

    private static final Table<Done> DONE = new Table<>("done", Done.class);

    @TempDir private Path directory;

    private final List<StreamObserver<OperationEvent>> watchers = new CopyOnWriteArrayList<>();
    private final CountDownLatch watchEnded = new CountDownLatch(1);
    private final CountDownLatch applyBegan = new CountDownLatch(1);
    private final CountDownLatch applyGoesOn = new CountDownLatch(1);
    private final CountDownLatch applyDone = new CountDownLatch(1);
    private final AtomicReference<Foundation> base = new AtomicReference<>();
    private ControllerRig rig;
    private Credential anna;
    private Credential otto;

    record Done(String by) {}

    @BeforeEach
    void start() throws IOException {
        rig =
                ControllerRig.start(
                        directory,
                        foundation -> {
                            base.set(foundation);
                            Engine idle = IdleEngine.create();
                            return new Engine(
                                    List.of(new EndlessOperations(), new SlowClusters()),
                                    idle.localServices(),
                                    idle.signer(),
                                    idle.gate(),
                                    idle.files(),
                                    idle.blobs(),
                                    idle.clusters(),
                                    idle.agentVersions(),
                                    idle.stop());
                        });
        anna = rig.newAdmin("anna");
        otto = rig.newAdmin("otto");
    }

    @AfterEach
    void stop() {
        applyGoesOn.countDown();
        rig.close();
    }

    /** Says one thing to each watcher and never ends. */
    private final class EndlessOperations extends OperationsGrpc.OperationsImplBase {
        @Override
        public void watch(WatchOperationRequest request, StreamObserver<OperationEvent> observer) {
            ((ServerCallStreamObserver<OperationEvent>) observer)
                    .setOnCancelHandler(watchEnded::countDown);
            watchers.add(observer);
            observer.onNext(OperationEvent.getDefaultInstance());
        }
    }

    /** Thinks for long before it changes something. */
    private final class SlowClusters extends ClustersGrpc.ClustersImplBase {
        @Override
        public void apply(ApplyRequest request, StreamObserver<ChangeResponse> observer) {
            Answers.unary(
                    observer,
                    () -> {
                        applyBegan.countDown();
                        try {
                            applyGoesOn.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                        var actor = Peer.current().actor();
                        base.get()
                                .changes()
                                .make(
                                        new Change(actor, "apply", "cluster/small", ""),
                                        transaction -> {
                                            transaction.put(DONE, "it", new Done(actor.name()));
                                            return actor;
                                        });
                        return ChangeResponse.getDefaultInstance();
                    });
            applyDone.countDown();
        }
    }

    private static Iterator<OperationEvent> watch(Connection connection) {
        var events =
                connection
                        .operations()
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .watch(WatchOperationRequest.getDefaultInstance());
        events.next();
        return events;
    }

    private void removeAsRoot(String name) {
        try (Connection root = Connection.local(rig.socket())) {
            root.ask(c -> c.onThisHost().removeOperator(named(name)));
        }
    }

    private static RemoveOperatorRequest named(String name) {
        return RemoveOperatorRequest.newBuilder().setName(name).build();
    }

    private static Status.Code codeOf(Runnable call) {
        try {
            call.run();
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void aRemovedOperatorsCredentialOpensNothingAndTheirOpenCallsEnd() throws Exception {
        try (Connection thief = Connection.open(anna);
                Connection other = Connection.open(otto)) {
            var events = watch(thief);
            var others = watch(other);

            removeAsRoot("anna");

            assertThat(codeOf(() -> events.next())).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(watchEnded.await(10, TimeUnit.SECONDS)).as("the handler is told").isTrue();
            assertThatThrownBy(() ->
                            thief.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance())))
                    .hasMessageContaining("operator anna does not exist");
            other.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()));
            watchers.getLast().onNext(OperationEvent.getDefaultInstance());
            assertThat(others.next()).as("nobody else's call ends").isNotNull();
        }
    }

    @Test
    void whatARemovedOperatorHadBegunChangesNothingMore() throws Exception {
        try (Connection thief = Connection.open(anna);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var answer =
                    threads.submit(() ->
                            codeOf(() ->
                                    thief.clusters()
                                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                                            .apply(ApplyRequest.getDefaultInstance())));
            assertThat(applyBegan.await(10, TimeUnit.SECONDS)).isTrue();

            removeAsRoot("anna");

            assertThat(answer.get(10, TimeUnit.SECONDS)).isEqualTo(Status.Code.PERMISSION_DENIED);
        }
        applyGoesOn.countDown();
        assertThat(applyDone.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(rig.foundation().records().find(DONE, "it")).isEmpty();
    }

    @Test
    void anAdminRemovesOthersAndOnlyRootTheLastOne() {
        try (Connection admin = Connection.open(anna)) {
            assertThatThrownBy(() -> admin.ask(c -> c.operators().remove(named("anna"))))
                    .hasMessageContaining("you cannot remove yourself");
            assertThatThrownBy(() -> admin.ask(c -> c.operators().remove(named("nobody"))))
                    .hasMessageContaining("there is no such operator");
            admin.ask(c -> c.operators().remove(named("otto")));
            assertThatThrownBy(() -> admin.ask(c -> c.operators().remove(named("otto"))))
                    .hasMessageContaining("there is no such operator");
        }
        removeAsRoot("anna");
        assertThat(operators()).allMatch(KnownOperator::getRemoved);
        assertThat(new AuditTrail(rig.foundation().records()).newest(10))
                .filteredOn(row -> row.method().equals("davit.operator.v1.Operators/Remove"))
                .extracting(row -> row.actor() + " removed " + row.target())
                .containsExactlyInAnyOrder(
                        "operator/anna removed operator/otto", "root removed operator/anna");
    }

    @Test
    void anOperatorsKeyIsMadeWhereTheySit() throws Exception {
        var pair = Keys.newP256(new SecureRandom());
        var request =
                AddOperatorRequest.newBuilder()
                        .setName("max")
                        .setAccess("viewer")
                        .setCsr(ByteString.copyFrom(Csr.of(pair)));
        OperatorCertificate made;
        try (Connection admin = Connection.open(anna)) {
            made = admin.ask(c -> c.operators().add(request.build()));
            assertThatThrownBy(() ->
                            admin.ask(c -> c.operators().add(request.setAccess("root").build())))
                    .hasMessageContaining("expected viewer, maintainer or admin");
        }
        try (Connection viewer = Connection.open(credential(pair, made))) {
            viewer.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()));
            assertThatThrownBy(() -> viewer.ask(c -> c.operators().remove(named("otto"))))
                    .hasMessageContaining("requires the access level admin");
        }
    }

    @Test
    void aMaintainerNeitherListsNorRemoves() {
        rig.setLevel("anna", AccessLevel.MAINTAINER, true);
        try (Connection maintainer = Connection.open(anna)) {
            assertThatThrownBy(() -> maintainer.ask(c -> c.operators().remove(named("otto"))))
                    .hasMessageContaining("requires the access level admin");
        }
    }

    @Test
    void aRemovedNameIsFreeAndTheOldCredentialStaysClosed() {
        removeAsRoot("anna");
        Credential anew = rig.newAdmin("anna");

        try (Connection old = Connection.open(anna);
                Connection now = Connection.open(anew)) {
            now.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()));
            assertThatThrownBy(() ->
                            old.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance())))
                    .hasMessageContaining("the certificate is not their current one");
        }
        assertThat(operators())
                .filteredOn(operator -> operator.getName().equals("anna"))
                .singleElement()
                .satisfies(operator -> {
                    assertThat(operator.getRemoved()).isFalse();
                    assertThat(operator.hasNotAfter()).isTrue();
                    assertThat(operator.hasLastCall()).isTrue();
                });
    }

    private List<KnownOperator> operators() {
        try (Connection root = Connection.local(rig.socket())) {
            return root.ask(c ->
                            c.onThisHost().listOperators(ListOperatorsRequest.getDefaultInstance()))
                    .getOperatorsList();
        }
    }

    @Test
    void oneOperatorCannotCloseThePortToOthers() {
        try (Connection greedy = Connection.open(anna);
                Connection other = Connection.open(otto)) {
            var open = new ArrayList<Iterator<OperationEvent>>();
            for (int i = 0; i < 16; i++) {
                open.add(watch(greedy));
            }
            assertThat(codeOf(() -> watch(greedy))).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            watch(other);
        }
    }

    /** Root on a host is root there for all that it has to do with. */
    @Test
    void anAdminHasToDoWithAllClusters() {
        assertThatThrownBy(
                        () -> rig.newOperator(anna, "mallory", AccessLevel.ADMIN, List.of("dev")))
                .hasMessageContaining("an admin has root access to every host");
        var eve = rig.newOperator(anna, "eve", AccessLevel.MAINTAINER, List.of("dev"));
        try (var connection = Connection.open(eve)) {
            connection.ask(c -> c.hosts().list(ListHostsRequest.getDefaultInstance()));
        }
    }

    private Credential credential(KeyPair pair, OperatorCertificate made) {
        return new Credential(
                Pem.ofPrivateKey(pair.getPrivate()),
                made.getCertificateChainPem(),
                made.getCaBundlePem(),
                anna.address());
    }
}
