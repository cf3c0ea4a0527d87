package io.davit.controller.plan.step;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The intent of an operation, and the risks that the operator accepted for it.
 *
 * @param allowDowntime a service without a replica may be interrupted
 * @param forceDrain Pods that cannot be evicted may be deleted
 * @param eraseVolumes local volumes are erased on the nodes that are removed; a take-down that
 *     destroys data implies it
 * @param unreachableHosts names of the offline hosts that may be force-removed
 * @param leastVersions the credentials are rotated until they have these versions
 */
public record Approval(
        Intent intent,
        boolean allowDowntime,
        boolean forceDrain,
        boolean eraseVolumes,
        Set<String> unreachableHosts,
        LeastVersions leastVersions) {

    public Approval {
        eraseVolumes |= intent.equals(new Intent.TakeDown(AgentWork.Disposal.DESTROY));
        unreachableHosts = Collections.unmodifiableSortedSet(new TreeSet<>(unreachableHosts));
    }

    /** Creates an approval that keeps volumes and credentials. */
    public Approval(
            Intent intent,
            boolean allowDowntime,
            boolean forceDrain,
            Set<String> unreachableHosts) {
        this(intent, allowDowntime, forceDrain, false, unreachableHosts, LeastVersions.ANY);
    }

    /** Returns an approval that accepts no risk. */
    public static Approval of(Intent intent) {
        return new Approval(intent, false, false, Set.of());
    }

    /** Returns the approval for a plain apply. */
    public static Approval of(boolean allowDowntime) {
        return new Approval(new Intent.Apply(), allowDowntime, false, Set.of());
    }

    /** Returns a copy that rotates the credentials to these versions. */
    public Approval with(LeastVersions versions) {
        return new Approval(
                intent, allowDowntime, forceDrain, eraseVolumes, unreachableHosts, versions);
    }

    /** Returns a copy that erases, or keeps, the local volumes of the nodes that are removed. */
    public Approval erasingVolumes(boolean erase) {
        return new Approval(
                intent, allowDowntime, forceDrain, erase, unreachableHosts, leastVersions);
    }

    /** Returns a copy that changes only these hosts, or this approval if the set is empty. */
    public Approval only(Set<String> hosts) {
        var limited = hosts.isEmpty() ? intent : new Intent.ChangeWorkers(hosts);
        return new Approval(
                limited, allowDowntime, forceDrain, eraseVolumes, unreachableHosts, leastVersions);
    }

    /** Returns the intent if it has this type. */
    public <T extends Intent> Optional<T> as(Class<T> type) {
        return Optional.of(intent).filter(type::isInstance).map(type::cast);
    }

    public boolean restoresSnapshot() {
        return intent instanceof Intent.Restore;
    }

    /** Returns whether the roles' data stays on the hosts, as in a take-down with --keep-data. */
    public boolean keepsData() {
        return intent.equals(new Intent.TakeDown(AgentWork.Disposal.KEEP));
    }

    /** Returns {@link Intent#onlyHosts}. */
    public Set<String> onlyHosts() {
        return intent.onlyHosts();
    }

    /** Returns whether this host may get steps. */
    public boolean touches(String host) {
        return onlyHosts().isEmpty() || onlyHosts().contains(host);
    }
}
