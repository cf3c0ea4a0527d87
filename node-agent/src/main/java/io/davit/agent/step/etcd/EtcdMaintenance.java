package io.davit.agent.step.etcd;

import io.davit.agent.health.Etcd;
import io.davit.agent.health.EtcdDatabase;
import io.davit.agent.health.EtcdDatabase.Alarm;
import io.davit.agent.health.Etcdctl;
import io.davit.agent.profile.Action.EtcdMaintenanceTask.Task;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.AlarmGateway;
import io.davit.common.EtcdSpace;
import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.common.QuorumGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compacts etcd's history, defragments the member on this host, and clears the NOSPACE alarm. */
public final class EtcdMaintenance {

    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** etcd counts deleted pages as free only after further commits; each compaction forces one. */
    private static final int COMMITS_TO_FREE_PAGES = 3;

    private final StepContext work;
    private final Etcd etcd;
    private final Etcdctl etcdctl;
    private final EtcdDatabase database;

    public EtcdMaintenance(StepContext work) {
        this.work = work;
        this.etcd = new Etcd(work.system().files(), work.system().processes());
        this.etcdctl = new Etcdctl(work.system().processes());
        this.database = new EtcdDatabase(work.system());
    }

    /** Returns a description of the change, or empty if nothing had to change. */
    public Optional<String> run(Task task, Map<String, String> arguments)
            throws StepEnded, IOException, InterruptedException {
        long revision = Long.parseLong(arguments.getOrDefault("revision", "0"));
        return switch (task) {
            case COMPACT -> retry("compact etcd", () -> compact(revision));
            case DEFRAGMENT ->
                    defragment(
                            revision,
                            Long.parseLong(arguments.getOrDefault("defragmentations", "0")),
                            Boolean.parseBoolean(arguments.get("allow-downtime")));
            case DISARM_NOSPACE -> retry("clear the NOSPACE alarm", this::disarm);
        };
    }

    /** Waits until this member has deleted the old revisions, also if it did not start that. */
    private Optional<String> compact(long revision)
            throws StepEnded, IOException, InterruptedException {
        alarmsUnlessCorrupt();
        try {
            etcdctl.compact(etcd.ownEndpoint(), work.left(), revision);
            return Optional.of("compacted the history up to revision " + revision);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("has been compacted")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Defragments this member once. etcd continues after a client's timeout, so the request is
     * never repeated.
     *
     * @param revision the revision of the preceding compaction, or 0
     * @param before the member's count of defragmentations when the operation started
     */
    private Optional<String> defragment(long revision, long before, boolean allowDowntime)
            throws StepEnded, IOException, InterruptedException {
        String doing = "defragment the etcd member";
        if (EtcdSpace.wasDefragmented(retry(doing, this::idle), before)) {
            return Optional.empty();
        }
        // Each member deletes compacted revisions in the background, at its own pace.
        for (int i = 0; revision > 0 && i < COMMITS_TO_FREE_PAGES; i++) {
            retry(doing, () -> compact(revision));
        }
        var old = retry(doing, this::idle);
        var shortage = EtcdSpace.diskShortage(old);
        if (shortage.isPresent()) {
            throw StepEnded.blocked(
                    shortage.get(), "free disk space on the host, then run `davit etcd defrag`");
        }
        checkQuorum(retry(doing, this::allServing), allowDowntime);
        work.progress("defragmenting " + size(old) + "; the member serves no requests meanwhile");
        try {
            etcdctl.defragment(etcd.ownEndpoint(), work.left());
        } catch (IOException e) {
            throw StepEnded.blocked(
                    "cannot %s: %s".formatted(doing, e.getMessage()),
                    "etcd may still be defragmenting; check with `davit etcd status`, then run"
                            + " `davit etcd defrag` again");
        }
        retry("read from etcd after the defragmentation", this::allServing);
        return Optional.of(
                "defragmented from %s to %s".formatted(size(old), size(retry(doing, this::idle))));
    }

    private EtcdStorage idle() throws IOException {
        var storage = database.metrics(ANSWER);
        if (storage.defragmenting()) {
            throw new IOException("the member is still defragmenting its database");
        }
        return storage;
    }

    /** A voter that does not serve may be defragmenting, so a mere quorum is not enough. */
    private Etcd.Reading allServing() throws StepEnded, IOException, InterruptedException {
        alarmsUnlessCorrupt();
        var reading = etcd.reading(ANSWER);
        for (QuorumGuard.Member member : reading.members()) {
            if (member.voter() && !member.servedRead()) {
                throw new IOException("etcd member %s does not serve reads".formatted(member.id()));
            }
        }
        return reading;
    }

    private static void checkQuorum(Etcd.Reading reading, boolean allowDowntime) throws StepEnded {
        var verdict =
                QuorumGuard.mayTouch(
                        QuorumGuard.Action.RESTART, reading.ownId(), reading.members(), false);
        String why = "cannot defragment the etcd member: " + verdict.why();
        if (verdict instanceof QuorumGuard.Refused) {
            throw StepEnded.retry(ANSWER, why); // all members serve, so one is only catching up
        }
        if (verdict instanceof QuorumGuard.AllowedWithDowntime && !allowDowntime) {
            throw StepEnded.blocked(why, "accept the downtime with --allow-downtime");
        }
    }

    private Optional<String> disarm() throws StepEnded, IOException, InterruptedException {
        var alarms =
                alarmsUnlessCorrupt().stream()
                        .filter(it -> it.type().equals(EtcdSpace.NOSPACE))
                        .toList();
        if (alarms.isEmpty()) {
            return Optional.empty();
        }
        var own = idle().numbers();
        long largest = Math.max(own.dbSizeBytes(), largestDatabase());
        if (!EtcdSpace.fits(largest, own.dbSizeQuotaBytes())) {
            throw StepEnded.blocked(
                    "cannot clear the NOSPACE alarm: the data in etcd (%s) still fills the quota (%s)"
                            .formatted(
                                    EtcdSpace.text(largest),
                                    EtcdSpace.text(own.dbSizeQuotaBytes())),
                    "raise etcd.quota-backend-bytes in the spec and run `davit apply`, or delete"
                            + " Kubernetes objects and run `davit etcd defrag`");
        }
        var gateway = new AlarmGateway(work.system().files());
        for (Alarm alarm : alarms) {
            gateway.disarmNoSpace(etcd.ownEndpoint(), alarm.memberId(), ANSWER);
        }
        return Optional.of("cleared the NOSPACE alarm; etcd accepts writes again");
    }

    /** Any member that is still full would raise the alarm again at the next write. */
    private long largestDatabase() throws IOException, InterruptedException {
        long largest = 0;
        for (Etcd.Member member : etcd.members(etcd.ownEndpoint(), ANSWER)) {
            try {
                largest =
                        Math.max(largest, etcd.status(member.clientUrl(), ANSWER).databaseBytes());
            } catch (IOException e) {
                work.progress("skipping etcd member %s: %s".formatted(member.id(), e.getMessage()));
            }
        }
        return largest;
    }

    /** In etcd 3.5, clearing NOSPACE would also lift the restrictions of the CORRUPT alarm. */
    private List<Alarm> alarmsUnlessCorrupt() throws StepEnded, IOException, InterruptedException {
        var alarms = database.alarms(ANSWER);
        if (alarms.stream().anyMatch(it -> it.type().equals(EtcdSpace.CORRUPT))) {
            throw StepEnded.blocked(
                    "etcd has raised the CORRUPT alarm, which Davit never clears during"
                            + " maintenance",
                    "run `davit why` to find the damaged member");
        }
        return alarms;
    }

    private <T> T retry(String doing, EtcdRetry.Attempt<T> attempt)
            throws StepEnded, InterruptedException {
        return EtcdRetry.untilDeadline(work, doing, attempt);
    }

    private static String size(EtcdStorage storage) {
        return EtcdSpace.text(storage.numbers().dbSizeBytes());
    }
}
