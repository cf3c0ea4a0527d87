package io.davit.controller.fleet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.Secret;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.step.AgentWork;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AddonWireTest {
    @Test
    void theAgentCanComputeTheDigestThatThePlannerExpects() {
        var work =
                new AgentWork.EnsureAddon(
                        "web",
                        AgentWork.AddonGoal.APPLY,
                        "shop",
                        "[{}]",
                        Content.text("a: 1"),
                        true,
                        List.of("Secret shop/a"));
        var command =
                new Command(
                        "id",
                        1,
                        "control-plane",
                        "",
                        Duration.ofMinutes(1),
                        work,
                        Optional.of(new Command.Bytes(Secret.ofText("a: 1"))));

        var sent = ToWire.step(command).getEnsureAddon();

        assertThat(sent.getGoal().name()).isEqualTo("ADDON_GOAL_APPLY");
        assertThat(sent.getOnce()).isTrue();
        assertThat(sent.getDeletesList()).containsExactly("Secret shop/a");
        assertThat(work.identity())
                .isEqualTo(
                        Content.of(
                                new Content.Literal(sent.getNamespace() + "\n" + sent.getObjects()),
                                new Content.Literal(sent.getSecretValues().toStringUtf8())));
    }
}
