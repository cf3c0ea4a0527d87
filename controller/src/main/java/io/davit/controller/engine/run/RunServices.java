package io.davit.controller.engine.run;

import io.davit.controller.engine.guard.RestartGuard;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.Epoch;

/** What the queues of a run call. */
record RunServices(
        Agents agents,
        ControllerSteps controller,
        RestartGuard guard,
        CommandMaker commands,
        ArtifactStaging artifacts,
        RunningSteps running,
        Epoch epoch,
        Timer timer) {}
