package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.Desired;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.AgentWork.RemoveRole;
import io.davit.controller.plan.step.Catalog;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RetiredHostTest {

    private static final HostId HOST = new HostId("0123456789abcdef0123456789abcdef");
    private static final Ref.Known ITS_ID = new Ref.Known(HOST.value());

    /** One of each kind that is no wipe. */
    private static final List<AgentWork> OTHERS =
            List.of(
                    new AgentWork.EnsureArtifact("k3s", "v1", "amd64", "00", 1, "k3s"),
                    new AgentWork.FetchArtifact(
                            new Catalog.ArtifactFile("k3s", "v2", "amd64", "k3s", "beef", 1)),
                    new AgentWork.EnsureBlob("snapshot", "daily", "beef", 1, Map.of()),
                    new AgentWork.EnsurePackage("haproxy", ""),
                    new AgentWork.EnsureCertificate(
                            "etcd.server",
                            new CertificateProfile(
                                    "etcd",
                                    new Ref.Known("00"),
                                    "e1",
                                    List.of(),
                                    List.of(),
                                    List.of("serverAuth"),
                                    Duration.ofDays(1))),
                    new AgentWork.WriteFile("worker.config", Content.text(""), false, ""),
                    new AgentWork.EnsureService(
                            "k3s-agent", Desired.STOPPED, Map.of(), List.of(), false),
                    new AgentWork.RunAction("node-cordon", Map.of()),
                    new AgentWork.PrepareRole(List.of()),
                    AgentWork.EnsureAddon.await("web"),
                    new AgentWork.StoreBlob("snapshot", "wanted"),
                    new AgentWork.EnsureHeldPackage(
                            "haproxy",
                            "2.6",
                            new Catalog.ArtifactFile(
                                    "os-packages", "debian-12", "amd64", "f", "beef", 1)),
                    new AgentWork.Reboot("0b6e8f0a-9f0e-4d0b-8a54-3f9a01c24be7", true),
                    new AgentWork.AwaitHealthy(List.of(), Duration.ZERO));

    private static Command command(AgentWork work) {
        return new Command("step", 1, "worker", "", Duration.ofSeconds(1), work, Optional.empty());
    }

    private static final Command WIPE =
            command(new RemoveRole(ITS_ID, Disposal.DESTROY, false, false));

    @Test
    void itMayBeToldToEndARoleOfItsOwn() {
        assertThat(RetiredHost.refuses(HOST, List.of(WIPE))).isEmpty();
    }

    @Test
    void everythingElseThatThereIsIsRefused() {
        assertThat(OTHERS)
                .extracting(it -> (Object) it.getClass())
                .as("every kind of work but RemoveRole")
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(AgentWork.class.getPermittedSubclasses())
                                .filter(it -> it != RemoveRole.class)
                                .map(it -> (Object) it)
                                .toList());
        for (AgentWork work : OTHERS) {
            assertThat(RetiredHost.refuses(HOST, List.of(command(work))).orElse(""))
                    .contains("is retired", work.kind());
            assertThat(RetiredHost.refuses(HOST, List.of(WIPE, command(work))))
                    .as("not behind a wipe either")
                    .isPresent();
        }
    }

    @Test
    void aWipeThatIsMeantForAnotherIsRefused() {
        var other = new Ref.Known("f".repeat(32));
        assertThat(
                        RetiredHost.refuses(
                                HOST,
                                List.of(
                                        command(
                                                new RemoveRole(
                                                        other, Disposal.DESTROY, false, false)))))
                .isPresent();
        assertThat(
                        RetiredHost.refuses(
                                HOST,
                                List.of(
                                        command(
                                                new RemoveRole(
                                                        ITS_ID, Disposal.DESTROY, true, false)))))
                .isPresent();
    }
}
