package io.davit.controller.server.metrics;

import io.davit.controller.engine.operation.OperationRecord;
import io.davit.controller.engine.operation.OperationStore;
import io.davit.controller.engine.operation.StepRecord;
import java.util.List;
import java.util.Optional;

/** Measures steps. The executor saves each change of a step's state exactly once. */
public record TimedOperationStore(OperationStore store, ActivityMetrics metrics)
        implements OperationStore {

    @Override
    public void saveStep(String operationId, StepRecord step) {
        store.saveStep(operationId, step);
        metrics.stepSaved(step);
    }

    @Override
    public void save(OperationRecord operation) {
        store.save(operation);
    }

    @Override
    public void saveSteps(String operationId, List<StepRecord> steps) {
        store.saveSteps(operationId, steps);
    }

    @Override
    public Optional<OperationRecord> find(String operationId) {
        return store.find(operationId);
    }

    @Override
    public List<StepRecord> steps(String operationId) {
        return store.steps(operationId);
    }

    @Override
    public List<OperationRecord> all() {
        return store.all();
    }
}
