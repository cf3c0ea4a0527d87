package io.davit.agent.step.kind;

import io.davit.agent.observe.ReadOnlyHost;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.profile.Profile;
import io.davit.agent.profile.Unit;
import io.davit.agent.step.context.Comparison;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.etcd.EtcdGuard;
import io.davit.common.Names;
import io.davit.common.QuorumGuard;
import io.davit.proto.agent.v1.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Has the host boot anew, by systemd's own way: services end in order, and whoever holds a shutdown
 * up for a while (an upgrade of packages) is heard.
 *
 * <p>The agent ends with the host, in the middle of this step. The next one finds it in the journal
 * and sees by the id of the boot that it is done, or still owed.
 */
final class RebootKind implements StepKind {

    private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";
    private static final Pattern ID =
            Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}");
    private static final Duration POLL = Duration.ofSeconds(1);

    /** A shutdown that has begun ends systemctl itself, which then says that it failed. */
    private static final int SECONDS_OF_DOUBT = 10;

    private final EtcdGuard guard;
    private final Catalogue catalogue;

    RebootKind(EtcdGuard guard, Catalogue catalogue) {
        this.guard = guard;
        this.catalogue = catalogue;
    }

    @Override
    public Comparison check(Step step, Profile profile, ReadOnlyHost host)
            throws StepEnded, IOException {
        String ending = step.getReboot().getBootId();
        if (!ID.matcher(ending).matches()) {
            throw StepEnded.failed(
                    "cannot reboot: \"%s\" is not a valid boot ID"
                            .formatted(Names.printable(ending)));
        }
        String now = new String(host.read(BOOT_ID, 64), StandardCharsets.US_ASCII).strip();
        return now.equals(ending)
                ? Comparison.Different.of("would reboot", List.of()).restarting(true)
                : new Comparison.Same();
    }

    @Override
    public Optional<String> apply(Step step, Profile profile, StepContext work)
            throws StepEnded, IOException, InterruptedException {
        for (Profile role : catalogue.profiles()) {
            for (Unit unit : role.units()) {
                if (unit.guard() != Unit.Guard.NONE
                        && work.system().systemd().unit(unit.name()).up()) {
                    guard.ask(
                            QuorumGuard.Action.RESTART, unit, step.getReboot().getAllowDowntime());
                }
            }
        }
        var asked = work.outside("", List.of("systemctl", "reboot"));
        work.progress("the host is shutting down");
        for (int i = 0; !work.overdue(); i++) {
            if (!asked.ok() && i == SECONDS_OF_DOUBT) {
                throw StepEnded.failed("cannot reboot: " + asked.cause());
            }
            work.pause(POLL);
        }
        throw StepEnded.blocked(
                "the host did not shut down within %d s".formatted(work.deadline().toSeconds()),
                "on the host, run `systemd-inhibit --list` and `systemctl list-jobs` to find what"
                        + " delays the shutdown");
    }
}
