package io.davit.agent.step.os;

import io.davit.agent.observe.MissingK3sData;
import io.davit.agent.profile.DataGuard;
import io.davit.agent.profile.Unit;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import java.io.IOException;

/** Makes sure that a unit will pass its {@link DataGuard} before the agent starts it. */
public final class DataBeforeStart {

    private DataBeforeStart() {}

    /**
     * Creates the directory that K3s needs for its first start.
     *
     * @throws StepEnded if the service should have data and has none
     */
    public static void ensure(Unit unit, String unitText, StepContext work)
            throws StepEnded, IOException {
        var required = DataGuard.requiredDirectory(unitText);
        if (required.isEmpty() || work.host().status(required.get()).isPresent()) {
            return;
        }
        if (!required.get().equals(DataGuard.K3S_MARKER)
                || MissingK3sData.of(unit, work.host()).isPresent()) {
            throw StepEnded.failed(
                    "cannot start %s: its data directory is missing (%s); mount the disk that has it"
                            .formatted(unit.name(), required.get()));
        }
        work.system().files().makeDirectory(DataGuard.K3S_MARKER, 0700, "root", "root");
    }
}
