package io.davit.agent.system;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** systemd by its own programs, systemctl and journalctl. */
public final class SystemctlSystemd implements Systemd {

    /**
     * For a package that brings an init script too, systemctl would call update-rc.d, whose links
     * below /etc nobody would take away.
     */
    private static final Map<String, String> WITHOUT_SYSV = Map.of("SYSTEMCTL_SKIP_SYSV", "1");

    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final String PROPERTIES =
            "LoadState,ActiveState,SubState,UnitFileState,FragmentPath,InvocationID,NRestarts,Job,"
                    + "AssertResult,AssertTimestampMonotonic,Result,NeedDaemonReload,"
                    + "InactiveExitTimestamp,StateChangeTimestamp";

    private final Processes processes;

    public SystemctlSystemd(Processes processes) {
        this.processes = processes;
    }

    @Override
    public UnitStatus unit(String name) throws IOException, InterruptedException {
        return status(show(List.of(name)));
    }

    /** systemctl shows them in the order in which they are asked for, a blank line between two. */
    @Override
    public Map<String, UnitStatus> units(Collection<String> names)
            throws IOException, InterruptedException {
        var statuses = new LinkedHashMap<String, UnitStatus>();
        if (names.isEmpty()) {
            return statuses;
        }
        String[] blocks = show(names).strip().split("\n\n", -1);
        if (blocks.length != names.size()) {
            throw new IOException(
                    "systemctl show returned %d units; expected %d"
                            .formatted(blocks.length, names.size()));
        }
        int next = 0;
        for (String name : names) {
            statuses.put(name, status(blocks[next++]));
        }
        return statuses;
    }

    private String show(Collection<String> names) throws IOException, InterruptedException {
        var arguments =
                new ArrayList<>(
                        List.of("show", "--timestamp=us+utc", "--property=" + PROPERTIES, "--"));
        names.forEach(name -> arguments.add(name + ".service"));
        return systemctl(arguments.toArray(String[]::new)).stdout();
    }

    private static UnitStatus status(String shown) {
        Map<String, String> values = new HashMap<>();
        for (String line : shown.split("\n", -1)) {
            int equals = line.indexOf('=');
            if (equals > 0) {
                values.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        return UnitStatus.of(values);
    }

    @Override
    public void reload() throws IOException, InterruptedException {
        systemctl("daemon-reload");
    }

    @Override
    public void enable(String unit) throws IOException, InterruptedException {
        systemctl("enable", "--", unit + ".service");
    }

    @Override
    public void disable(String unit) throws IOException, InterruptedException {
        systemctl("disable", "--", unit + ".service");
    }

    @Override
    public void mask(String unit) throws IOException, InterruptedException {
        systemctl("mask", "--runtime", "--", unit + ".service");
    }

    @Override
    public void unmask(String unit) throws IOException, InterruptedException {
        systemctl("unmask", "--runtime", "--", unit + ".service");
    }

    @Override
    public void start(String unit) throws IOException, InterruptedException {
        systemctl("start", "--no-block", "--", unit + ".service");
    }

    @Override
    public void restart(String unit) throws IOException, InterruptedException {
        systemctl("restart", "--no-block", "--", unit + ".service");
    }

    @Override
    public void reload(String unit) throws IOException, InterruptedException {
        systemctl("reload", "--", unit + ".service");
    }

    @Override
    public void stop(String unit) throws IOException, InterruptedException {
        systemctl("stop", "--no-block", "--", unit + ".service");
    }

    @Override
    public void resetFailed(String unit) throws IOException, InterruptedException {
        systemctl("reset-failed", "--", unit + ".service");
    }

    /**
     * What its programs say, and systemd's warnings: why it ended. That a unit which fails again
     * and again is scheduled, stopped and started would hide both.
     */
    @Override
    public List<String> log(String unit, int lines) throws InterruptedException {
        try {
            var argv =
                    new ArrayList<>(
                            List.of(
                                    "journalctl",
                                    "_SYSTEMD_UNIT=" + unit + ".service",
                                    "+",
                                    "UNIT=" + unit + ".service",
                                    "--lines=" + LogExcerpt.SOURCE_LINES,
                                    "--output=cat",
                                    "--no-pager",
                                    "--quiet"));
            if (unit(unit).activeState().equals("active")) {
                // A running service repeats an error while it lasts, so older errors are resolved.
                argv.add("--since=-60s");
            }
            var finished = processes.run(Command.of(Duration.ofSeconds(10), argv));
            return LogExcerpt.of(finished.stdout().lines().toList(), lines).stream()
                    .map(line -> Printable.line(line, 300))
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    private Finished systemctl(String... arguments) throws IOException, InterruptedException {
        var argv = new ArrayList<String>();
        argv.add("systemctl");
        argv.add("--no-pager");
        argv.add("--no-ask-password");
        argv.addAll(List.of(arguments));
        var finished = processes.run(new Command(argv, WITHOUT_SYSV, new byte[0], DEADLINE));
        if (!finished.ok()) {
            throw new IOException(
                    "systemctl " + String.join(" ", arguments) + ": " + finished.cause());
        }
        return finished;
    }
}
