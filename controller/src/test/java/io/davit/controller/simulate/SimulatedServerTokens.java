package io.davit.controller.simulate;

import io.davit.controller.fleet.session.StepOutcome;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The tokens with which k3s' datastore opens. A server that starts with another one dies, also when
 * it is started by nobody of ours.
 */
final class SimulatedServerTokens {

    private final Set<String> open = new TreeSet<>();

    private static String content(SimulatedHost host, String slot) {
        var file = host.role("control-plane").slots.get(slot);
        return file == null ? "" : new String(file.content, StandardCharsets.UTF_8);
    }

    private static String own(SimulatedHost host) {
        return content(host, "control-plane.token");
    }

    private static String startedWith(SimulatedHost host) {
        return host.unit("control-plane", "k3s")
                .flatMap(unit -> Optional.ofNullable(unit.read.get("control-plane.token")))
                .map(file -> new String(file, StandardCharsets.UTF_8))
                .orElse("");
    }

    /** The first server makes what its token opens. */
    void starts(SimulatedHost host) {
        if (open.isEmpty()) {
            open.add(own(host));
        }
    }

    StepOutcome admitNext(SimulatedHost host) {
        String next = content(host, "control-plane.next-token");
        if (open.contains(next)) {
            return new StepOutcome.Changed("nothing to do");
        }
        if (next.isEmpty() || !open.contains(own(host)) && !open.contains(startedWith(host))) {
            return new StepOutcome.Blocked("its token does not open the datastore", "");
        }
        open.add(next);
        return new StepOutcome.Changed("admitted");
    }

    Set<String> save() {
        return new TreeSet<>(open);
    }

    void load(Set<String> saved) {
        open.clear();
        open.addAll(saved);
    }

    /** The datastore is one from before. */
    StepOutcome takeRestored(SimulatedHost host) {
        if (!open.isEmpty()
                && !open.contains(own(host))
                && !open.contains(content(host, "control-plane.next-token"))) {
            return new StepOutcome.Blocked("its token does not open the datastore", "");
        }
        if (!open.isEmpty()) {
            open.clear();
            open.add(own(host));
        }
        return new StepOutcome.Changed("taken");
    }

    StepOutcome refuseEarlier(SimulatedHost host) {
        return open.retainAll(Set.of(own(host)))
                ? new StepOutcome.Changed("refused")
                : new StepOutcome.Changed("nothing to do");
    }

    /** Servers that would die if they started now, but for those where a person has done it. */
    List<String> check(Collection<SimulatedHost> hosts) {
        return hosts.stream()
                .filter(host -> host.runs("control-plane", "k3s") && !host.enrolment.retired())
                .filter(host -> own(host).endsWith(">\n") && !open.contains(own(host)))
                .map(host -> host.address + " would die at its next start: another server token")
                .toList();
    }
}
