package io.davit.controller.server.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.davit.cli.client.Connection;
import io.davit.common.Csr;
import io.davit.common.Keys;
import io.davit.controller.Specs;
import io.davit.controller.security.access.AccessLevel;
import io.davit.proto.operator.v1.ClusterSummary;
import io.davit.proto.operator.v1.KubeconfigRequest;
import io.davit.proto.operator.v1.ListAgentsRequest;
import io.davit.proto.operator.v1.ListClustersRequest;
import io.davit.proto.operator.v1.ListOperationsRequest;
import io.davit.proto.operator.v1.PlanRequest;
import io.davit.proto.operator.v1.StatusRequest;
import io.davit.proto.operator.v1.WhyRequest;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who has to do with some clusters only, before the whole controller. */
class ClusterRightsTest {

    private static final String DEV = Specs.SMALL.replace("name: small", "name: dev");
    private static final String PROD =
            Specs.SMALL.replace("name: small", "name: prod").replace("198.18.0.", "198.18.1.");

    @TempDir private Path directory;

    private ControllerRig rig;
    private Connection eve;

    @BeforeEach
    void start() throws Exception {
        rig = ControllerRig.start(directory, base -> EngineWiring.make(base, () -> {}));
        var anna = rig.newAdmin("anna");
        rig.accept(DEV, Map.of());
        rig.accept(PROD, Map.of());
        eve = Connection.open(rig.newOperator(anna, "eve", AccessLevel.MAINTAINER, List.of("dev")));
    }

    @AfterEach
    void stop() {
        eve.close();
        rig.close();
    }

    private void refused(Function<Connection, ?> call, String why) {
        assertThatThrownBy(() -> call.apply(eve)).hasMessageContaining(why);
    }

    @Test
    void theySeeTheirOwn() {
        assertThat(
                        eve.ask(c -> c.clusters().list(ListClustersRequest.getDefaultInstance()))
                                .getClustersList())
                .extracting(ClusterSummary::getName)
                .containsExactly("dev");
        assertThat(
                        eve.ask(c ->
                                        c.operations()
                                                .list(
                                                        ListOperationsRequest.newBuilder()
                                                                .setLimit(9)
                                                                .build()))
                                .getOperationsList())
                .allMatch(operation -> operation.getCluster().equals("dev"))
                .hasSize(1);
    }

    @Test
    void whatIsAboutOthersOrAboutAllIsClosedToThem() {
        refused(
                it ->
                        it.ask(c ->
                                c.clusters()
                                        .status(
                                                StatusRequest.newBuilder()
                                                        .setCluster("prod")
                                                        .build())),
                "prod");
        refused(
                it -> it.ask(c -> c.agents().list(ListAgentsRequest.getDefaultInstance())),
                "this requires access to all clusters, but operator/eve is limited to specific"
                        + " clusters");
        refused(
                it ->
                        it.ask(c ->
                                c.health().why(WhyRequest.newBuilder().setSubject("prod").build())),
                "prod");
    }

    /** An address tells nothing about who has it. */
    @Test
    void noProblemOfASpecNamesAnotherCluster() {
        var problems =
                eve.ask(c ->
                                c.clusters()
                                        .plan(
                                                PlanRequest.newBuilder()
                                                        .setFileName("dev.yaml")
                                                        .setSpecYaml(
                                                                ByteString.copyFromUtf8(
                                                                        DEV.replace(
                                                                                "198.18.0.14",
                                                                                "198.18.1.14")))
                                                        .build()))
                        .getProblemsList();
        assertThat(problems.toString())
                .contains("is used by another cluster")
                .doesNotContain("prod");
    }

    @Test
    void aKubeconfigIsTheirOwn() {
        var csr = ByteString.copyFrom(Csr.of(Keys.newP256(new SecureRandom())));
        var request = KubeconfigRequest.newBuilder().setCluster("dev").setCsr(csr);
        refused(
                it -> it.ask(c -> c.clusters().kubeconfig(request.clone().setUser("anna").build())),
                "cannot create a kubeconfig for another user");
        refused(
                it ->
                        it.ask(c ->
                                c.clusters()
                                        .kubeconfig(request.clone().setCluster("prod").build())),
                "prod");
    }
}
