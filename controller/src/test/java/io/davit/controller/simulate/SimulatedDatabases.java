package io.davit.controller.simulate;

import io.davit.common.ConfigYaml;
import io.davit.common.EtcdSpace;
import io.davit.common.HostId;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.EtcdNumbers;
import io.davit.common.ProbeDetails.EtcdStorage;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.plan.step.AgentWork.RunAction;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The sizes and alarms of etcd's databases. A member that is defragmenting does not serve. The
 * actions check nothing that the controller must check, so a wrong order becomes a violation.
 */
public final class SimulatedDatabases {

    private final Collection<SimulatedHost> hosts;
    private final SimulatedEtcd etcd;
    private final Consumer<String> violations;
    private final Map<HostId, Database> databases = new HashMap<>();
    private final Set<String> alarms = new TreeSet<>();

    private long liveBytes = 1 << 20;
    private long historyBytes;
    private long revision = 7;
    private long compactedRevision;

    private static final class Database {
        private long fileBytes;
        private long diskFreeBytes = 100L << 30;
        private long defragmentations;

        /** The member is defragmenting until its agent has probed it this many times. */
        private int remainingProbes;

        private boolean slow;
    }

    SimulatedDatabases(
            Collection<SimulatedHost> hosts, SimulatedEtcd etcd, Consumer<String> violations) {
        this.hosts = hosts;
        this.etcd = etcd;
        this.violations = violations;
    }

    /** Adds live data and old revisions, and raises NOSPACE if a member reaches its quota. */
    public synchronized void write(long live, long history) {
        liveBytes += live;
        historyBytes += history;
        revision++;
        for (SimulatedHost host : hosts.stream().filter(etcd::has).toList()) {
            of(host.id).fileBytes = size(host);
            if (size(host) >= quota(host)) {
                alarms.add(EtcdSpace.NOSPACE);
            }
        }
    }

    /** Deletes the old revisions, as the API server does. The files keep their size. */
    public synchronized void compact() {
        historyBytes = 0;
        compactedRevision = revision;
    }

    public synchronized void raise(String alarm) {
        alarms.add(alarm);
    }

    public synchronized Set<String> alarms() {
        return Set.copyOf(alarms);
    }

    public synchronized void diskFree(HostId host, long bytes) {
        of(host).diskFreeBytes = bytes;
    }

    /** The member's next defragmentation continues after its step has ended without a result. */
    public synchronized void defragmentsSlowly(HostId host) {
        of(host).slow = true;
    }

    public synchronized long defragmentations(HostId host) {
        return of(host).defragmentations;
    }

    synchronized boolean isDefragmenting(SimulatedHost host) {
        return of(host.id).remainingProbes > 0;
    }

    synchronized void started(SimulatedHost host) {
        of(host.id).defragmentations = 0;
        of(host.id).remainingProbes = 0;
    }

    synchronized ProbeReading probe(SimulatedHost host) {
        if (!host.features.contains(AgentFeature.MAINTAINS_ETCD)) {
            return reading("role etcd has no probe \"storage\"", ProbeDetails.NONE);
        }
        var database = of(host.id);
        if (database.remainingProbes > 0 && --database.remainingProbes == 0) {
            finish(host);
        }
        if (!(etcd.reading(host) instanceof EtcdMember member)) {
            return reading("connection refused", ProbeDetails.NONE);
        }
        boolean busy = isDefragmenting(host);
        var numbers =
                new EtcdNumbers(
                        etcd.hasQuorum(),
                        member.memberId().equals(member.leaderId()),
                        member.isLearner(),
                        size(host),
                        liveBytes + historyBytes,
                        quota(host));
        return reading(
                etcd.serves(host) ? "" : "the member does not serve reads",
                new EtcdStorage(
                        numbers,
                        busy,
                        database.defragmentations,
                        database.diskFreeBytes,
                        busy ? "" : member.memberId(),
                        busy ? "" : "3.5.16",
                        busy ? 0 : revision,
                        busy ? List.of() : List.copyOf(alarms)));
    }

    synchronized StepOutcome act(SimulatedHost host, RunAction work) {
        if (!etcd.serves(host)) {
            return new StepOutcome.Failed("context deadline exceeded", List.of());
        }
        return switch (work.type().orElseThrow()) {
            case COMPACT_HISTORY -> {
                if (Long.parseLong(work.args().getOrDefault("revision", "")) <= compactedRevision) {
                    yield new StepOutcome.Unchanged();
                }
                compact();
                yield new StepOutcome.Changed("compacted");
            }
            case DEFRAGMENT_MEMBER ->
                    of(host.id).defragmentations
                                    > Long.parseLong(
                                            work.args().getOrDefault("defragmentations", ""))
                            ? new StepOutcome.Unchanged()
                            : defragment(host, "true".equals(work.args().get("allow-downtime")));
            default -> disarm();
        };
    }

    private StepOutcome defragment(SimulatedHost host, boolean allowDowntime) {
        if (hosts.stream().anyMatch(this::isDefragmenting)) {
            violations.accept(host.address + " defragments at the same time as another member");
        }
        if (!etcd.hasQuorumWithout(List.of(host)) && !(allowDowntime && etcd.names().size() < 3)) {
            violations.accept("etcd has no quorum while " + host.address + " defragments");
        }
        var database = of(host.id);
        if (database.slow) {
            database.slow = false;
            database.remainingProbes = 5;
            return new StepOutcome.Unknown("contact lost");
        }
        finish(host);
        return new StepOutcome.Changed("defragmented");
    }

    private void finish(SimulatedHost host) {
        of(host.id).fileBytes = 0;
        of(host.id).defragmentations++;
    }

    private StepOutcome disarm() {
        if (hosts.stream().filter(etcd::has).anyMatch(it -> size(it) >= quota(it))) {
            return new StepOutcome.Blocked("the data still fills the quota", "raise the quota");
        }
        return alarms.remove(EtcdSpace.NOSPACE)
                ? new StepOutcome.Changed("cleared the alarm")
                : new StepOutcome.Unchanged();
    }

    private long size(SimulatedHost host) {
        return Math.max(of(host.id).fileBytes, liveBytes + historyBytes);
    }

    /** Returns the quota that the running process has read. */
    private static long quota(SimulatedHost host) {
        byte[] config =
                host.role("etcd").unit("etcd").read.getOrDefault("etcd.config", new byte[0]);
        var settings = ConfigYaml.parse(new String(config, StandardCharsets.UTF_8));
        return settings.get("quota-backend-bytes") instanceof Number quota
                ? quota.longValue()
                : 2L << 30;
    }

    private Database of(HostId host) {
        return databases.computeIfAbsent(host, _ -> new Database());
    }

    private static ProbeReading reading(String error, ProbeDetails details) {
        return new ProbeReading("etcd", "storage", error.isEmpty(), error, details);
    }
}
