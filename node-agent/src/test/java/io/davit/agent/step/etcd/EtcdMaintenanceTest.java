package io.davit.agent.step.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.agent.health.ProbeReading;
import io.davit.agent.health.Probes;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.step.engine.EngineHarness;
import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.ProbeCall;
import io.davit.proto.agent.v1.RunAction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EtcdMaintenanceTest {

    private static final String NOSPACE = "memberID:15602266747374959584 alarm:NOSPACE ";

    @TempDir Path directory;
    private EngineHarness harness;
    private FakeEtcd etcd;

    @BeforeEach
    void start() throws Exception {
        harness = new EngineHarness(directory);
        etcd = new FakeEtcd(harness.host);
    }

    @AfterEach
    void stop() {
        etcd.close();
        harness.close();
    }

    @Test
    void theProbeSucceedsUnderNoSpaceAndReportsTheAlarmOnce() throws Exception {
        etcd.errors.add(NOSPACE);
        etcd.errors.add("memberID:2  alarm:NOSPACE");

        var reading = probe();

        assertThat(reading.error()).isEmpty();
        var storage = (EtcdStorage) reading.details();
        assertThat(storage.alarms()).containsExactly("NOSPACE");
        assertThat(storage.revision()).isEqualTo(42);
        assertThat(storage.version()).isEqualTo("3.6.5");
        assertThat(storage.numbers().dbSizeQuotaBytes()).isEqualTo(FakeEtcd.QUOTA);
    }

    @Test
    void theProbeFailsDuringADefragmentationWithoutCallingEtcd() throws Exception {
        etcd.busyReads.set(1);

        var reading = probe();

        assertThat(reading.ok()).isFalse();
        assertThat(((EtcdStorage) reading.details()).defragmenting()).isTrue();
        assertThat(harness.host.processes().ran()).isEmpty();
    }

    @Test
    void aSecondCompactionChangesNothing() throws Exception {
        assertThat(run("compact-history", Map.of("revision", "42")).hasChanged()).isTrue();
        assertThat(run("compact-history", Map.of("revision", "42")).hasUnchanged()).isTrue();
    }

    @Test
    void defragmentsOnceAfterTheCompactionHasFinishedAndAllPeersServe() throws Exception {
        etcd.compacted = true;
        etcd.failingPeerReads.set(3);

        assertThat(defragment(42, false).toString()).contains("from 2.0 GiB to 1.0 MiB");
        assertThat(defragment(42, false).hasUnchanged()).isTrue();

        assertThat(etcd.requests)
                .startsWith("compaction --physical 42")
                .endsWith("defrag")
                .containsOnlyOnce("defrag");
    }

    @Test
    void waitsForARunningDefragmentationAndDoesNotStartAnother() throws Exception {
        etcd.busyReads.set(3);

        assertThat(defragment(0, false).hasUnchanged()).isTrue();
        assertThat(etcd.requests).isEmpty();
    }

    @Test
    void doesNotRepeatTheRequestAfterATimeout() throws Exception {
        etcd.defragTimesOut = true;

        assertThat(defragment(0, false).getBlocked().getRemedy())
                .contains("may still be defragmenting");
        assertThat(etcd.requests).containsExactly("defrag");
    }

    @Test
    void needsDiskSpaceForACopy() throws Exception {
        etcd.inUse = 1L << 50;

        assertThat(defragment(0, false).getBlocked().getWhy())
                .contains("free space in /var/lib/etcd");
        assertThat(etcd.requests).isEmpty();
    }

    @Test
    void aSingleMemberNeedsAcceptedDowntime() throws Exception {
        etcd.members = 1;

        assertThat(defragment(0, false).getBlocked().getRemedy()).contains("--allow-downtime");
        assertThat(defragment(0, true).hasChanged()).isTrue();
    }

    @Test
    void clearsTheNoSpaceAlarmOfEachMember() throws Exception {
        etcd.size = 1 << 20;
        assertThat(disarm().hasUnchanged()).isTrue();
        etcd.errors.add(NOSPACE);
        etcd.errors.add("memberID:2 alarm:NOSPACE ");

        assertThat(disarm().hasChanged()).isTrue();
        assertThat(etcd.requests)
                .containsExactly(
                        "{\"action\":\"DEACTIVATE\",\"memberID\":\"15602266747374959584\",\"alarm\":\"NOSPACE\"}",
                        "{\"action\":\"DEACTIVATE\",\"memberID\":\"2\",\"alarm\":\"NOSPACE\"}");
    }

    @Test
    void keepsTheAlarmWhileAnyMemberIsWithinOneWriteOfTheQuota() throws Exception {
        etcd.errors.add(NOSPACE);
        etcd.size = 1 << 20;
        etcd.peerSize = FakeEtcd.QUOTA - 8192;

        assertThat(disarm().getBlocked().getRemedy()).contains("etcd.quota-backend-bytes");
        assertThat(etcd.requests).isEmpty();
    }

    @Test
    void changesNothingUnderTheCorruptAlarm() throws Exception {
        etcd.size = 1 << 20;
        etcd.errors.add(NOSPACE);
        etcd.errors.add("memberID:2 alarm:CORRUPT ");

        assertThat(run("compact-history", Map.of("revision", "42")).hasBlocked()).isTrue();
        assertThat(defragment(0, true).hasBlocked()).isTrue();
        assertThat(disarm().getBlocked().getWhy()).contains("CORRUPT");
        assertThat(etcd.requests).isEmpty();
    }

    private ProbeReading probe() throws InterruptedException {
        return new Probes(Catalogue.compiledIn(), harness.host.system())
                .read(
                        "etcd",
                        ProbeCall.newBuilder().setProbe("storage").build(),
                        Duration.ofSeconds(30));
    }

    private Outcome defragment(long revision, boolean allowDowntime) throws InterruptedException {
        return run(
                "defragment-member",
                Map.of(
                        "revision",
                        "" + revision,
                        "defragmentations",
                        "0",
                        "allow-downtime",
                        "" + allowDowntime));
    }

    private Outcome disarm() throws InterruptedException {
        return run("disarm-nospace", Map.of());
    }

    private Outcome run(String action, Map<String, String> arguments) throws InterruptedException {
        return harness.one(
                EngineHarness.step("etcd", action)
                        .setRunAction(
                                RunAction.newBuilder().setAction(action).putAllArgs(arguments))
                        .build());
    }
}
