package io.davit.controller.model.spec;

import io.davit.controller.model.version.K3sVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How carefully hosts take their turns, for another version or for a reboot.
 *
 * @param batch workers that restart together once the first one is well; empty: a tenth of them
 * @param canary name of the worker that goes first; empty: the first by name
 * @param soak how long who has restarted has to be well before the next one does
 * @param pauseAfter when an upgrade waits for a person; empty: never
 * @param drain empty: Pods run on while k3s restarts, and leave before a reboot as usual
 * @param window when a host may begin its turn; empty: always
 * @param checks that have to pass before each turn of nodes
 * @param holdWorkersAt the newest k3s for hosts that are no servers; empty: that of the servers
 */
public record UpgradeSettings(
        Optional<Integer> batch,
        Optional<String> canary,
        Duration soak,
        Optional<UpgradeStage> pauseAfter,
        Optional<DrainSettings> drain,
        Optional<MaintenanceWindow> window,
        List<UpgradeCheck> checks,
        Optional<K3sVersion> holdWorkersAt) {

    /** K3s' own advice for agents that join. */
    public static final int MOST_TOGETHER = 50;

    /** As where nothing is said of it. */
    public static final UpgradeSettings USUAL =
            unhindered(Optional.empty(), Optional.empty(), Optional.empty());

    public UpgradeSettings {
        checks = List.copyOf(checks);
    }

    /** Who restarts when stays; nothing waits. */
    UpgradeSettings unhindered() {
        return unhindered(batch, canary, holdWorkersAt);
    }

    private static UpgradeSettings unhindered(
            Optional<Integer> batch, Optional<String> canary, Optional<K3sVersion> holdWorkersAt) {
        return new UpgradeSettings(
                batch,
                canary,
                Duration.ZERO,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                holdWorkersAt);
    }

    /** How many of so many workers have their turn together, once the first one is well. */
    public int batchOf(int workers) {
        return batch.orElse(Math.clamp(workers / 10, 1, MOST_TOGETHER));
    }

    /** The file names this host as the worker that goes first. */
    public boolean isCanary(String host) {
        return canary.filter(host::equals).isPresent();
    }

    /** What is set, by its path in the file. */
    Map<String, String> fields() {
        var fields = new TreeMap<String, String>();
        batch.ifPresent(it -> fields.put("upgrade.batch", "" + it));
        canary.ifPresent(it -> fields.put("upgrade.canary", it));
        if (!soak.isZero()) {
            fields.put("upgrade.soak", DurationText.of(soak));
        }
        pauseAfter.ifPresent(it -> fields.put("upgrade.pauseAfter", it.text()));
        drain.ifPresent(it -> {
            fields.put("upgrade.drain.timeout", DurationText.of(it.timeout()));
            it.grace()
                    .ifPresent(grace -> fields.put("upgrade.drain.grace", grace.toSeconds() + "s"));
            fields.put("upgrade.drain.onBlocked", it.onBlocked().text());
            fields.put("upgrade.drain.rebootsOnly", "" + it.rebootsOnly());
        });
        window.ifPresent(it -> fields.put("upgrade.window", it.toString()));
        checks.forEach(it ->
                fields.put("upgrade.checks[" + it + "].timeout", DurationText.of(it.timeout())));
        holdWorkersAt.ifPresent(it -> fields.put("upgrade.holdWorkersAt", it.toString()));
        return fields;
    }
}
