package io.davit.agent.step.engine;

import io.davit.agent.health.ProbeReading;
import io.davit.agent.health.Probes;
import io.davit.agent.observe.FactsReader;
import io.davit.agent.observe.LiveHost;
import io.davit.agent.observe.Observer;
import io.davit.agent.observe.SlotDigests;
import io.davit.agent.step.context.EngineParts;
import io.davit.common.Secret;
import io.davit.proto.agent.v1.Observation;
import io.davit.proto.agent.v1.ProbeCall;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Reads this host, for the controller's questions and for steps. Any thread may. */
final class HostReader {

    private final EngineParts parts;
    private final Probes probes;
    private final Observer observer;
    private final UnitInvocations lives;

    /** The controller's, for digests of secret slots; empty before its first Welcome. */
    private volatile Optional<Secret> inventoryKey = Optional.empty();

    HostReader(EngineParts parts, String agentVersion) {
        this.parts = parts;
        this.probes = new Probes(parts.catalogue(), parts.system());
        this.observer =
                new Observer(
                        parts.catalogue(),
                        new FactsReader(parts.system(), parts.catalogue(), agentVersion),
                        parts.system().processes());
        this.lives = new UnitInvocations(parts.catalogue(), parts.state().ledger());
    }

    void inventoryKey(Secret key) {
        inventoryKey = Optional.of(key);
    }

    /** With digests as the controller makes them. */
    LiveHost host() {
        return host(inventoryKey);
    }

    /** With digests as the journal keeps them. */
    LiveHost journaledHost() {
        return host(Optional.of(parts.state().journalKey()));
    }

    private LiveHost host(Optional<Secret> key) {
        return new LiveHost(
                parts.system(), probes, parts.state().ledger()::ledger, new SlotDigests(key));
    }

    /** As {@link UnitInvocations#note}. */
    void noteUnits(LiveHost host) throws IOException, InterruptedException {
        lives.note(host);
    }

    Observation observe() throws IOException, InterruptedException {
        var key = inventoryKey;
        var host = host(key).atOnce(observer.unitNames());
        lives.note(host);
        return observer.observe(host, key.isPresent());
    }

    ProbeReading probe(String role, ProbeCall call, Duration deadline)
            throws IOException, InterruptedException {
        return probes.read(role, call, deadline);
    }
}
