package io.davit.controller.lifetime;

import io.davit.common.HostId;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Batch;
import io.davit.controller.fleet.session.BatchEnd;
import io.davit.controller.fleet.session.BatchListener;
import io.davit.controller.fleet.session.CheckResult;
import io.davit.controller.fleet.session.Command;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.fleet.session.ProbeReading;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.plan.step.ProbeCall;
import java.time.Duration;
import java.util.List;

/** Does all that the real ones do; a test has it do something else in one place. */
class AgentsWithFault implements Agents {

    private final Agents real;

    AgentsWithFault(Agents real) {
        this.real = real;
    }

    @Override
    public List<ObservedHost> hosts() {
        return real.hosts();
    }

    @Override
    public ObservedHost observe(HostId host, Duration deadline)
            throws HostAwayException, InterruptedException {
        return real.observe(host, deadline);
    }

    @Override
    public List<CheckResult> check(HostId host, List<Command> commands, Duration deadline)
            throws HostAwayException, InterruptedException {
        return real.check(host, commands, deadline);
    }

    /** What is sent instead. */
    Command sent(Command command) {
        return command;
    }

    @Override
    public BatchEnd execute(HostId host, Batch batch, BatchListener listener)
            throws InterruptedException {
        return real.execute(
                host,
                new Batch(
                        batch.operationId(),
                        batch.epoch(),
                        batch.operationSequence(),
                        batch.commands().stream().map(this::sent).toList()),
                listener);
    }

    @Override
    public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
            throws HostAwayException, InterruptedException {
        return real.probe(host, role, probe, deadline);
    }

    @Override
    public void cancel(HostId host, String operationId) {
        real.cancel(host, operationId);
    }

    @Override
    public boolean awaitConnected(HostId host, Duration deadline) throws InterruptedException {
        return real.awaitConnected(host, deadline);
    }
}
