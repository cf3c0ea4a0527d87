package io.davit.controller.engine.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.ListedMember;
import io.davit.controller.Specs;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.run.AwayAgents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.step.AgentWork.Desired;
import io.davit.controller.plan.step.AgentWork.EnsureService;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.Effect;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestartGuardTest {

    private static final ValidSpec SPEC = Specs.of(3, 3, 0, false);

    /** What hosts answer, by spec name; one that is missing is away. */
    private final Map<String, ProbeReading> answers = new HashMap<>();

    @Test
    void aMemberMayBeRestartedWhileTheOthersServe() throws InterruptedException {
        List.of("e1", "e2", "e3").forEach(name -> answers.put(name, member(name, true)));

        assertThat(forbids("e1", "etcd", false)).isEmpty();
    }

    @Test
    void aMemberWhoseOwnProbeFailsServesNothingAndMayAlwaysBeRestarted()
            throws InterruptedException {
        answers.put("e1", refusing("etcd"));
        answers.put("e2", refusing("etcd"));

        assertThat(forbids("e1", "etcd", false)).isEmpty();
    }

    @Test
    void aHostThatAnswersForAnotherMemberIsNotTakenForThatMember() throws InterruptedException {
        answers.put("e1", member("e2", false));
        answers.put("e3", member("e3", true));

        assertThat(forbids("e1", "etcd", true))
                .contains(
                        new StepOutcome.Blocked(
                                "etcd would lose its quorum: 1 of 3 voting members would be"
                                        + " available, but quorum needs 2",
                                "bring the other etcd members back online first"));
    }

    @Test
    void aMemberLeavesOnlyIfTheOthersAreAQuorumWithoutIt() throws InterruptedException {
        List.of("e1", "e2", "e3").forEach(name -> answers.put(name, member(name, true)));
        assertThat(forbidsLeaving("e3")).isEmpty();
        answers.put("e2", member("e2", false));
        assertThat(forbidsLeaving("e2")).isEmpty();
        assertThat(forbidsLeaving("e3"))
                .contains(
                        new StepOutcome.Blocked(
                                "etcd would lose its quorum: 1 of 2 voting members would be"
                                        + " available, but quorum needs 2",
                                "bring the other etcd members back online first"));
        answers.clear();
        assertThat(forbidsLeaving("e3")).containsInstanceOf(StepOutcome.Retry.class);
    }

    private Optional<StepOutcome> forbidsLeaving(String host) throws InterruptedException {
        var step =
                Step.of(
                                host + "/etcd/member-remove",
                                new RunAction(
                                        "member-remove",
                                        Map.of("member", id(host).value(), "peer-url", "")),
                                new Reason(Reason.Why.LEFT_SPEC, ""),
                                Deadlines.MEMBERSHIP)
                        .on(host, id("e1"), "etcd")
                        .with(Effect.STOP);
        assertThat(step.isDisruptive()).isTrue();
        return new RestartGuard(new Answering()).forbids(cluster(), step);
    }

    @Test
    void aMemberWhoseAgentSaysNothingIsAskedAgain() throws InterruptedException {
        answers.put("e2", member("e2", true));
        answers.put("e3", member("e3", true));

        assertThat(forbids("e1", "etcd", true)).containsInstanceOf(StepOutcome.Retry.class);
    }

    @Test
    void aServerThatServesNothingMayAlwaysBeRestarted() throws InterruptedException {
        answers.put("s1", refusing("control-plane"));

        assertThat(forbids("s1", "control-plane", false)).isEmpty();
    }

    @Test
    void theLastReadyServerOfThreeIsRestartedOnlyWithConsent() throws InterruptedException {
        answers.put("s1", ready());
        answers.put("s2", refusing("control-plane"));

        assertThat(forbids("s1", "control-plane", false))
                .hasValueSatisfying(outcome ->
                        assertThat(((StepOutcome.Blocked) outcome).remedy())
                                .contains("--allow-downtime"));
        assertThat(forbids("s1", "control-plane", true)).isEmpty();
        answers.put("s3", ready());
        assertThat(forbids("s1", "control-plane", false)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"s, control-plane", "e, etcd"})
    void anotherVersionAndARebootWaitForAllOthersWhateverIsAllowed(String kind, String role)
            throws InterruptedException {
        var its = Role.of(role).orElseThrow();
        Function<String, ProbeReading> well = it -> kind.equals("e") ? member(it, true) : ready();
        var guard = new RestartGuard(new Answering());
        answers.put(kind + 2, well.apply(kind + 2));
        answers.put(kind + 3, well.apply(kind + 3));

        for (String state : List.of("1 is offline", "1 is unhealthy (connection refused)")) {
            assertThat(
                            List.of(
                                    guard.waitsForOthers(cluster(), id(kind + 3), its),
                                    guard.forbidsReboot(cluster(), id(kind + 3), true)))
                    .allSatisfy(it ->
                            assertThat(it)
                                    .containsInstanceOf(StepOutcome.Retry.class)
                                    .get()
                                    .asString()
                                    .contains(kind + state));
            answers.put(kind + 1, refusing(role));
        }
        assertThat(guard.waitsForOthers(cluster(), id(kind + 1), its))
                .as("it is down itself")
                .isEmpty();

        answers.put(kind + 1, well.apply(kind + 1));
        assertThat(guard.waitsForOthers(cluster(), id(kind + 3), its)).isEmpty();
    }

    private Optional<StepOutcome> forbids(String host, String role, boolean allowDowntime)
            throws InterruptedException {

        String unit = role.equals("etcd") ? "etcd" : "k3s";
        var step =
                Step.of(
                                host + "/" + role + "/service." + unit,
                                new EnsureService(
                                        unit,
                                        Desired.RUNNING,
                                        Map.of(),
                                        List.of("x"),
                                        allowDowntime),
                                new Reason(Reason.Why.INPUTS_CHANGED, "x"),
                                Deadlines.SERVICE)
                        .on(host, id(host), role)
                        .with(Effect.RESTART);
        return new RestartGuard(new Answering()).forbids(cluster(), step);
    }

    private static AcceptedCluster cluster() {
        var bindings = Bindings.none();
        var record = ClusterRecord.fresh(SPEC.cluster().name(), 1);
        for (HostSpec spec : SPEC.cluster().hosts()) {
            bindings = bindings.with(spec.name(), id(spec.name()));
            for (Role role : spec.roles()) {
                record = record.withJoined(role.text(), spec.name(), id(spec.name()));
            }
        }
        var members =
                SPEC.cluster().hosts(Role.ETCD).stream()
                        .map(it ->
                                new EtcdState.Member(
                                        it.name(), id(it.name()), it.address(), "data"))
                        .toList();
        return new AcceptedCluster(
                SPEC,
                bindings,
                record.withEtcd(new EtcdState.Bootstrapping("one", "token", members).done()));
    }

    private static HostId id(String name) {
        return new HostId(
                java.util.HexFormat.of()
                        .formatHex(name.getBytes(java.nio.charset.StandardCharsets.US_ASCII))
                        .repeat(8));
    }

    private static String memberId(String name) {
        return id(name).value().substring(0, 16);
    }

    /** The answer of a host whose endpoint is that of member {@code reached}. */
    private static ProbeReading member(String reached, boolean served) {
        var members =
                Stream.of("e1", "e2", "e3")
                        .map(m -> new ListedMember(memberId(m), id(m).value(), false))
                        .toList();
        return new ProbeReading(
                "etcd",
                "member",
                true,
                "",
                new EtcdMember(memberId(reached), "0", false, 100, 0, served, members, ""));
    }

    private static ProbeReading refusing(String role) {
        return new ProbeReading(role, "any", false, "connection refused", ProbeDetails.NONE);
    }

    private static ProbeReading ready() {
        return new ProbeReading("control-plane", "readyz", true, "", ProbeDetails.NONE);
    }

    /** Hosts that answer probes as prepared, and do nothing else. */
    private final class Answering extends AwayAgents {

        @Override
        public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
                throws HostAwayException {
            for (var answer : answers.entrySet()) {
                if (id(answer.getKey()).equals(host)) {
                    return answer.getValue();
                }
            }
            throw new HostAwayException(host, "no session");
        }
    }
}
