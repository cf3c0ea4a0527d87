package io.davit.controller.engine.operation;

import java.util.List;
import java.util.Optional;

/** Where operations are remembered. Every method is durable on return. */
public interface OperationStore {

    void save(OperationRecord operation);

    /** Replaces all steps of an operation: it has a new plan. */
    void saveSteps(String operationId, List<StepRecord> steps);

    /** One step has moved. Progress inside a state is not stored. */
    void saveStep(String operationId, StepRecord step);

    Optional<OperationRecord> find(String operationId);

    /** In the order of the plan. */
    List<StepRecord> steps(String operationId);

    /** Returns all operations, newest first, including those without a cluster. */
    List<OperationRecord> all();

    /** Returns the operations of a cluster, or of all clusters for an empty name, newest first. */
    default List<OperationRecord> list(String cluster, int limit) {
        return all().stream()
                .filter(it -> it.isOn(name -> cluster.isEmpty() || name.equals(cluster)))
                .limit(limit)
                .toList();
    }
}
