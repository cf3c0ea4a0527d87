package io.davit.agent.step.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.davit.agent.system.Finished;
import io.davit.proto.agent.v1.Reboot;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host boots anew, and its agent ends in the middle of that. */
final class RebootTest {

    private static final String BEFORE = "0b6e8f0a-9f0e-4d0b-8a54-3f9a01c24be7";
    private static final String AFTER = "7d0586a1-b2c3-4d4e-8f60-71c24be70586";

    private static final String SERVES =
            """
            [{"Status":{"header":{"member_id":1},"raftIndex":7,"leader":1,"raftTerm":2}}]\
            """;

    @TempDir Path directory;
    private EngineHarness harness;

    @BeforeEach
    void open() throws IOException {
        harness = new EngineHarness(directory);
        boots(BEFORE);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    private void boots(String id) throws IOException {
        harness.host.write("/proc/sys/kernel/random/boot_id", id + "\n");
    }

    private static Step reboot(String id, long seconds) {
        return EngineHarness.step("host", "reboot")
                .setDeadline(com.google.protobuf.Duration.newBuilder().setSeconds(seconds))
                .setReboot(Reboot.newBuilder().setBootId(id))
                .build();
    }

    private List<List<String>> asked() {
        return harness.host.transientUnits().ran();
    }

    /** The agent is stopped with the host. */
    private void ends() throws IOException {
        harness.host.transientUnits().next("systemctl", new Finished(0, "", ""));
        harness.engine().submit(harness.batch("op", reboot(BEFORE, 100_000_000)));
        await().until(() -> !harness.progress.isEmpty() && !asked().isEmpty());
    }

    @Test
    void itIsDoneWhenTheNextAgentFindsAnotherBoot() throws Exception {
        ends();
        boots(AFTER);
        harness.restart();

        assertThat(harness.next().getOutcome().getChanged().getWhat())
                .isEqualTo("the step was done before the agent was stopped");
        assertThat(asked()).containsExactly(List.of("systemctl", "reboot"));
    }

    @Test
    void anAgentThatIsOnlyRestartedSaysThatItIsStillOwed() throws Exception {
        ends();
        harness.restart();

        assertThat(harness.next().getOutcome().getRetry().getWhy())
                .isEqualTo("the agent was stopped while trying to reboot");
    }

    /** A message that came late must not end the boot that it never knew. */
    @Test
    void nothingHappensInAnyOtherBoot() throws Exception {
        assertThat(harness.one(reboot(AFTER, 60)).hasUnchanged()).isTrue();
        assertThat(harness.one(reboot("", 60)).getFailed().getWhy())
                .isEqualTo("cannot reboot: \"\" is not a valid boot ID");
        assertThat(asked()).isEmpty();
    }

    @Test
    void whatRefusesOrHoldsItUpIsTold() throws Exception {
        harness.host
                .transientUnits()
                .next("systemctl", new Finished(1, "Access denied", ""), new Finished(0, "", ""));

        assertThat(harness.one(reboot(BEFORE, 60)).getFailed().getWhy())
                .startsWith("cannot reboot: ")
                .contains("Access denied");
        var held = harness.one(reboot(BEFORE, 60)).getBlocked();
        assertThat(held.getWhy()).isEqualTo("the host did not shut down within 60 s");
        assertThat(held.getRemedy()).contains("systemd-inhibit --list");
    }

    /** Of three members only this one answers. */
    @Test
    void aMemberOfEtcdAsksItsGuard() throws Exception {
        harness.run(harness.bringUp());
        int before = asked().size();
        var members = new StringJoiner(",", "{\"members\":[", "]}");
        for (int id = 1; id <= 3; id++) {
            members.add(
                    "{\"ID\":%1$d,\"name\":\"m\",\"peerURLs\":[],\"clientURLs\":[\"https://198.18.0.1%1$d:2379\"]}"
                            .formatted(id));
        }
        harness.host
                .processes()
                .when(argv -> argv.contains("list"), _ -> new Finished(0, members.toString(), ""));
        harness.host
                .processes()
                .when(
                        argv -> argv.contains("get") || argv.contains("status"),
                        argv ->
                                argv.contains("--endpoints=https://198.18.0.11:2379")
                                        ? new Finished(0, SERVES, "")
                                        : new Finished(1, "", "deadline exceeded"));

        assertThat(harness.one(reboot(BEFORE, 60)).getBlocked().getWhy())
                .isEqualTo(
                        "cannot restart etcd: 0 of 3 voting members would be available, but quorum"
                                + " needs 2");
        assertThat(asked()).hasSize(before);
    }

    @Test
    void whyABootIsOwedIsAFact() throws Exception {
        assertThat(because()).isEmpty();
        harness.host.write("/proc/sys/kernel/osrelease", "6.1.0-28-amd64\n");
        assertThat(because()).as("a container has no kernels").isEmpty();
        harness.host.write("/usr/lib/modules/6.1.0-28-amd64/modules.dep", "");
        harness.host.write("/usr/lib/modules/6.1.0-29-amd64/modules.dep", "");
        assertThat(because()).isEmpty();

        harness.host.write("/proc/sys/kernel/osrelease", "6.1.0-27-amd64\n");
        assertThat(because())
                .containsExactly(
                        "the modules of the running kernel 6.1.0-27-amd64 have been removed");
        harness.host.write("/run/reboot-required", "*** System restart required ***\n");
        assertThat(because()).contains("/run/reboot-required exists");
        harness.host.write("/run/reboot-required.pkgs", "libc6\nlinux-base\nlibc6\n");
        assertThat(because()).startsWith("libc6", "linux-base").hasSize(3);
    }

    @Test
    void aLongListOfPackagesSaysHowManyAreLeftOut() throws Exception {
        harness.host.write("/run/reboot-required", "");
        harness.host.write("/run/reboot-required.pkgs", "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\n");
        assertThat(because()).containsSubsequence("a", "g", "3 more packages");
    }

    private List<String> because() {
        return harness.engine().observe().getFacts().getRebootBecauseList();
    }
}
