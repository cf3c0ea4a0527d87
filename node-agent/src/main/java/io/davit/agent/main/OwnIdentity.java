package io.davit.agent.main;

import io.davit.agent.enroll.Enroller;
import io.davit.agent.enroll.Renewer;
import io.davit.agent.identity.HostIdentity;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.identity.IdentityStore.Found;
import io.davit.agent.identity.Machine;
import io.davit.agent.session.IdentityKeeper;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This host's identity on disk, and how it is won and renewed. */
final class OwnIdentity implements IdentityKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(OwnIdentity.class);

    private final Machine machine;
    private final IdentityStore identities;
    private final Enroller enroller;
    private final Renewer renewer;

    OwnIdentity(Machine machine, IdentityStore identities, Enroller enroller, Renewer renewer) {
        this.machine = machine;
        this.identities = identities;
        this.enroller = enroller;
        this.renewer = renewer;
    }

    /** The one on disk, else a new one; waits as long as that takes. */
    HostIdentity have() throws IOException, InterruptedException {
        var found = identities.load(machine);
        if (found instanceof Found.Nothing || found instanceof Found.Stale) {
            var restored = identities.restoreStale(machine);
            if (restored.isPresent()) {
                LOG.info(
                        "restored the identity of host {}: this machine has the machine-id {}"
                                + " again",
                        restored.get().hostId(),
                        machine.machineId());
                return restored.get();
            }
        }
        switch (found) {
            case Found.Usable(HostIdentity identity) -> {
                return identity;
            }
            case Found.Nothing() -> LOG.info("this host is not enrolled yet");
            case Found.Stale stale -> {
                LOG.warn(
                        "not using the identity of host {} on this machine: {}, so the disk was"
                            + " moved or copied. The identity (key and certificate) is kept in {}."
                            + " Provide a new join token to enroll this machine as a new host",
                        stale.hostId(),
                        stale.why(),
                        identities.setAside(IdentityStore.STALE));
            }
            case Found.Broken(String why) -> {
                LOG.error("{}", why);
                var before = identities.before(machine);
                if (before.isPresent()) {
                    LOG.warn(
                            "trying the previous identity (key and certificate) of {}",
                            before.get());
                    return before.get();
                }
                LOG.error("provide a new join token to enroll again");
                identities.setAside("identity.broken");
            }
        }
        identities
                .stale()
                .ifPresent(it ->
                        LOG.warn(
                                "the identity of host {} is set aside; {}",
                                it.hostId(),
                                machine.remedyFor(it.machine())));
        return enroller.enrol();
    }

    /** It is of no use any more, and a token for another one is there. */
    void giveUp() throws IOException {
        identities.setAside("identity.refused");
    }

    @Override
    public void welcomed(HostIdentity identity) {
        enroller.finish(identity);
    }

    @Override
    public boolean isReenrolmentWanted(HostIdentity identity) {
        return enroller.hasTokenOtherThan(identity.tokenId());
    }

    @Override
    public HostIdentity renewed(HostIdentity identity, Channel channel, Optional<Duration> within)
            throws InterruptedException {
        return renewer.renewed(identity, channel, within);
    }

    @Override
    public Rejoined rejoined(HostIdentity identity) throws InterruptedException {
        return renewer.rejoined(identity);
    }
}
