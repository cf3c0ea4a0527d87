package io.davit.controller.engine.run;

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

/** No host has a session; tests give those that have one their answers. */
public class AwayAgents implements Agents {

    @Override
    public ProbeReading probe(HostId host, String role, ProbeCall probe, Duration deadline)
            throws HostAwayException {
        throw new HostAwayException(host, "no session");
    }

    @Override
    public List<ObservedHost> hosts() {
        return List.of();
    }

    @Override
    public ObservedHost observe(HostId host, Duration deadline) throws HostAwayException {
        throw new HostAwayException(host, "no session");
    }

    @Override
    public List<CheckResult> check(HostId host, List<Command> commands, Duration deadline)
            throws HostAwayException {
        throw new HostAwayException(host, "no session");
    }

    @Override
    public BatchEnd execute(HostId host, Batch batch, BatchListener listener) {
        return new BatchEnd.ContactLost("no session");
    }

    @Override
    public void cancel(HostId host, String operationId) {
        // nothing runs
    }

    @Override
    public boolean awaitConnected(HostId host, Duration deadline) {
        return false;
    }
}
