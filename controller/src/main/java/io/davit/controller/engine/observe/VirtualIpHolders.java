package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.VirtualIp;
import io.davit.controller.engine.operation.Cancellation;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.engine.ports.Timer.Moment;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.ControllerWork.AwaitVirtualIp;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Which load balancers have the virtual IP. That keepalived runs does not say it. */
public final class VirtualIpHolders {

    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofSeconds(1);

    /**
     * So long a keepalived that hears nobody takes the address after another one: three intervals
     * of a second, and its skew (RFC 9568, section 6.1).
     */
    private static final Duration STEADY = Duration.ofSeconds(5);

    private final Agents agents;
    private final Timer timer;

    public VirtualIpHolders(Agents agents, Timer timer) {
        this.agents = agents;
        this.timer = timer;
    }

    static boolean holds(Agents agents, HostId host, String address) throws InterruptedException {
        try {
            var reading =
                    agents.probe(
                            host,
                            Watched.LOAD_BALANCER,
                            ProbeCall.of(Watched.VIRTUAL_IP),
                            PATIENCE);
            return reading.details() instanceof VirtualIp it
                    && it.held()
                    && it.address().equals(address);
        } catch (HostAwayException e) {
            return false;
        }
    }

    /** Ends well when one host alone has kept it for a while. */
    public StepOutcome await(
            AcceptedCluster cluster,
            AwaitVirtualIp await,
            Consumer<String> saying,
            Cancellation cancellation)
            throws InterruptedException {
        Moment begun = timer.moment();
        Optional<Moment> since = Optional.empty();
        List<String> before = List.of();
        while (true) {
            List<String> holders = holders(cluster, await.address());
            if (holders.size() != 1 || !holders.equals(before)) {
                since = Optional.of(timer.moment());
                saying.accept(said(await, holders));
            } else if (since.filter(it -> timer.isOver(it, STEADY)).isPresent()) {
                return new StepOutcome.Changed(said(await, holders));
            }
            before = holders;
            if (cancellation.asked()) {
                return Cancellation.outcome(said(await, holders));
            }
            if (timer.isOver(begun, await.deadline())) {
                return unsettled(await, holders);
            }
            timer.sleep(POLL);
        }
    }

    private List<String> holders(AcceptedCluster cluster, String address)
            throws InterruptedException {
        var holders = new ArrayList<String>();
        for (HostSpec host : cluster.spec().cluster().hosts(Role.LOAD_BALANCER)) {
            var id = cluster.bindings().host(host.name());
            if (id.isPresent() && holds(agents, id.get(), address)) {
                holders.add(host.name());
            }
        }
        return holders;
    }

    private static String said(AwaitVirtualIp await, List<String> holders) {
        return "virtual IP %s is on %s"
                .formatted(
                        await.address(),
                        holders.isEmpty() ? "no host yet" : String.join(" and ", holders));
    }

    private static StepOutcome unsettled(AwaitVirtualIp await, List<String> holders) {
        return holders.size() > 1
                ? new StepOutcome.Blocked(
                        said(await, holders)
                                + " at the same time: the load balancers do not receive each"
                                + " other's VRRP packets (IP protocol 112)",
                        "allow IP protocol 112 between the load balancers, in their own firewalls"
                                + " and in any firewall between them; then apply again")
                : new StepOutcome.Blocked(
                        "%s after %d s"
                                .formatted(said(await, holders), await.deadline().toSeconds()),
                        "read `davit logs HOST keepalived` for each load balancer, then apply"
                                + " again");
    }
}
